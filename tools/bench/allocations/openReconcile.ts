import { parseAgentSettings } from "../../../agent/agentSettings.ts";
import { Applier } from "../../../agent/apply/Applier.ts";
import type { ChosenPeers } from "../../../agent/apply/choose/choosePeers.ts";
import type { CoreApi, CorePeer } from "../../../agent/core/CoreApi.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";
import { systemRandom as random } from "../../../lib/runtime/Random.ts";
import { makeInfo } from "../../../testkit/fixtures/makeInfo.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import { RecordedApplyMetrics } from "../../../testkit/programs/RecordedApplyMetrics.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";

/** Returns the check that an agent runs every 30 s in steady state, with its Core connected to all validators. */
export function openReconcile(validators: number): () => Promise<unknown> {
  const peers = Array.from({ length: validators }, (_, index) => makeValidator(index + 1));
  const [own = makeValidator(1), ...others] = peers;
  const connections = others.map(({ name, peerString }): CorePeer => {
    return { address: peerString, direction: "outbound", authenticated: true, id: name };
  });
  const chosen: ChosenPeers = { peers, source: "picture", reason: "", hash: "", since: 0 };
  const members = peers.map(({ name }) => name);
  const quorum = { nodeId: own.name, set: { threshold: members.length, members }, members: new Set(members) };
  const done = { ok: true, value: undefined } as const;
  const core: CoreApi = {
    info: async () => ({ ok: true, value: makeInfo() }),
    peers: async () => ({ ok: true, value: { connections, unread: 0 } }),
    connect: async () => done,
    dropPeer: async () => done,
    quorumSet: async () => ({ ok: true, value: quorum }),
    messageCounts: async () => ({ ok: true, value: new Map() }),
    refusedOutbound: async () => ({ ok: true, value: 0 }),
    configReload: async () => done,
  };
  const { signal } = new AbortController();
  const applier = new Applier({
    core,
    probe: { resolve: async () => [], identify: async () => "", call: async () => [] },
    selection: { choose: () => chosen, changesIn: () => Infinity, differsFor: () => 0 },
    mounted: { present: () => undefined },
    clock,
    random,
    log: new RecordedLog(),
    settings: parseAgentSettings({
      POD_NAME: `${own.name}-0`,
      POD_NAMESPACE: own.namespace,
      POD_UID: "c0ffee",
      POD_IP: own.ip,
    }),
    metrics: new RecordedApplyMetrics(),
  });
  return () => applier.reconcile(signal);
}
