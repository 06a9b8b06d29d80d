import { callCore } from "../../../../../agent/core/callCore.ts";
import { makeCoreIdentity } from "../../../../../testkit/core/real/coreConfiguration.ts";
import type { RealCore } from "../../../../../testkit/core/real/RealCore.ts";
import type { Comparison } from "../Comparison.ts";
import { describeAnswers, watchComplaints } from "../answers.ts";
import { idle, passphrase, type RoutedNetwork } from "../RoutedNetwork.ts";

const expected = {
  "addresses from a Core that knows none": "0",
  "addresses from a Core that knows three public peers and a private one": "the public ones",
  "addresses from a Core with PREFERRED_PEERS_ONLY": "the public ones",
  "outbound peers before and during a call": "3, then 4",
  "inbound peers after it": "0",
  "warnings and errors that calls add to the Cores' logs": "none",
};

/** Stays Core's peer until `meanwhile` has settled. */
async function call(core: RealCore, meanwhile?: () => Promise<unknown>): Promise<readonly string[]> {
  const hangUp = new AbortController();
  try {
    const told = await callCore(
      core.address,
      passphrase,
      AbortSignal.any([hangUp.signal, AbortSignal.timeout(60_000)]),
    );
    await meanwhile?.();
    return told;
  } finally {
    hangUp.abort();
  }
}

async function play(network: RoutedNetwork): Promise<typeof expected> {
  const hidden = await network.addOutsider(makeCoreIdentity("hidden"), { isPrivate: true });
  let known: readonly string[] = [];
  await network.populate({
    count: 1,
    agents: undefined,
    publicPeers: 3,
    configure: (_siblings, publicPeers) => {
      known = publicPeers;
      return { knownPeers: [hidden.address] };
    },
  });
  const [validator] = network.validators;
  if (!validator) throw new Error("there is no validator to call");
  const { core } = validator;
  const lonely = await network.startPublicPeer("lonely", idle);
  const choosy = await network.startPublicPeer("choosy", {
    preferredOnly: true,
    preferredKeys: [core.key],
    knownPeers: known,
  });
  hidden.start();
  await network.until(
    "its peers answer",
    async () => (await hidden.core.info()).ledger > 0 && (await choosy.info()).ledger > 0,
  );
  validator.startCore();
  const outbound = async (): Promise<number> => (await core.peers()).outbound.length;
  await network.until("it has three peers", async () => (await outbound()) >= 3);
  await network.pass(15);

  const findComplaint = await watchComplaints([core, lonely, choosy]);
  const describe = (told: readonly string[]): string =>
    told.toSorted().join() === known.toSorted().join() ? "the public ones" : told.join(" ");
  const before = await outbound();
  const told = await call(core, () =>
    network.time("it has a fourth peer", 30, async () => (await outbound()) > before),
  );
  const [none, toldByChoosy] = [await call(lonely), await call(choosy)];
  await network.pass(6);
  return {
    "addresses from a Core that knows none": String(none.length),
    "addresses from a Core that knows three public peers and a private one": describe(told),
    "addresses from a Core with PREFERRED_PEERS_ONLY": describe(toldByChoosy),
    "outbound peers before and during a call": `${before}, then ${await outbound()}`,
    "inbound peers after it": String((await core.peers()).inbound.length),
    "warnings and errors that calls add to the Cores' logs": (await findComplaint()) ?? "none",
  };
}

export const ownCall: Comparison = {
  name: "call",
  title: "the call with which an agent helps its Core to an outside peer",
  play: async (repeat) => describeAnswers(expected, await repeat("call", play)),
};
