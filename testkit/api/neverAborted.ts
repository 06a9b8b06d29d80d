/**
 * The signal for calls that a test never cancels. Each call has its own deadline, and the runner ends a file that
 * hangs. A deadline for a whole file would only measure how busy the machine is.
 */
export const neverAborted: AbortSignal = new AbortController().signal;

/**
 * Options for a test's own calls to a real API server. They wait 60 s, the server's own limit: the client's default
 * of 10 s suits the product, but a busy machine exceeds it.
 */
export const patientCall = { signal: neverAborted, deadline: 60_000 } as const;
