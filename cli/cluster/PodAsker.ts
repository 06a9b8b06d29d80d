import { names } from "../../lib/contract/names.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import type { CallOptions } from "../../lib/kube/KubeApi.ts";
import type { ClusterClient } from "./ClusterClient.ts";
import { type PodPort, portClosed, webSocketRefused } from "./forwardPort.ts";

/** The API server's pod proxy connects to the pod's address. Port-forward goes through the kubelet to its loopback. */
type Route = "proxy" | "port-forward";

/** Why one route gave no answer. */
export interface RouteFailure {
  readonly route: Route;
  /**
   * `forbidden`: HTTP 403, for a missing right or, through the proxy, from a mesh in the pod. `noWebSockets`: a gateway
   * in front of the API server refuses them. `unreachable`: a timeout, a closed port or a 5xx. `rejected`: the pod is
   * gone, the user is signed out, or the port gave a wrong answer; the other route would do no better.
   */
  readonly cause: "forbidden" | "noWebSockets" | "unreachable" | "rejected";
  readonly error: ApiError;
}

/** A pod's JSON, or each route that was tried. `detail` says the same as `failures` in one line. */
export type PodAnswer =
  | { readonly state: "answered"; readonly route: Route; readonly value: unknown }
  | { readonly state: "failed"; readonly failures: readonly RouteFailure[]; readonly detail: string };

/** Characters of one route's error in `detail`. */
const maxMessage = 300;

export function causeOf({ reason, status }: ApiError): RouteFailure["cause"] {
  if (reason === webSocketRefused) return "noWebSockets";
  if (reason === names.agentFailedReason) return "rejected";
  if (status === 403) return "forbidden";
  return status === 401 || status === 404 || reason === "InvalidAnswer" ? "rejected" : "unreachable";
}

function describeFailure({ error, route }: RouteFailure): string {
  const way = route === "proxy" ? "the API server's pod proxy" : "port-forward";
  return `through ${way}: ${error.message.slice(0, maxMessage)}`;
}

/**
 * Asks a pod's HTTP port through the API server's pod proxy, or through port-forward where a firewall or a
 * NetworkPolicy stops the proxy. Keep one for a whole command: it tries first what worked last, so a fleet does not pay
 * the proxy's timeout for each pod.
 */
export class PodAsker {
  readonly #api: Pick<ClusterClient, "forwardPod" | "proxyPod">;
  /** The route that worked last: anywhere, and in each namespace, since a NetworkPolicy covers only one. */
  #latest: Route = "proxy";
  readonly #latestIn = new Map<string, Route>();
  /** Pods that answered through port-forward. Asking the proxy while they restart would only add its timeout. */
  readonly #forwarded = new Set<string>();

  constructor(api: Pick<ClusterClient, "forwardPod" | "proxyPod">) {
    this.#api = api;
  }

  /** The deadline applies to each route. Rejects only with the signal's reason. */
  async ask(pod: PodPort, path: string, options: CallOptions): Promise<PodAnswer> {
    const key = `${pod.namespace}/${pod.name}`;
    const first = this.#latestIn.get(pod.namespace) ?? this.#latest;
    const isProxyFirst = first === "proxy" && !this.#forwarded.has(key);
    const routes: readonly Route[] = isProxyFirst ? ["proxy", "port-forward"] : ["port-forward", "proxy"];
    const failures: RouteFailure[] = [];
    for (const route of routes) {
      try {
        const value = await this.#api[route === "proxy" ? "proxyPod" : "forwardPod"](pod, path, options);
        this.#remember(pod.namespace, key, route);
        return { state: "answered", route, value };
      } catch (error) {
        options.signal.throwIfAborted();
        if (!(error instanceof ApiError)) throw error;
        const cause = causeOf(error);
        failures.push({ route, cause, error });
        const isPortClosed = error.reason === portClosed && this.#forwarded.has(key);
        if (cause === "rejected" || isPortClosed) break;
      }
    }
    return { state: "failed", failures, detail: failures.map(describeFailure).join("; ") };
  }

  #remember(namespace: string, key: string, route: Route): void {
    this.#latest = route;
    this.#latestIn.set(namespace, route);
    if (route === "port-forward") this.#forwarded.add(key);
    else this.#forwarded.delete(key);
  }
}
