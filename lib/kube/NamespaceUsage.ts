/** Maximum number of objects per kind and namespace: more than fit into a list of validators. */
const maxObjects = 6_000;

/**
 * Maximum characters of their kept parts together: 50,000 endpoints, or 20 MB of memory. An agent may use 128 MiB.
 */
const maxCharacters = 8 * 1024 * 1024;

/** The accepted objects of one kind and namespace. */
export class NamespaceUsage {
  readonly #sizes = new Map<string, number>();
  #characters = 0;

  /** False if the object is beyond a limit. An accepted object may change, but not grow beyond the limit. */
  take(name: string, characters: number): boolean {
    const known = this.#sizes.get(name);
    const others = this.#characters - (known ?? 0);
    if (others + characters > maxCharacters) return false;
    if (known === undefined && this.#sizes.size >= maxObjects) return false;
    this.#sizes.set(name, characters);
    this.#characters = others + characters;
    return true;
  }

  release(name: string): void {
    this.#characters -= this.#sizes.get(name) ?? 0;
    this.#sizes.delete(name);
  }

  get size(): number {
    return this.#sizes.size;
  }
}
