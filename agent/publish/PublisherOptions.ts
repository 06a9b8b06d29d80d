import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import type { PeerProbe } from "../core/PeerProbe.ts";
import type { PeerViewReader } from "../PeerView.ts";
import type { PodEvents } from "../PodEvents.ts";
import type { PublishMetrics } from "./PublishMetrics.ts";

export interface PublisherOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly configMap: { readonly namespace: string; readonly name: string };
  /** This agent's holderIdentity, for the annotation. */
  readonly holder: string;
  readonly view: Pick<PeerViewReader, "current" | "age" | "unchangedFor">;
  /** Asks validators of unknown networks. */
  readonly probe: Pick<PeerProbe, "identify" | "resolve">;
  readonly settings: { readonly loopbackPeers: boolean };
  /** The passphrase of this agent's Core, if known. */
  readonly passphrase: () => string | undefined;
  readonly metrics: PublishMetrics;
  readonly events?: Pick<PodEvents, "record">;
}

/** What this agent remembers from term to term. */
export interface TermMemory {
  /** Consecutive terms that ended because the server refused the list. */
  refusedTerms: number;
}
