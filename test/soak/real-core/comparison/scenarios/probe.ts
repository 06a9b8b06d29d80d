import { once } from "node:events";
import { connect } from "node:net";
import { askNodeId, OtherNetworkError } from "../../../../../agent/core/askNodeId.ts";
import { describeAnswers, watchComplaints } from "../answers.ts";
import type { Comparison } from "../Comparison.ts";
import { passphrase, type RoutedNetwork } from "../RoutedNetwork.ts";
import type { RealCore } from "../../../../../testkit/core/real/RealCore.ts";

/** What the agent learns about a Core from its HELLO. */
async function ask(core: RealCore, claimed = passphrase): Promise<string> {
  try {
    const id = await askNodeId(core.address, claimed, AbortSignal.timeout(30_000));
    return id === core.key ? "its node id" : "another node id";
  } catch (error) {
    if (error instanceof OtherNetworkError) return "another network";
    // If the HELLO arrived before Core closed the socket, the kernel sends a reset. To the agent, both are silence.
    const { code, name } = error as NodeJS.ErrnoException;
    return name === "NoHelloError" || code === "ECONNRESET" ? "no answer" : String(error);
  }
}

/** Asks while silent connections hold all of Core's 500 slots for handshakes. Core ends each after two seconds. */
async function askCrowded(core: RealCore): Promise<string> {
  const sockets = [];
  try {
    while (sockets.length < 500) {
      const socket = connect(core.peerPort, core.host.ip).on("error", () => undefined);
      sockets.push(socket);
      await once(socket, "connect");
    }
    return await ask(core);
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}

const expected = {
  "a HELLO for its network": "its node id",
  "a HELLO for another network": "another network",
  "a HELLO while its inbound slots are full": "its node id",
  "a HELLO to a Core with PREFERRED_PEERS_ONLY": "its node id",
  "warnings and errors that these add to the Cores' logs": "none",
  "a HELLO while its slots for handshakes are full": "no answer",
};

async function play(network: RoutedNetwork): Promise<typeof expected> {
  await network.populate({ count: 1, agents: undefined, configure: () => ({ inboundSlots: 1 }) });
  const [validator] = network.validators;
  if (!validator) throw new Error("there is no validator to ask");
  const { core } = validator;
  const choosy = await network.startPublicPeer("choosy", { preferredOnly: true, preferredKeys: [core.key] });
  validator.startCore();
  await network.until(
    "both answer",
    async () => (await core.info()).ledger > 0 && (await choosy.info()).ledger > 0,
  );
  const findComplaint = await watchComplaints([core, choosy]);
  const [own, other, preferredOnly] = [await ask(core), await ask(core, "another"), await ask(choosy)];
  await network.startCaller();
  await network.until("its inbound slot is taken", async () => (await core.peers()).inbound.length === 1);
  const full = await ask(core);
  const added = await findComplaint();
  // After the log was read: the crowd itself can make Core warn of an "unlisted inbound peer".
  const crowded = await askCrowded(core);
  return {
    "a HELLO for its network": own,
    "a HELLO for another network": other,
    "a HELLO while its inbound slots are full": full,
    "a HELLO to a Core with PREFERRED_PEERS_ONLY": preferredOnly,
    "a HELLO while its slots for handshakes are full": crowded,
    "warnings and errors that these add to the Cores' logs": added ?? "none",
  };
}

export const probe: Comparison = {
  name: "probe",
  title: "the HELLO with which an agent asks for a node id meets Cores that refuse peers",
  play: async (repeat) => describeAnswers(expected, await repeat("hello", play)),
};
