interface Known<Result> {
  readonly inputs: readonly unknown[];
  readonly result: Result;
}

/**
 * Remembers the last result for each key: for an object while that object lives, and for a string or a number while the
 * memo lives. Watched objects and plans never change in place, so identity tells what must be computed again.
 */
export class Memo<Result> {
  readonly #byObject = new WeakMap<object, Known<Result>>();
  readonly #byValue = new Map<string | number, Known<Result>>();

  /** `inputs` must hold everything besides `key` that `compute` reads and that can change. They are compared by identity. */
  get(key: object | string | number, inputs: readonly unknown[], compute: () => Result): Result {
    const known = typeof key === "object" ? this.#byObject.get(key) : this.#byValue.get(key);
    if (
      known?.inputs.length === inputs.length &&
      known.inputs.every((input, index) => input === inputs[index])
    )
      return known.result;
    const result = compute();
    if (typeof key === "object") this.#byObject.set(key, { inputs, result });
    else this.#byValue.set(key, { inputs, result });
    return result;
  }
}
