import { describeDropped } from "../lib/kube/ObjectFilter.ts";
import { HttpKubeApi } from "../lib/kube/http/HttpKubeApi.ts";
import { loadKubeConnection } from "../lib/kube/loadKubeConnection.ts";
import { createLog } from "../lib/runtime/createLog.ts";
import { runProgram } from "../lib/runtime/runProgram.ts";
import { version } from "../lib/runtime/version.ts";
import { systemClock as clock } from "../lib/runtime/Clock.ts";
import { systemRandom as random } from "../lib/runtime/Random.ts";
import { Agent } from "./Agent.ts";
import { HttpCoreApi } from "./core/HttpCoreApi.ts";
import { peerProbe } from "./core/PeerProbe.ts";
import { fileSystemAccess } from "./files/DirectoryAccess.ts";
import { keptFields } from "./keptFields.ts";
import { parseAgentSettings } from "./agentSettings.ts";
import { AgentHttpServer } from "./status/AgentHttpServer.ts";
import { AgentMetrics } from "./status/AgentMetrics.ts";
import { formerEventField } from "./status/deprecated.ts";

const environment = process.env;
let network = "";
const log = createLog({
  level: "info",
  base: {
    pod: environment["POD_NAME"] ?? "",
    namespace: environment["POD_NAMESPACE"] ?? "",
  },
  context: (event) => ({ network, ...formerEventField(event) }),
});

async function run(signal: AbortSignal): Promise<void> {
  const settings = parseAgentSettings(environment);
  log.level = settings.logLevel;
  const connection = loadKubeConnection({
    clock,
    kubeconfig: environment["KUBECONFIG"],
    serviceHost: environment["KUBERNETES_SERVICE_HOST"],
    servicePort: environment["KUBERNETES_SERVICE_PORT"],
  });
  const metrics = new AgentMetrics({ version, installation: settings.peersNamespace });
  const api = new HttpKubeApi({
    connection,
    clock,
    keep: keptFields,
    onAnswered: metrics.requested,
    onDropped: (dropped) => {
      metrics.dropped(dropped.kind);
      log.warn({ event: "object.dropped", kind: dropped.kind }, describeDropped(dropped));
    },
  });
  const agent = new Agent({
    settings,
    api,
    core: new HttpCoreApi({ url: settings.coreUrl, reloadPath: settings.reloadPath, clock }),
    probe: peerProbe,
    directoryAccess: fileSystemAccess,
    clock,
    random,
    log,
    metrics,
    version,
    onNetwork: (name) => {
      network = name;
      metrics.network(name);
    },
  });
  const server = new AgentHttpServer({
    ...settings.health,
    clock,
    log,
    registry: metrics.registry,
    heartbeats: agent.heartbeats,
    started: () => agent.started(),
    status: () => agent.status(),
  });
  try {
    await server.listen();
    await agent.run(signal);
  } finally {
    await server.close();
    api.close();
  }
}

await runProgram(process, { name: "agent", log, run });
