export interface HttpAnswer {
  readonly status: number;
  readonly body: Buffer;
}

const headEnd = Buffer.from("\r\n\r\n");

const lineEnd = Buffer.from("\r\n");

/** Decodes a chunked body; returns undefined while it is incomplete. Does not support trailers. */
function readChunks(bytes: Buffer, start: number): Buffer | undefined {
  const parts: Buffer[] = [];
  for (let at = start; ;) {
    const line = bytes.indexOf(lineEnd, at);
    if (line === -1) return undefined;
    const size = Number.parseInt(bytes.toString("latin1", at, line), 16);
    if (Number.isNaN(size)) throw new Error("the answer's chunks can't be read");
    const end = line + 2 + size;
    if (bytes.length < end + 2) return undefined;
    if (size === 0) return Buffer.concat(parts);
    parts.push(bytes.subarray(line + 2, end));
    at = end + 2;
  }
}

/**
 * Parses one HTTP/1.1 response to a POST; returns undefined while it is incomplete. The parser is minimal because the
 * load generator competes with the server for CPU time. Throws if the response closes the connection.
 */
export function readAnswer(bytes: Buffer): HttpAnswer | undefined {
  const end = bytes.indexOf(headEnd);
  if (end === -1) return undefined;
  const head = bytes.toString("latin1", 0, end).toLowerCase();
  const status = Number(head.slice(9, 12));
  if (head.includes("\r\nconnection: close")) throw new Error(`an answer ${status} ends its connection`);
  const [, length] = /\r\ncontent-length: *(\d+)/.exec(head) ?? [];
  if (length === undefined) {
    const body = readChunks(bytes, end + 4);
    return body && { status, body };
  }
  const body = bytes.subarray(end + 4, end + 4 + Number(length));
  return body.length === Number(length) ? { status, body } : undefined;
}
