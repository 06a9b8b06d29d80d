/** A block of commands as the documentation shows it. */
export interface CommandBlock {
  readonly page: string;
  /** The line number of its first command. */
  readonly line: number;
  readonly commands: string;
  /** The output that the page promises. */
  readonly sees: readonly string[];
  /** The `text` block that follows it directly. */
  readonly output?: string;
  /** `network`, `agents` or `cluster` (nodes, controllers), if it needs more than an API server. */
  readonly needs: string | undefined;
}

const block =
  /(?:<!-- needs: (\w+) -->\s*)?```sh\n([\s\S]*?)```\n(?:\nYou see (`[^\n]*?)\.(?=\s)|\n```text\n([\s\S]*?)\n```)?/g;

/**
 * Returns a page's `sh` blocks, in order. A comment above a block names what it needs besides a control plane:
 * `<!-- needs: network -->`, `<!-- needs: agents -->` or `<!-- needs: cluster -->` (nodes and controllers). A sentence
 * that begins with "You see" gives the expected output in backticks.
 */
export function readCommandBlocks(page: string, text: string): readonly CommandBlock[] {
  return [...text.matchAll(block)].map((match): CommandBlock => {
    const [whole, needs, commands = "", seen = "", output] = match;
    const start = match.index + whole.indexOf("```sh\n");
    const sees = [...seen.matchAll(/`([^`]+)`/g)].map(([, word = ""]) => word);
    return {
      page,
      line: text.slice(0, start).split("\n").length + 1,
      commands,
      sees,
      needs,
      ...(output !== undefined && { output }),
    };
  });
}

/** Commands that the sentences and tables of a page quote, each once. */
export function readQuotedCommands(text: string): readonly string[] {
  const prose = text.replaceAll(/^```[\s\S]*?^```$/gm, "");
  const quoted = prose.matchAll(/`((?:helm|kubectl|npm|npx) [^`]+)`/g);
  return [...new Set([...quoted].map(([, command = ""]) => command))];
}

/** The lines of a block's output that were not printed. In a line, `…` stands for any text. */
export function findUnprinted({ output = "" }: CommandBlock, printed: string): readonly string[] {
  return output.split("\n").filter((line) => {
    const pattern = line.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&").replaceAll("…", ".*");
    return line !== "" && !new RegExp(`^${pattern}$`, "m").test(printed);
  });
}
