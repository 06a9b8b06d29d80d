/** A body was not read to the end, through the client's fault. The connection can't serve another request. */
export class UnreadBodyError extends Error {
  override readonly name = "UnreadBodyError";
  readonly reason: "incomplete" | "too-large";

  constructor(reason: UnreadBodyError["reason"], message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }
}
