/**
 * A limited number of slots that namespaces share. A namespace may hold up to a quarter of the number that is free: the
 * first gets a fifth of all slots, the next a fifth of the rest. Busy namespaces therefore leave room for others.
 */
export class SharedCapacity {
  readonly #capacity: number;
  readonly #taken = new Map<string, number>();
  #total = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  hasRoom(namespace: string): boolean {
    return (this.#taken.get(namespace) ?? 0) < (this.#capacity - this.#total) / 4;
  }

  take(namespace: string): void {
    this.#taken.set(namespace, (this.#taken.get(namespace) ?? 0) + 1);
    this.#total += 1;
  }

  release(namespace: string): void {
    const left = (this.#taken.get(namespace) ?? 0) - 1;
    if (left > 0) this.#taken.set(namespace, left);
    else this.#taken.delete(namespace);
    this.#total -= 1;
  }
}
