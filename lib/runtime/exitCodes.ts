/** Exit codes of all programs. */
export const exitCodes = { ended: 0, failed: 1, wrongConfiguration: 2, unknown: 3 } as const;
