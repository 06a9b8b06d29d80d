import { names } from "../../lib/contract/names.ts";
import type { Stage } from "../lab/stage/Stage.ts";

/** Commands to paste into another terminal while the stage is open. `cli` is the path of the CLI. */
export function lookAround(stage: Stage, cli: string): readonly string[] {
  const { namespace, plane } = stage;
  const command = `"${process.execPath}" "${cli}"`;
  return [
    `export KUBECONFIG="${plane.kubeconfig}"`,
    ...(plane.tools === undefined ? [] : [`export PATH="${plane.tools}:$PATH"`]),
    `kubectl get configmap ${names.configMap} -n ${names.namespace} -o jsonpath='{.data.peers\\.json}'`,
    `kubectl get lease ${names.lease} -n ${names.namespace} -o yaml`,
    // Without a kubelet, a real API server can't reach the agents.
    ...(plane.kind === "memory" ? [`${command} status`, `${command} dashboard`] : []),
    ...stage
      .agents()
      .map(({ name, healthPort }) => `curl -s http://127.0.0.1:${healthPort}/status  # ${name}`),
    `kubectl patch stellarnode gamma -n ${namespace} --type=merge -p '{"spec":{"suspended":true}}'  # false: resume it`,
  ];
}
