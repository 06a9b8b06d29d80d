import type { Terminal } from "./Terminal.ts";

/** ECMA-48 SGR codes, each with a symbol for users who can't see colors. */
const marks: Readonly<Record<string, readonly [color: number, mark: string]>> = {
  "no problems found": [32, "✓"],
  ok: [32, "✓"],
  wrong: [31, "✗"],
  problem: [31, "✗"],
  warning: [33, "!"],
  unknown: [36, "?"],
  note: [2, "·"],
};

/** Whether a terminal shows colors (no-color.org). */
export function hasColors({
  interactive,
  environment,
}: Pick<Terminal, "interactive" | "environment">): boolean {
  return interactive && !environment["NO_COLOR"] && environment["TERM"] !== "dumb";
}

/** Marks and colors the severity at the beginning of each finding. */
export function paint(text: string): string {
  return text.replaceAll(
    /^( *)(no problems found|(?:problem|warning|unknown|note)(?= [a-z0-9-]+: )|(?:ok|wrong|unknown)(?= {2}))/gm,
    (whole, indent: string, word: string) => {
      const [color, mark] = marks[word] ?? [];
      return mark === undefined ? whole : `${indent}\u001b[${color}m${mark} ${word}\u001b[0m`;
    },
  );
}
