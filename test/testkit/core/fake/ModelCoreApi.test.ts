import assert from "node:assert/strict";
import { it } from "node:test";
import { readInfo } from "../../../../agent/core/readInfo.ts";
import { readPeers } from "../../../../agent/core/readPeers.ts";
import type { CoreModel } from "../../../../testkit/core/fake/CoreModel.ts";
import { ModelCoreApi } from "../../../../testkit/core/fake/ModelCoreApi.ts";
import { ModelCores } from "../../../../testkit/core/fake/ModelCores.ts";
import { answerRequest } from "../../../../testkit/core/fake/answerRequest.ts";

const { signal } = new AbortController();

/** Parses the Core's text response as the agent does. */
function readText<T>(
  core: CoreModel,
  target: string,
  read: (answer: { status: number; body: string }) => T,
): T {
  const answer = answerRequest(core, "GET", target);
  assert.ok(answer.kind === "answer");
  return read(answer);
}

async function assertSame(core: CoreModel): Promise<void> {
  const api = new ModelCoreApi(core);
  assert.deepEqual(await api.info(signal), readText(core, "/info", readInfo));
  assert.deepEqual(await api.peers(signal), readText(core, "/peers?fullkeys=true", readPeers));
}

it("returns the same data that the agent parses from text, throughout a network's life", async () => {
  const scene = new ModelCores({ quorum: 2 });
  const cores = scene.startMany(4);
  const other = scene.start({ passphrase: "another", version: "19.0.1" });
  const [first, second, third, fourth] = cores as [CoreModel, CoreModel, CoreModel, CoreModel];
  const events = [
    () => scene.chain(cores),
    () => scene.network.connect(fourth, first.address),
    () => scene.network.connect(first, other.address),
    () => (first.script = { state: "Catching up", ledgerAgeSeconds: 7, passphrase: "scripted" }),
    () => (second.script = { state: "Booting" }),
    () => third.start(),
    () => scene.network.cut(fourth),
  ];
  for (const event of events) {
    event();
    for (const milliseconds of [0, 15, 3_000, 40_000]) {
      await scene.clock.advance(milliseconds);
      for (const core of [...cores, other]) await assertSame(core);
    }
  }
});

it("records the same of a request, whichever way it is answered", async () => {
  const scene = new ModelCores({ quorum: 2 });
  const [a] = await scene.startPair();
  await new ModelCoreApi(a).info(signal);
  answerRequest(a, "GET", "/info");
  assert.deepEqual(a.requests[0], a.requests[1]);
});
