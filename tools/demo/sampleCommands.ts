import { names } from "../../lib/contract/names.ts";
import type { LocalCluster } from "../../testkit/cluster/LocalCluster.ts";

/**
 * Commands to paste into another terminal while the cluster is open. The first sets up the others. `cli` is the path of
 * the CLI.
 */
export function sampleCommands(cluster: LocalCluster, cli: string): readonly string[] {
  const { namespace, plane } = cluster;
  const tools = plane.tools === undefined ? "" : ` PATH="${plane.tools}:$PATH"`;
  // Without a kubelet, a real API server can't reach the agents.
  const commands = [
    "status",
    "dashboard",
    `logs ${namespace}/alpha-0`,
    `explain ${namespace}/beta-0`,
    "rollout --dry-run",
  ];
  return [
    `export KUBECONFIG="${plane.kubeconfig}"${tools}; stellar-peers() { "${process.execPath}" "${cli}" "$@"; }`,
    ...(plane.node ? commands.map((command) => `stellar-peers ${command}`) : []),
    `kubectl get configmap ${names.configMap} -n ${names.namespace} -o jsonpath='{.data.peers\\.json}'`,
    `kubectl get lease ${names.lease} -n ${names.namespace} -o yaml`,
    ...cluster
      .agents()
      .map(({ name, healthPort }) => `curl -s http://127.0.0.1:${healthPort}/status  # ${name}`),
    `kubectl patch stellarnode gamma -n ${namespace} --type=merge -p '{"spec":{"suspended":true}}'  # false: resume it`,
  ];
}
