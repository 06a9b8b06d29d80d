import type { Peer } from "../../lib/contract/Peer.ts";
import { isApart } from "../Finding.ts";
import type { Fact, Link, Network, Validator, ValidatorState } from "../page/Fleet.ts";
import type { StatusObservation } from "../status/observeStatus.ts";
import { describeCore, describeProgress, describeQuorum } from "../status/plainWords.ts";
import type { AgentReport } from "../status/readAgentReport.ts";
import type { AgentStatus, Status } from "../status/Status.ts";

type Named = Pick<Peer, "cluster" | "namespace" | "name">;

function idOf({ cluster = "", name, namespace }: Named): string {
  return [cluster, namespace, name].filter((part) => part !== "").join("/");
}

/** Sorts `core-2` before `core-10`. Created lazily, because it would take a tenth of every command's startup time. */
let order: Intl.Collator | undefined;

function compareNamed(a: Named, b: Named): number {
  order ??= new Intl.Collator("en", { numeric: true });
  return (
    order.compare(a.cluster ?? "", b.cluster ?? "") ||
    order.compare(a.namespace, b.namespace) ||
    order.compare(a.name, b.name)
  );
}

function podOf({ cluster, namespace, pod }: Peer): string | undefined {
  const isHere = cluster === undefined && namespace !== "";
  return isHere && pod !== undefined ? `${namespace}/${pod}` : undefined;
}

/** The state and its label. */
function describeState(
  { cluster, namespace }: Named,
  agent: AgentStatus | undefined,
  { isForbidden, apart }: Pick<Subject, "isForbidden" | "apart">,
): readonly [ValidatorState, string] {
  if (cluster !== undefined) return ["external", `in cluster ${cluster}`];
  if (namespace === "") return ["external", "outside of the cluster"];
  if (apart !== undefined) return ["apart", apart];
  if (!agent) return ["unknown", "no agent seen"];
  if (!agent.answers) return isForbidden ? ["unknown", "access denied"] : ["silent", "no answer"];
  if (agent.core.verdict === "unknown") return ["unknown", "not checked yet"];
  return [agent.core.verdict === "healthy" ? "healthy" : "failing", describeCore(agent.core)];
}

function factsOf(peer: Partial<Peer>, agent: AgentStatus | undefined): readonly Fact[] {
  const address: Fact = ["address", peer.peerString ?? "not in the list"];
  if (!agent?.answers) return [address, ["agent says", agent?.detail ?? ""]];
  const { core, lastError, view } = agent;
  return [
    address,
    ["Core", core.build ?? ""],
    ["Core says", core.detail],
    ["peers from", view ? `${view.source}: ${view.reason}` : ""],
    ["applied", describeProgress(agent)],
    ["last error", lastError ?? ""],
  ];
}

interface Subject {
  readonly peer: Named & Partial<Peer>;
  readonly pod: string | undefined;
  readonly agent: AgentStatus | undefined;
  readonly isForbidden: boolean;
  /** Why it is apart from its network, in a few words. */
  readonly apart?: string | undefined;
}

function validatorOf(subject: Subject): Validator {
  const { agent, peer, pod } = subject;
  const [state, core] = describeState(peer, agent, subject);
  const known = agent?.answers ? agent : undefined;
  const age = known?.core.ledgerAgeSeconds;
  return {
    id: idOf(peer),
    name: peer.name,
    cluster: peer.cluster ?? "",
    namespace: peer.namespace,
    state,
    core,
    leads: known?.leading ?? false,
    peers: known ? `${known.connected} of ${known.planned}` : "",
    lacksPeers: known !== undefined && known.connected < known.planned,
    ledger: age === undefined ? "" : `${age} s`,
    quorum: (known && describeQuorum(known)) ?? "",
    version: known?.version ?? "",
    facts: factsOf(peer, agent),
    pod: agent || subject.apart !== undefined ? pod : undefined,
  };
}

/** The agents' reports, by validator index. */
type Reports = ReadonlyMap<number, AgentReport>;

function linksOf(
  validators: readonly Pick<Validator, "id">[],
  reports: Reports,
): Pick<Network, "connected" | "missing"> {
  const indices = new Map(validators.map(({ id }, index) => [id, index]));
  const links = new Map<string, { readonly link: Link; readonly isConnected: boolean }>();
  for (const [index, { peers }] of reports)
    for (const peer of peers) {
      const other = indices.get(idOf(peer));
      const isConnected = peer.state === "connected";
      if (other === undefined || other === index || !(isConnected || peer.planned)) continue;
      const link: Link = index < other ? [index, other] : [other, index];
      if (isConnected || !links.has(link.join(" "))) links.set(link.join(" "), { link, isConnected });
    }
  const all = [...links.values()];
  return {
    connected: all.filter(({ isConnected }) => isConnected).map(({ link }) => link),
    missing: all.filter(({ isConnected }) => !isConnected).map(({ link }) => link),
  };
}

const unknownNetwork = "network unknown";

/** Listed validators with their agents, then the pods that are not in the list. */
function subjectsOf(
  { agents: answers }: StatusObservation,
  { agents, findings }: Status,
  peers: readonly Peer[],
): readonly (readonly [network: string, Subject])[] {
  const byPod = new Map(agents.map((agent) => [agent.pod, agent]));
  const apart = new Map(
    findings
      .filter(isApart)
      .toReversed()
      .map(({ code, pod = "" }) => [pod, code]),
  );
  const about = (pod: string): Omit<Subject, "peer"> => ({
    pod,
    agent: byPod.get(pod),
    isForbidden: answers.get(pod)?.state === "forbidden",
    apart: apart.get(pod)?.replaceAll("-", " "),
  });
  const listed = peers.map((peer): [string, Subject] => {
    const subject = about(podOf(peer) ?? "");
    const network = peer.network || (subject.agent?.answers && subject.agent.network) || unknownNetwork;
    return [peer.namespace === "" ? peer.network : network, { peer, ...subject }];
  });
  const pods = new Set(listed.map(([, { pod }]) => pod));
  const others = [...new Set([...byPod.keys(), ...apart.keys()])].filter((pod) => !pods.has(pod));
  const unlisted = others.map((pod): [string, Subject] => {
    const [namespace = "", name = ""] = pod.split("/");
    const subject = about(pod);
    const network = subject.agent?.answers ? subject.agent.network : undefined;
    return [network ?? unknownNetwork, { peer: { namespace, name }, ...subject }];
  });
  return [...listed, ...unlisted];
}

/** The connections in each network, from the published list and each agent's report on its Core. */
export function planNetworks(
  observation: StatusObservation,
  status: Status,
  peers: readonly Peer[],
): readonly Network[] {
  const byNetwork = Map.groupBy(subjectsOf(observation, status, peers), ([network]) => network);
  return [...byNetwork]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, members]) => {
      const subjects = members
        .map(([, subject]) => subject)
        .toSorted(({ peer: a }, { peer: b }) => compareNamed(a, b));
      const validators = subjects.map(validatorOf);
      const reports = subjects.flatMap(({ pod = "" }, index) => {
        const answer = observation.agents.get(pod);
        return answer?.state === "seen" ? [[index, answer.value] as const] : [];
      });
      return { name, validators, ...linksOf(validators, new Map(reports)) };
    });
}
