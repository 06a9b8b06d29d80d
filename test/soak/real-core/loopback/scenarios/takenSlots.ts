import { NetworkView } from "../NetworkView.ts";
import type { Scenario } from "../ScenarioRun.ts";
import type { ValidatorPod } from "../../ValidatorPod.ts";

/** Milliseconds. */
const refusedFor = 30_000;

const connectedWithin = 15_000;

/** Outbound connections of each Core. */
const slots = 2;

/** Counts the peers that the agent reports as unreached because no slot is free. */
async function refusedBy(validator: ValidatorPod): Promise<number> {
  const wanted = (await validator.status()).apply.peers.filter(
    ({ refusal }) => refusal?.reason === "slots-full",
  );
  return wanted.length;
}

export const takenSlots: Scenario = {
  name: "taken-slots",
  title: "others have taken the outbound slots of three Cores, until these prefer each other's keys",
  play: async (run) => {
    const { find, progress } = run;
    const network = await run.open({ count: 3, acceptsReloads: false });
    const [...validators] = network.validators;
    const view = new NetworkView(network, validators);
    const others = [await network.add("other-1"), await network.add("other-2")];
    const knownPeers = others.map(({ core }) => core.address);
    for (const { core } of validators) await core.reconfigure({ outboundSlots: slots, knownPeers });
    await Promise.all(network.validators.map(({ core }) => core.start()));
    const peersOf = (validator: ValidatorPod): number =>
      network.watch(validator).last()?.connected.length ?? 0;
    await progress.until("others take all slots", 60_000, () =>
      validators.every((each) => peersOf(each) >= slots),
    );
    const at = performance.now();
    for (const validator of validators) {
      await validator.report();
      validator.startAgent();
    }
    await run.healthy(view, at);
    await progress.pass("agents try", refusedFor);
    find.record("dials", view.dials(at));
    find.equals("connections between the three", view.connections(), 0);
    const refused = (await Promise.all(validators.map(refusedBy))).reduce((sum, count) => sum + count, 0);
    find.equals("connections that agents miss for want of a slot", refused, validators.length * slots);

    const preferredKeys = validators.map(({ core }) => core.key);
    await progress.during("they restart, and prefer each other", async () => {
      await Promise.all(validators.map(({ core }) => core.stop()));
      await Promise.all(validators.map(({ core }) => core.reconfigure({ preferredKeys })));
      await Promise.all(validators.map(({ core }) => core.start()));
    });
    const answered = performance.now();
    await progress.until("the three are connected", 60_000, () => view.meshed(answered).length === 3);
    find.within(
      "connected, once preferred, from the last answer",
      performance.now() - answered,
      connectedWithin,
    );
    await progress.pass("they run on", refusedFor);
    find.equals("connections between the three", view.connections(), 3);
  },
};
