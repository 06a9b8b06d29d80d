import { createHash } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";

/** The server's side of v4.channel.k8s.io: binary WebSocket messages (RFC 6455) whose first byte is a channel. */

/** The response that turns a request into a WebSocket (section 4.2.2). */
export function acceptChannels(headers: IncomingHttpHeaders): string {
  const key = `${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  const accept = createHash("sha1").update(key).digest("base64");
  return `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\nSec-WebSocket-Protocol: v4.channel.k8s.io\r\n\r\n`;
}

/** The kubelet sends at most this many bytes in one message. */
const longest = 32 * 1024;

/** Frames of the server (section 5.2). */
export function channelFrames(channel: number, data: Buffer): Buffer {
  const size = Math.min(data.length, longest) + 1;
  const length = size < 126 ? [size] : [126, size >> 8, size % 256];
  const frame = Buffer.concat([Buffer.of(0x82, ...length, channel), data.subarray(0, longest)]);
  return data.length > longest
    ? Buffer.concat([frame, channelFrames(channel, data.subarray(longest))])
    : frame;
}

interface ClientFrame {
  /** Without the channel. Absent in a control frame. */
  readonly data?: Buffer;
  /** The bytes after the frame. */
  readonly rest: Buffer;
}

/** Reads a client's frame of less than 64 KiB. Undefined until all of it has arrived. */
export function readClientFrame(bytes: Buffer): ClientFrame | undefined {
  if (bytes.length < 6) return undefined;
  const short = bytes.readUInt8(1) % 128;
  const [length, mask] = short < 126 ? [short, 2] : [bytes.readUInt16BE(2), 4];
  const end = mask + 4 + length;
  if (bytes.length < end) return undefined;
  const plain = bytes
    .subarray(mask + 4, end)
    .map((byte, index) => byte ^ bytes.readUInt8(mask + (index % 4)));
  const isControl = bytes.readUInt8(0) % 16 >= 8;
  return { ...(!isControl && { data: Buffer.from(plain.subarray(1)) }), rest: bytes.subarray(end) };
}
