type State = string | number | boolean;

/**
 * Remembers the last reported state of each subject. A loop that finds the same problem in every pass uses it to log
 * the problem once, and again when it changes or returns.
 */
export class ChangeFilter {
  readonly #states = new Map<string, State>();

  /** The number of remembered subjects. */
  get size(): number {
    return this.#states.size;
  }

  /** Records the state. Returns true if the subject is new or had another state. */
  changed(subject: string, state: State = true): boolean {
    if (this.#states.get(subject) === state) return false;
    this.#states.set(subject, state);
    return true;
  }

  has(subject: string): boolean {
    return this.#states.has(subject);
  }

  /** Makes the subject's next state count as a change. Call it when a problem is over. */
  forget(subject: string): void {
    this.#states.delete(subject);
  }

  /** Forgets all subjects except these. */
  retain(subjects: Iterable<string>): void {
    const kept = new Set(subjects);
    for (const subject of this.#states.keys()) if (!kept.has(subject)) this.#states.delete(subject);
  }

  clear(): void {
    this.#states.clear();
  }
}
