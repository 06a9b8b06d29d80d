import assert from "node:assert/strict";
import { it } from "node:test";
import type { Answer } from "../../../agent/core/Question.ts";
import { NetworkNames } from "../../../agent/publish/NetworkNames.ts";
import { configMapKeys } from "../../../lib/contract/names.ts";
import { unknownNetwork } from "../../../lib/contract/networks.ts";
import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

/** The names that one term gives a validator whose Core answers so, while the stored list has each of `stored`. */
function namesWith(answer: Answer, stored: readonly string[]) {
  const names = new NetworkNames({ want: () => undefined, get: () => answer });
  const view = { peers: [makeValidator(1, { network: unknownNetwork })] };
  return stored.map((network) => {
    const data = { ...renderPeers([makeValidator(1, { network })]), [configMapKeys.revision]: "1.1" };
    return names.name(view, { data, foreign: false }, undefined)[0]?.network;
  });
}

it("keeps a name that a late write of an earlier term adds to the list", () => {
  const silent = { failure: "timeout" };
  assert.deepEqual(namesWith(silent, [unknownNetwork, "testnet"]), [unknownNetwork, "testnet"]);
});

it("does not take over a name that the Core has refused", () => {
  assert.deepEqual(namesWith({ isElsewhere: true }, [unknownNetwork, "testnet"]), [
    unknownNetwork,
    unknownNetwork,
  ]);
});
