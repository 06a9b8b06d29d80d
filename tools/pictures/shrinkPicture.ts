import { crc32, deflateSync, inflateSync } from "node:zlib";

const signature = 8;

function* chunksOf(png: Buffer): Generator<{ readonly type: string; readonly data: Buffer }> {
  for (let at = signature; at < png.length;) {
    const end = at + 8 + png.readUInt32BE(at);
    yield { type: png.toString("latin1", at + 4, at + 8), data: png.subarray(at + 8, end) };
    at = end + 4;
  }
}

function chunk(type: string, data: Buffer): Buffer {
  const named = Buffer.concat([Buffer.from(type, "latin1"), data]);
  const [length, sum] = [Buffer.alloc(4), Buffer.alloc(4)];
  length.writeUInt32BE(data.length);
  sum.writeUInt32BE(crc32(named));
  return Buffer.concat([length, named, sum]);
}

/** PNG's prediction of a byte from its left, upper and upper-left neighbors (W3C PNG, 9.2). */
function predict(filter: number, left: number, up: number, corner: number): number {
  if (filter < 4) return [0, left, up, (left + up) >> 1][filter] ?? 0;
  const [toLeft, toUp] = [Math.abs(up - corner), Math.abs(left - corner)];
  const toCorner = Math.abs(left + up - 2 * corner);
  if (toLeft <= toUp && toLeft <= toCorner) return left;
  return toUp <= toCorner ? up : corner;
}

/** Undoes the filters of an image with 3 bytes a pixel. */
function readPixels(packed: Buffer, width: number, height: number): Buffer {
  const line = width * 3;
  const pixels = Buffer.alloc(height * line);
  for (let row = 0; row < height; row++)
    for (let at = 0; at < line; at++) {
      const here = row * line + at;
      const [left, up] = [at < 3 ? 0 : pixels[here - 3], row === 0 ? 0 : pixels[here - line]];
      const corner = at < 3 || row === 0 ? 0 : pixels[here - line - 3];
      const filter = packed[row * (line + 1)] ?? 0;
      pixels[here] =
        (packed[row * (line + 1) + 1 + at] ?? 0) + predict(filter, left ?? 0, up ?? 0, corner ?? 0);
    }
  return pixels;
}

/** Colors within this squared distance look the same. */
const alike = 60;

/** Reduces a screenshot (8 bits, no transparency) to 256 colors and a third of its size. */
export function shrinkPicture(png: Buffer): Buffer {
  const chunks = [...chunksOf(png)];
  const header = Buffer.from(chunks[0]?.data ?? []);
  const [width, height] = [header.readUInt32BE(0), header.readUInt32BE(4)];
  const packed = chunks.filter(({ type }) => type === "IDAT").map(({ data }) => data);
  const pixels = readPixels(inflateSync(Buffer.concat(packed)), width, height);
  const colorAt = (at: number): number => pixels.readUIntBE(at, 3);
  const counts = new Map<number, number>();
  for (let at = 0; at < pixels.length; at += 3) counts.set(colorAt(at), (counts.get(colorAt(at)) ?? 0) + 1);
  const parts = (color: number): readonly number[] => [color >> 16, (color >> 8) & 255, color & 255];
  const distance = (a: number, b: number): number =>
    parts(a).reduce((sum, part, index) => sum + (part - (parts(b)[index] ?? 0)) ** 2, 0);
  const palette: number[] = [];
  for (const [color] of [...counts].toSorted(([, a], [, b]) => b - a))
    if (palette.length < 256 && palette.every((one) => distance(one, color) > alike)) palette.push(color);
  const nearest = (color: number): number =>
    palette.reduce(
      (best, one, index) => (distance(one, color) < distance(palette[best] ?? 0, color) ? index : best),
      0,
    );
  const indices = new Map([...counts.keys()].map((color) => [color, nearest(color)]));
  const lines = Buffer.alloc(height * (width + 1));
  for (let row = 0; row < height; row++)
    for (let column = 0; column < width; column++)
      lines[row * (width + 1) + 1 + column] = indices.get(colorAt((row * width + column) * 3)) ?? 0;
  header[9] = 3;
  const colors = Buffer.from(palette.flatMap((color) => parts(color)));
  return Buffer.concat([
    png.subarray(0, signature),
    chunk("IHDR", header),
    chunk("PLTE", colors),
    chunk("IDAT", deflateSync(lines, { level: 9 })),
    chunk("IEND", Buffer.alloc(0)),
  ]);
}
