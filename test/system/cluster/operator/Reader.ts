import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { readInfo } from "../../../../agent/core/readInfo.ts";
import { runCommand } from "../../../../testkit/process/runCommand.ts";
import { eventually } from "../../../../testkit/time/eventually.ts";
import { type CommandBlock, findUnprinted, readCommandBlocks } from "../../docs/readCommandBlocks.ts";

/** The first block of a page that has these words. */
export function blockWith(words: string, page = "docs/operator.md"): CommandBlock {
  const blocks = readCommandBlocks(page, readFileSync(page, "utf8"));
  return blocks.find(({ commands }) => commands.includes(words)) ?? assert.fail(`${page} lacks ${words}`);
}

/** Like `eventually`, for checks that start programs beside busy Cores. */
export async function until(what: string, check: () => Promise<boolean | string>): Promise<void> {
  await eventually(what, 300_000, () => delay(3_000).then(check));
}

/** A reader of the pages, at a shell in the project's folder. */
export class Reader {
  readonly #env: NodeJS.ProcessEnv;

  constructor(env: NodeJS.ProcessEnv) {
    this.#env = env;
  }

  async run(commands: string, stdin = ""): Promise<string> {
    const script = commands.replaceAll(/\bNODE\b/g, "node");
    return runCommand(["bash", "--norc", "-euo", "pipefail", "-c", script], {
      env: this.#env,
      stdin,
      timeout: 1_200_000,
    });
  }

  /** Runs a block, and prints it with its output. Rejects if that lacks what the page promises. */
  async follow(words: string, page?: string): Promise<string> {
    const block = blockWith(words, page);
    const printed = await this.run(block.commands);
    const lacking = [...findUnprinted(block, printed), ...block.sees.filter((one) => !printed.includes(one))];
    assert.deepEqual(lacking, [], printed);
    console.log(`$ ${block.commands}${printed}`);
    return printed;
  }

  /** A JSONPath template's text for each of these objects of the validators' namespace. */
  async list(objects: string, template = "{.metadata.name}"): Promise<readonly string[]> {
    const text = await this.run(
      `kubectl -n stellar get ${objects} -o jsonpath='{range .items[*]}${template}{"\\n"}{end}'`,
    );
    return text.split("\n").filter(Boolean);
  }

  /** The last ledger of a StellarNode by Core's own word, or 0 unless it is synced. */
  async ledger(name: string): Promise<number> {
    const ask = `kubectl -n stellar exec ${name}-0 -c stellar-node -- busybox wget -qO- http://127.0.0.1:11626/info`;
    const info = readInfo({ status: 200, body: await this.run(ask).catch(() => "") });
    return info.ok && info.value.state === "Synced!" ? info.value.ledgerNumber : 0;
  }
}
