/** The client is at fault that its body was not read to the end. The connection can't serve another request. */
export class UnreadBodyError extends Error {
  override readonly name = "UnreadBodyError";
  readonly reason: "incomplete" | "too-large";

  constructor(reason: UnreadBodyError["reason"], message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }
}
