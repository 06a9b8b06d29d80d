import { admissionReview } from "./admissionReview.ts";

/** Repeats a part, which may include its index, until the text has at least `bytes` bytes. */
function fill(bytes: number, part: (index: number) => string): string {
  const parts: string[] = [];
  for (let length = 0; length < bytes; length += parts.at(-1)?.length ?? 1) parts.push(part(parts.length));
  return parts.join("");
}

/** Named JSON values of about `bytes` bytes that are much larger in memory than on the wire. */
const values: Readonly<Record<string, (bytes: number) => string>> = {
  "empty arrays": (bytes) => `[${fill(bytes, () => "[],")}0]`,
  "empty objects": (bytes) => `[${fill(bytes, () => "{},")}0]`,
  "objects of one field": (bytes) => `[${fill(bytes, () => '{"a":{}},')}0]`,
  "an object of many fields": (bytes) => `{${fill(bytes, (index) => `"${index.toString(36)}":0,`)}"z":0}`,
  "objects of unlike fields": (bytes) => `[${fill(bytes, (index) => `{"${index.toString(36)}":0},`)}0]`,
  "short strings": (bytes) => `[${fill(bytes, (index) => `"${index.toString(36)}",`)}0]`,
  numbers: (bytes) => `["",${fill(bytes, (index) => `${index % 10}.5,`)}0]`,
  "arrays in arrays": (bytes) => `${"[".repeat(bytes / 2)}${"]".repeat(bytes / 2)}`,
  "escaped characters": (bytes) => `"${"\\u003c".repeat(bytes / 6)}"`,
  "annotations that are unknown": (bytes) =>
    `{"metadata":{"name":"v","labels":{"stellar.org/node-type":"Validator"},"annotations":{${fill(bytes, (index) => `"peer-discovery.stellar.org/${index.toString(36)}":"",`)}"z":""}},"spec":{"containers":[]}}`,
  "wide characters": (bytes) => `"${"\u4e2d".repeat(bytes / 3)}"`,
  "many strings of wide characters": (bytes) => `[${fill(bytes / 3, () => `"${"\u4e2d".repeat(3000)}",`)}0]`,
};

/** Wraps each named value in a review, and adds `padding` bytes of wide characters. */
export function attackBodies(bytes: number, padding = 0): ReadonlyMap<string, string> {
  const pad = "\u4e2d".repeat(padding / 3);
  const [head = "", tail = ""] = JSON.stringify(admissionReview({ pad, object: "@" })).split('"@"');
  return new Map(Object.entries(values).map(([name, make]) => [name, `${head}${make(bytes)}${tail}`]));
}
