/** A block of commands as the documentation shows it. */
export interface CommandBlock {
  readonly page: string;
  /** The line number of its first command. */
  readonly line: number;
  readonly commands: string;
  /** The output that the page promises. */
  readonly sees: readonly string[];
  /** `network`, `agents` or `cluster` (nodes, controllers), if it needs more than an API server. */
  readonly needs: string | undefined;
}

const block = /(?:<!-- needs: (\w+) -->\s*)?```sh\n([\s\S]*?)```\n(?:\nYou see (`[^\n]*?)\.(?=\s))?/g;

/**
 * Returns a page's `sh` blocks, in order. A comment above a block names what it needs besides a control plane:
 * `<!-- needs: network -->`, `<!-- needs: agents -->` or `<!-- needs: cluster -->` (nodes and controllers). A sentence
 * that begins with "You see" gives the expected output in backticks.
 */
export function readCommandBlocks(page: string, text: string): readonly CommandBlock[] {
  return [...text.matchAll(block)].map((match): CommandBlock => {
    const [whole, needs, commands = "", seen = ""] = match;
    const start = match.index + whole.indexOf("```sh\n");
    const sees = [...seen.matchAll(/`([^`]+)`/g)].map(([, word = ""]) => word);
    return { page, line: text.slice(0, start).split("\n").length + 1, commands, sees, needs };
  });
}

/** Commands that the sentences and tables of a page quote, each once. */
export function readQuotedCommands(text: string): readonly string[] {
  const prose = text.replaceAll(/^```[\s\S]*?^```$/gm, "");
  const quoted = prose.matchAll(/`((?:helm|kubectl|npm|npx) [^`]+)`/g);
  return [...new Set([...quoted].map(([, command = ""]) => command))];
}
