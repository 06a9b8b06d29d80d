import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import { OtherNetworkError } from "../../../agent/core/askNodeId.ts";
import { PeerProbes } from "../../../agent/core/PeerProbes.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";

const at = (ip: string) => ({ address: `${ip}:11625`, passphrases: ["ours"] });

const endings: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const end of endings.splice(0)) await end();
});

function open(identify: (address: string) => Promise<string>) {
  const clock = new VirtualClock();
  const asked: string[] = [];
  const probes = new PeerProbes({
    clock,
    random: { next: () => 0.5 },
    settings: { loopbackPeers: false },
    onChange: () => undefined,
    probe: {
      resolve: async () => [],
      identify: (address) => {
        asked.push(address);
        return identify(address);
      },
    },
  });
  const ending = new AbortController();
  const running = probes.run(ending.signal);
  endings.push(async () => {
    ending.abort(new Error("ended"));
    await assert.rejects(running, /ended/);
  });
  return { asked, clock, probes };
}

describe("the probes of other Cores", () => {
  it("delay no question for one that gets no answer, and don't ask it twice at a time", async () => {
    const [dead, good] = [at("10.0.0.1"), at("10.0.0.2")];
    const { asked, clock, probes } = open((address) =>
      address === dead.address ? new Promise<string>(() => undefined) : Promise.resolve("found"),
    );
    probes.want("unreached", [dead]);
    await clock.advance(100);
    probes.want("unreached", [dead, good]);
    await clock.advance(100);
    assert.deepEqual([probes.get("unreached", good).id, asked], ["found", [dead.address, good.address]]);
    await clock.advance(5_000);
    assert.deepEqual(probes.get("unreached", dead), { failure: "no answer within 5000 ms" });
  });

  it("keep a Core's network while it is silent, and not when it refuses the passphrase", async () => {
    let error: Error | undefined;
    const { clock, probes } = open(() => (error ? Promise.reject(error) : Promise.resolve("found")));
    const known = async (failure: Error | undefined) => {
      error = failure;
      await clock.advance(600_000);
      const { isElsewhere = false, passphrase } = probes.get("networks", at("10.0.0.1"));
      return [passphrase, isElsewhere];
    };
    probes.want("networks", [at("10.0.0.1")]);
    assert.deepEqual(await known(undefined), ["ours", false]);
    assert.deepEqual(await known(new Error("ECONNREFUSED")), ["ours", false]);
    assert.deepEqual(await known(new OtherNetworkError()), [undefined, true]);
    assert.deepEqual(await known(new Error("ECONNREFUSED")), [undefined, true]);
  });

  it("ask an address again when another validator has it", async () => {
    const { asked, clock, probes } = open(async () => "found");
    for (const validator of ["a/one", "a/one", "a/two"]) {
      probes.want("unreached", [{ ...at("10.0.0.1"), validator }]);
      await clock.advance(100);
    }
    assert.equal(asked.length, 2);
  });

  it("send nothing to an address that no other host can have", async () => {
    const { asked, clock, probes } = open(async () => "found");
    probes.want("unreached", [at("127.0.0.2")]);
    await clock.advance(100);
    assert.deepEqual(asked, []);
    assert.match(probes.get("unreached", at("127.0.0.2")).failure ?? "", /loopback/);
  });
});
