/**
 * A limited number of places that namespaces share. Each may take as many as a quarter of the free ones: the first a
 * fifth of all, the next a fifth of the rest. However many some namespaces want, others find places.
 */
export class SharedCapacity {
  readonly #capacity: number;
  readonly #taken = new Map<string, number>();
  #total = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  hasPlace(namespace: string): boolean {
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
