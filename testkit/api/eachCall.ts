/** Options that give each API call a new deadline. Test files share processes, and may run long after they load. */
export const eachCall = {
  get signal(): AbortSignal {
    return AbortSignal.timeout(30_000);
  },
};
