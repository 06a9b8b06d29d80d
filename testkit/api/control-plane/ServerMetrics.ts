import { callServer } from "./callServer.ts";

/** What an API server has counted for one resource since it started. */
export interface ServerCount {
  readonly requests: number;
  /** Bytes of response bodies and watch events. */
  readonly bytes: number;
  /** The part of `bytes` sent in response to GETs of single objects. */
  readonly read: number;
}

const nothing: ServerCount = { requests: 0, bytes: 0, read: 0 };
const sample = /^(\w+)\{([^}]*)\} (\S+)$/;
/** Watch events are counted by resource in newer servers, by kind in older ones. */
const kinds: Readonly<Record<string, string>> = {
  StellarNode: "stellarnodes",
  EndpointSlice: "endpointslices",
  Lease: "leases",
  ConfigMap: "configmaps",
  Event: "events",
};

/** Reads a kube-apiserver's load from its /metrics, by resource. A watch counts as a request when it ends. */
export async function readServerMetrics(server: {
  readonly url: string;
  readonly ca: string;
  readonly token: string;
}): Promise<ReadonlyMap<string, ServerCount>> {
  const { text } = await callServer({ ...server, method: "GET", path: "/metrics" });
  const counts = new Map<string, ServerCount>();
  for (const line of text.split("\n")) {
    const [, name = "", labels = "", value = ""] = sample.exec(line) ?? [];
    const of = (label: string): string => new RegExp(`(?:^|,)${label}="([^"]*)"`).exec(labels)?.[1] ?? "";
    const resource = of("resource") || (kinds[of("kind")] ?? "");
    const { requests, bytes, read } = counts.get(resource) ?? nothing;
    if (name === "apiserver_request_total")
      counts.set(resource, { requests: requests + Number(value), bytes, read });
    // Both metrics include a watch's bytes: the event sizes while it runs, and the response sizes when it ends.
    const answered = name === "apiserver_response_sizes_sum" && of("verb") !== "WATCH";
    if (answered || name === "apiserver_watch_events_sizes_sum")
      counts.set(resource, {
        requests,
        bytes: bytes + Number(value),
        read: read + (of("verb") === "GET" ? Number(value) : 0),
      });
  }
  return counts;
}
