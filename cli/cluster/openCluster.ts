import * as tls from "node:tls";
import type { Cluster as KubeconfigCluster } from "../../lib/kube/clientNode.ts";
import { describeDropped } from "../../lib/kube/ObjectFilter.ts";
import { ChangeFilter } from "../../lib/runtime/ChangeFilter.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import type { Terminal } from "../Terminal.ts";
import { visibleLine } from "../visibleText.ts";
import { type ClientOptions, ClusterClient } from "./ClusterClient.ts";
import { type ClusterAccess, type ClusterChoice, readKubeconfig } from "./readKubeconfig.ts";

/** The API calls that commands use, so that tests can fake them. */
export type ClusterApi = Pick<
  ClusterClient,
  "get" | "list" | "proxyPod" | "forwardPod" | "minorVersion" | "may" | "tryCreate" | "lines"
>;

/** An API client and the kubeconfig's namespace. */
export interface Cluster {
  readonly api: ClusterClient;
  readonly namespace: string;
  /** The kubeconfig's cluster entry. */
  readonly server: KubeconfigCluster | null;
  readonly names: ClusterAccess["names"];
}

/** Options of every command that connects to a cluster. They mean the same as in kubectl. */
export const clusterOptions = {
  as: { type: "string" },
  context: { type: "string" },
  kubeconfig: { type: "string" },
} as const;

/** For `--help`. */
export const clusterHelp = `      --kubeconfig FILE       The cluster (default: KUBECONFIG, ~/.kube/config, or the pod this runs in).
      --context NAME          The kubeconfig context (default: the current one).
      --as USER               Impersonate this user.`;

/**
 * Adds the system's certificate authorities to Node's own, since kubectl trusts them (crypto/x509, SystemCertPool). Node
 * 23, and 24 before 24.5, can't.
 */
function trustSystem(): void {
  if (!("setDefaultCACertificates" in tls)) return;
  tls.setDefaultCACertificates([...tls.getCACertificates("default"), ...tls.getCACertificates("system")]);
}

/** Reports each object that the client drops, and the first retry. */
function reportingOptions(terminal: Terminal): ClientOptions {
  const reported = new ChangeFilter();
  return {
    clock: systemClock,
    onDropped: (dropped) => terminal.stderr(`${visibleLine(describeDropped(dropped))}\n`),
    onRetry: ({ message }, delay) => {
      if (!reported.changed("retry")) return;
      terminal.stderr(
        `the API server: ${visibleLine(message.slice(0, 200))}; retrying in ${delay / 1_000} s\n`,
      );
    },
  };
}

/** Opens the cluster that kubectl would use with these options. @throws ConfigurationError */
export function openCluster(choice: ClusterChoice, terminal: Terminal): Cluster {
  const access = readKubeconfig(choice, terminal.environment, terminal.answers);
  const server = access.config.getCurrentCluster();
  if (!server?.caData && !server?.caFile) trustSystem();
  const { names, namespace } = access;
  return { api: new ClusterClient(access, reportingOptions(terminal)), namespace, server, names };
}
