/** A request to the API server, independent of the transport. */
export interface ApiRequest {
  readonly method: string;
  readonly url: URL;
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** Empty if the request has no body. */
  readonly body: string;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
}

/** A document, or the JSON lines of a watch or a log, without their newlines. */
export type ApiAnswer =
  | { readonly status: number; readonly document: unknown }
  | { readonly status: 200; readonly lines: AsyncIterable<string> };
