import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { setTimeout as pass } from "node:timers/promises";
import { systemClock as clock } from "../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience } from "../../testkit/time/eventually.ts";
import { MeasuredLink } from "../../testkit/programs/MeasuredLink.ts";
import { AgentsOnServer } from "../../testkit/programs/AgentsOnServer.ts";
import { AuditLog } from "../../testkit/api/control-plane/AuditLog.ts";
import type { AuditedRequest } from "../../testkit/api/control-plane/AuditLog.ts";
import { EventCountingApi } from "../../testkit/api/EventCountingApi.ts";
import { RunningAgent } from "../../testkit/programs/RunningAgent.ts";
import { readServerMetrics } from "../../testkit/api/control-plane/ServerMetrics.ts";
import type { ServerCount } from "../../testkit/api/control-plane/ServerMetrics.ts";

// Use a dedicated server, because requests from other tests would count too.
const control = await useControlPlane(import.meta.url, { auditPolicy: AuditLog.policy });

/** Seven agents are candidates, and three are not. */
const agents = 10;
const candidates = 7;
const validators = 1_000;
/** The length of the measurement in seconds: a multiple of the watch timeout. */
const seconds = Number(process.env["BUDGET_SECONDS"] ?? "60");
/**
 * The long form (`npm run test:long -- budget`) waits so that it measures only the steady state. The short form also counts
 * bookmarks of the server's own watches, and second reads of the Lease, which stop after 75 s.
 */
const isLong = seconds >= 120;
const resources = ["namespaces", "stellarnodes", "endpointslices", "leases", "configmaps", "events"];

/** Bytes per millisecond. */
function spent(
  from: ReadonlyMap<string, ServerCount>,
  to: ReadonlyMap<string, ServerCount>,
  resource: string,
  milliseconds: number,
): number {
  return ((to.get(resource)?.bytes ?? 0) - (from.get(resource)?.bytes ?? 0)) / milliseconds;
}

/**
 * When to start counting requests: halfway between two renewals, which are 5 s apart. A window that starts near one,
 * or lasts a moment longer than `seconds`, can hold a periodic request once too often.
 */
function countingStart(earlier: readonly AuditedRequest[], leader: string | undefined): number {
  const renewal = earlier.findLast(({ pod, resource }) => pod === leader && resource === "leases");
  assert.ok(renewal, "the leader has renewed the Lease");
  return renewal.at + 2_500;
}

type Events = Pick<EventCountingApi, "changes" | "bookmarks">;

/** The counters at the start of a measurement, and its bounds by the server's clock. */
interface Window {
  readonly leader: string | undefined;
  readonly start: ReadonlyMap<string, ServerCount>;
  readonly linkBytes: number;
  readonly events: Events;
  readonly began: number;
  readonly earlier: readonly AuditedRequest[];
  readonly from: number;
  readonly to: number;
}

