import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "node:test";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { FakeCore } from "../../../../testkit/core/fake/FakeCore.ts";
import { FakeNetwork } from "../../../../testkit/core/fake/FakeNetwork.ts";
import { eventually, patience } from "../../../../testkit/time/eventually.ts";
import { freePort } from "../../../../testkit/network/freePort.ts";
import { CoreRecorder } from "../../../../testkit/core/real/CoreRecorder.ts";

describe("the proxy between an agent and its Core", () => {
  let core: FakeCore;
  let other: FakeCore;
  let recorder: CoreRecorder;
  let url: string;
  const ask = async (path: string): Promise<Response> => fetch(url + path);

  beforeEach(async () => {
    const common = { clock: systemClock, network: new FakeNetwork(), passphrase: "p" };
    core = new FakeCore({ ...common, name: "alpha", address: "10.0.0.1:11625" });
    other = new FakeCore({ ...common, name: "beta", address: "10.0.0.2:11625" });
    await core.start();
    await other.start();
    const port = await freePort();
    url = `http://127.0.0.1:${port}`;
    recorder = new CoreRecorder({ port, corePort: core.port });
    await recorder.open();
  });
  afterEach(async () => {
    await recorder.close();
    await core.stop();
    await other.stop();
  });

  it("forwards Core's response with its status and content type", async () => {
    const answer = await ask("/peers");
    assert.equal(answer.headers.get("content-type"), "application/json");
    assert.equal(await answer.text(), await (await fetch(`${core.url}/peers`)).text());
    const unknown = await ask("/http-command?admin=true&command=nothing");
    assert.equal(unknown.status, 404);
  });

  it("keeps how Core was when it was asked for a config-reload", async () => {
    const answer = await ask("/http-command?admin=true&command=config-reload");
    assert.equal(answer.status, 404);
    const { target, state, ledger, authenticatedPeers } = recorder.requests.at(-1) ?? {};
    assert.equal(target, "/http-command?admin=true&command=config-reload");
    assert.deepEqual([state, ledger, authenticatedPeers], ["Synced!", 1, 0]);
  });

  it("accepts a config-reload in Core's place if configured to", async () => {
    const port = await freePort();
    const accepting = new CoreRecorder({ port, corePort: core.port, acceptsReloads: true });
    await accepting.open();
    try {
      const answer = await fetch(`http://127.0.0.1:${port}/http-command?admin=true&command=config-reload`);
      assert.equal(answer.status, 200);
      assert.equal(accepting.requests.at(-1)?.state, "Synced!");
    } finally {
      await accepting.close();
    }
  });

  it("complains of a connection that already existed at the agent's last check, and of no other", async () => {
    await ask("/peers");
    await ask("/connect?peer=10.0.0.2&port=11625");
    assert.equal(recorder.requests.at(-1)?.complaint, undefined);
    await eventually("it is connected", patience, async () =>
      (await (await ask("/peers")).text()).includes("10.0.0.2:11625"),
    );
    await ask("/connect?peer=10.0.0.2&port=11625");
    assert.equal(recorder.requests.at(-1)?.complaint, `"10.0.0.2:11625" was connected`);
  });

  it("breaks off when Core is away, and listens no more once it is closed", async () => {
    await core.stop();
    await assert.rejects(ask("/info"));
    await recorder.close();
    await assert.rejects(
      ask("/info"),
      ({ cause }: Error) => (cause as { code?: string }).code === "ECONNREFUSED",
    );
  });
});
