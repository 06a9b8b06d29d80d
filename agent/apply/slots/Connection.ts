/** One of Core's authenticated connections. */
export interface Connection {
  readonly id: string;
  readonly address: string;
}

/** An outside peer that keeps its slot when another is dropped. */
export interface Bystander extends Connection {
  /** Core depends on it, prefers it, or has it in its quorum set. */
  readonly isNeeded: boolean;
}