describe("the load of agents on the API server", { skip: control.skip }, () => {
  let scene: AgentsOnServer;
  let audit: AuditLog;
  let link: MeasuredLink;
  /** Bytes per millisecond that the server sends to itself before any agent starts, by resource. */
  const own = new Map<string, number>();
  /** The client of each of `scene.agents`. The candidates come first. */
  const clients: EventCountingApi[] = [];

  before(async () => {
    if (control.skip) return;
    audit = new AuditLog(control.directory);
    scene = await AgentsOnServer.install(control);
    const created = scene.fleet.create(validators);
    if (isLong) await created;
    const idle = { from: await readServerMetrics(control), at: performance.now() };
    // The server renews its Lease every ten seconds, and sends a bookmark every minute.
    await Promise.all([created, pass(isLong ? 60_000 : 30_000)]);
    const to = await readServerMetrics(control);
    for (const resource of isLong ? resources : ["leases"])
      own.set(resource, spent(idle.from, to, resource, performance.now() - idle.at));
    for (const pod of scene.fleet.pods(validators).slice(0, agents)) {
      const { identity, token } = await scene.chart.agent(pod);
      const api = new EventCountingApi({ connection: control.connection(token), clock });
      clients.push(api);
      scene.agents.push(new RunningAgent({ api, identity, peers: scene.chart.peers }));
    }
    await eventually("all agents have their view", longPatience, () =>
      scene.agents.every((agent) => agent.synced()),
    );
    await eventually("the list is published", longPatience, () =>
      scene.agents.some((agent) => agent.log.about("peers.published").length > 0),
    );
    link = await MeasuredLink.follow(control, scene.chart.peers);
  });

  after(async () => {
    if (control.skip) return;
    await link?.stop();
    await scene.close();
  });

  const failures = (): number =>
    scene.agents.flatMap(({ log }) => log.lines.filter(({ event }) => event.endsWith(".failed"))).length;

  /** What the watches of the agents that neither lead nor are candidates have received so far. */
  function eventsOfOthers(): Events {
    const others = clients.filter((_, index) => index >= candidates && !scene.agents[index]?.leads());
    return {
      changes: others.reduce((sum, { changes }) => sum + changes, 0),
      bookmarks: others.reduce((sum, { bookmarks }) => sum + bookmarks, 0),
    };
  }

  /**
   * Lets one window pass in which no request fails. On a busy machine a watch may end late; the agent then takes it for
   * dead and asks again, which is not the rest that this test counts.
   */
  async function passWindowAtRest(tries = 5): Promise<Window> {
    const failedBefore = failures();
    const leader = (await scene.leader(longPatience)).identity.split("/")[1];
    const start = await readServerMetrics(control);
    const linkBytes = link.received;
    const events = eventsOfOthers();
    const began = performance.now();
    const earlier = await audit.read();
    const from = countingStart(earlier, leader);
    const to = from + seconds * 1_000;
    // Requests are counted by the server's timestamps, so a late end of this wait adds none.
    await pass(Math.max(seconds * 1_000, to - Date.now()));
    if (failures() === failedBefore) return { leader, start, linkBytes, events, began, earlier, from, to };
    assert.ok(tries > 1, "requests failed in every window");
    await pass(10_000);
    return passWindowAtRest(tries - 1);
  }

  it("is two requests and 4 KB in 30 s for each, unchanged, for a thousand validators; a third of those that are not candidates, and its leader's renewals", async (t) => {
    // Wait until the first watches have ended, so that only steady-state watches remain.
    await pass(isLong ? 75_000 : 35_000);
    const { leader, start, linkBytes, events, began, earlier, from, to } = await passWindowAtRest();
    const pods = scene.agents.map(({ identity }) => identity.split("/")[1]);
    const requests = [...earlier, ...(await audit.read())].filter(({ at }) => at >= from && at < to);
    const periods = seconds / 30;
    const asked = requests.filter(({ pod }) => pods.includes(pod));
    const linked = {
      requests: requests.filter(({ user }) => user === link.user).length / periods,
      bytes: link.received - linkBytes,
    };
    const standing = new Set(pods.slice(0, candidates).filter((pod) => pod !== leader));
    const waiting = new Set(pods.slice(candidates).filter((pod) => pod !== leader));
    const end = await readServerMetrics(control);
    const { changes, bookmarks } = eventsOfOthers();
    const lasted = performance.now() - began;
    const share = 30_000 / lasted;
    const count = (keep: (request: AuditedRequest) => boolean): number => asked.filter(keep).length / periods;
    const each = (some: ReadonlySet<string | undefined>, resource?: string): number =>
      count((request) => some.has(request.pod) && (resource ?? request.resource) === request.resource) /
      some.size;
    let bytes = 0;
    // Only agents that are not candidates read the Lease. Only the leader and the link watch the list.
    const leaseReads = (end.get("leases")?.read ?? 0) - (start.get("leases")?.read ?? 0);
    const leaseBytes = (leaseReads * share) / waiting.size;
    let otherBytes = leaseBytes;
    for (const resource of resources) {
      const others = (own.get(resource) ?? 0) * lasted;
      const sent = ((spent(start, end, resource, 1) - others) * share) / agents;
      bytes += sent;
      if (resource !== "leases" && resource !== "configmaps") otherBytes += sent;
      const counts = [standing, waiting, new Set([leader])].map((some) => each(some, resource).toFixed(2));
      t.diagnostic(
        `${resource}: ${counts.join(", ")} requests of a candidate, of another and of the leader, ${sent.toFixed(0)} B by agent in 30 s`,
      );
    }
    const [candidate, other, leading] = [each(standing), each(waiting), each(new Set([leader]))];
    t.diagnostic(
      `total: ${candidate.toFixed(2)} requests of a candidate, ${other.toFixed(2)} of another, ${leading.toFixed(2)} of the leader`,
    );
    t.diagnostic(`total: ${bytes.toFixed(0)} B by agent`);
    const marks = (((bookmarks - events.bookmarks) * share) / waiting.size).toFixed(1);
    t.diagnostic(
      `total: ${otherBytes.toFixed(0)} B to an agent that is not a candidate, of which ${leaseBytes.toFixed(0)} are the Lease and the rest ${marks} bookmarks`,
    );
    t.diagnostic(
      `a linked cluster: ${linked.requests.toFixed(2)} requests and ${(linked.bytes * share).toFixed(0)} B in 30 s`,
    );
    // Two watches each reopen every 30 s plus the time to open, which makes slightly fewer than two requests.
    assert.ok(candidate <= 2.05, `${candidate} requests of a candidate`);
    assert.equal(each(standing, "configmaps") + each(waiting, "configmaps"), 0);
    // An agent that is not a candidate has no watch of the Lease and reads it once a minute.
    assert.ok(other <= (isLong ? 3 : 3.25), `${other} requests of another`);
    assert.ok(
      leading <= 2.05 + 6 + 1,
      `${leading} requests of the leader, with six renewals and a watch of the list: ${asked
        .filter(({ pod }) => pod === leader)
        .map(({ verb, name, resource }) => `${verb} ${resource} ${name}`)
        .join(", ")}`,
    );
    // Such an agent receives the Lease and bookmarks, and nothing else. Bookmarks count only toward the 4 KB, because
    // the server's timer decides their number: up to one a minute on a watch, and up to two before it ends
    // (`nextBookmarkTime` in k8s.io/apiserver 0.37, pkg/storage/cacher/cache_watcher.go).
    const reads = asked.filter(({ pod, verb }) => waiting.has(pod) && verb !== "watch");
    assert.deepEqual([...new Set(reads.map(({ verb, resource }) => `${verb} ${resource}`))], ["get leases"]);
    assert.equal(changes - events.changes, 0, "objects that watches sent to the other agents");
    assert.ok(leaseBytes <= (isLong ? 350 : 650), `${leaseBytes} bytes of the Lease to another`);
    assert.ok(bytes <= 4_096, `${bytes} bytes`);
    assert.ok(linked.requests <= 1, `${linked.requests} requests of a linked cluster`);
    assert.ok(linked.bytes * share <= 2_048, `${linked.bytes} bytes to a linked cluster`);
  });
});
