/** Memoizes the last call of `derive`. It compares the arguments by identity. */
export function rememberLast<A extends readonly object[], R>(derive: (...args: A) => R): (...args: A) => R {
  let last: { readonly args: A; readonly result: R } | undefined;
  return (...args) => {
    if (!last?.args.every((arg, index) => arg === args[index])) last = { args, result: derive(...args) };
    return last.result;
  };
}
