import assert from "node:assert/strict";
import { it } from "node:test";
import { readCommandBlocks, readQuotedCommands } from "./readCommandBlocks.ts";

it("reads the command blocks of a page, with what they need and what a reader sees", () => {
  const page = [
    "# Title",
    "```sh",
    "one",
    "two",
    "```",
    "",
    "You see `alpha` and `beta`. Not `gamma`.",
    "",
    "<!-- needs: network -->",
    "",
    "```sh",
    "three",
    "```",
    "```text",
    "four",
    "```",
    "",
  ].join("\n");
  assert.deepEqual(readCommandBlocks("a.md", page), [
    { page: "a.md", line: 3, commands: "one\ntwo\n", sees: ["alpha", "beta"], needs: undefined },
    { page: "a.md", line: 12, commands: "three\n", sees: [], needs: "network" },
  ]);
});

it("reads the commands that sentences quote, each once, and those of blocks not", () => {
  const page =
    "Run `helm list -A` or `kubectl get pods`.\n\n```sh\nnpm `ci`\n```\n\n| `helm list -A` | `--help` |\n";
  assert.deepEqual(readQuotedCommands(page), ["helm list -A", "kubectl get pods"]);
});

it("reads what a block needs inside a numbered list, too", () => {
  const text = "1. Wait:\n\n   <!-- needs: cluster -->\n\n   ```sh\n   kubectl get pods\n   ```\n";
  assert.deepEqual(
    readCommandBlocks("page.md", text).map(({ needs }) => needs),
    ["cluster"],
  );
});
