/**
 * Characters that a terminal, browser or editor interprets instead of displaying (Unicode's Cc, Cf, Zl, Zp and Cs): C0
 * and C1 controls including escape, directional marks, zero-width characters, line and paragraph separators, and lone
 * surrogates.
 */
const unseen = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu;

/** Uses JSON's escape syntax, so that JSON stays valid. */
function escape(character: string): string {
  return Array.from(
    { length: character.length },
    (_, index) => `\\u${character.charCodeAt(index).toString(16).padStart(4, "0")}`,
  ).join("");
}

/** Escapes untrusted text, so that it can't end the line or affect the text around it. */
export function visibleLine(text: string): string {
  return text.replaceAll(unseen, escape);
}

/** Escapes multiline text or JSON, but keeps newlines and tabs. */
export function visibleText(text: string): string {
  return text.replaceAll(unseen, (character) =>
    character === "\n" || character === "\t" ? character : escape(character),
  );
}
