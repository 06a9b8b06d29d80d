import type { Clock } from "../../runtime/Clock.ts";
import type { Random } from "../../runtime/Random.ts";
import type { KubeApi } from "../KubeApi.ts";
import { Reflector } from "../reflector/Reflector.ts";
import type { ElectionLog } from "./ElectionLog.ts";
import type { ElectionTiming } from "./electionTiming.ts";
import type { Lease } from "./Lease.ts";

interface WatchLeaseOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: ElectionLog;
  readonly lease: { readonly namespace: string; readonly name: string };
  readonly timing: ElectionTiming;
  /** The Lease now; undefined if it does not exist. */
  readonly onChange: (lease: Lease | undefined) => void;
}

/** Milliseconds that a watch of the Lease lasts. It can be long, because each renewal shows that the watch works. */
const watchLifetimeMs = 3_600_000;

/** After this many lease durations without an event, the leader is gone or the watch is dead: reopen it. */
const longestSilence = 2;

/** Watches the Lease until the signal aborts; rejects with its reason. */
export async function watchLease(options: WatchLeaseOptions, signal: AbortSignal): Promise<void> {
  const { api, clock, lease, log, onChange, random, timing } = options;
  const reflector: Reflector<Lease> = new Reflector<Lease>({
    api,
    clock,
    random,
    collection: { apiVersion: "coordination.k8s.io/v1", kind: "Lease", ...lease },
    maxAge: longestSilence * timing.leaseDuration,
    watchDuration: () => watchLifetimeMs,
    maxSilence: longestSilence * timing.leaseDuration,
    relistOnFailure: true,
    onChange: () => onChange([...reflector.items().values()][0]),
    onFailure: (error) => log.failed(error),
    onRecovery: () => log.recovered(),
  });
  await reflector.run(signal);
}
