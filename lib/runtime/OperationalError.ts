/**
 * A failure caused outside the program: by the server, the network or the configuration. It is logged without a
 * stack, because the message says everything.
 */
export class OperationalError extends Error {}
