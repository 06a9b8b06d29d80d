import { readFile } from "node:fs/promises";
import { CommandError } from "./CommandError.ts";
import type { Terminal } from "../terminal/Terminal.ts";

const marks = [
  [[0xff, 0xfe, 0, 0], "UTF-32"],
  [[0, 0, 0xfe, 0xff], "UTF-32"],
  [[0xff, 0xfe], "UTF-16"],
  [[0xfe, 0xff], "UTF-16"],
] as const;

function otherEncoding(bytes: Uint8Array): string | undefined {
  const mark = marks.find(([start]) => start.every((byte, index) => bytes[index] === byte));
  if (mark) return mark[1];
  // YAML and JSON begin with an ASCII character, so a zero byte next to it indicates UTF-16.
  const [first, second] = bytes;
  return bytes.length > 1 && (first === 0) !== (second === 0) ? "UTF-16" : undefined;
}

function decode(bytes: Uint8Array): string {
  return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
}

function firstWrongLine(bytes: Uint8Array): number {
  let line = 1;
  for (let start = 0; start < bytes.length; line += 1) {
    const end = bytes.indexOf(0x0a, start);
    try {
      decode(bytes.subarray(start, end < 0 ? bytes.length : end));
    } catch {
      return line;
    }
    start = end < 0 ? bytes.length : end + 1;
  }
  return line;
}

/**
 * Decodes UTF-8 and keeps any byte-order mark, so that encoding the text reproduces the bytes. `source` is for
 * messages. @throws CommandError for any other encoding
 */
export function decodeText(source: string, bytes: Uint8Array): string {
  const other = otherEncoding(bytes);
  if (other !== undefined) throw new CommandError(`${source} is ${other}; save it as UTF-8 and try again`);
  try {
    return decode(bytes);
  } catch {
    throw new CommandError(
      `${source}, line ${firstWrongLine(bytes)}: bytes that are not UTF-8; save it as UTF-8 and try again`,
    );
  }
}

/** The text of a file, or of standard input (`-`). @throws CommandError */
export async function readInput(path: string, terminal: Terminal): Promise<string> {
  if (path === "-") return decodeText("standard input", await terminal.readStdin());
  let bytes: Uint8Array;
  try {
    bytes = await readFile(path);
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    throw new CommandError(`can't read ${path}: ${detail}`);
  }
  return decodeText(path, bytes);
}
