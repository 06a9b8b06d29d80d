import type { Duplex } from "node:stream";
import type { ApiAnswer } from "./ApiRequest.ts";

export interface PodName {
  readonly namespace: string;
  readonly name: string;
}

export interface PodPort extends PodName {
  readonly port: number;
}

export interface LogQuery {
  /** Absent: all lines. */
  readonly tailLines?: number;
  readonly follow: boolean;
}

/**
 * The API server's calls to a pod's node. Each rejects or throws with the server's error. An absent call is not served.
 */
export interface PodAccess {
  /** Requests a path from a pod's HTTP server. */
  proxy(pod: PodPort, path: string, signal: AbortSignal): Promise<ApiAnswer>;
  log?(
    pod: PodName,
    container: string | undefined,
    query: LogQuery,
    signal: AbortSignal,
  ): AsyncIterable<string>;
  /** Connects to a port on the pod's loopback interface. */
  connect?(pod: PodPort): Duplex;
}
