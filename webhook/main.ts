import { describeDropped } from "../lib/kube/ObjectFilter.ts";
import { HttpKubeApi } from "../lib/kube/http/HttpKubeApi.ts";
import type { KubeConnection } from "../lib/kube/KubeConnection.ts";
import { loadKubeConnection } from "../lib/kube/loadKubeConnection.ts";
import { ServerVersion } from "../lib/kube/ServerVersion.ts";
import { createLog } from "../lib/runtime/createLog.ts";
import { systemNames } from "../lib/runtime/resolveHost.ts";
import { runProgram } from "../lib/runtime/runProgram.ts";
import { version } from "../lib/runtime/version.ts";
import { systemClock as clock } from "../lib/runtime/Clock.ts";
import { systemRandom as random } from "../lib/runtime/Random.ts";
import { WebhookMetrics } from "./admission/WebhookMetrics.ts";
import { keptFieldsFor } from "./keptFields.ts";
import { parseWebhookSettings } from "./webhookSettings.ts";
import { withOwnLookup } from "./provision/links/withOwnLookup.ts";
import { Webhook } from "./Webhook.ts";

const environment = process.env;
const log = createLog({
  level: "info",
  base: {
    pod: environment["POD_NAME"] ?? "",
    namespace: environment["POD_NAMESPACE"] ?? "",
  },
});

async function run(signal: AbortSignal): Promise<void> {
  const settings = parseWebhookSettings(environment, version);
  log.level = settings.logLevel;
  const connection = loadKubeConnection({
    clock,
    kubeconfig: environment["KUBECONFIG"],
    serviceHost: environment["KUBERNETES_SERVICE_HOST"],
    servicePort: environment["KUBERNETES_SERVICE_PORT"],
  });
  const metrics = new WebhookMetrics(version, settings.injection.peersNamespace);
  const api = new HttpKubeApi({
    connection,
    clock,
    keep: keptFieldsFor(settings.injection.peersNamespace),
    onAnswered: metrics.requested,
    onDropped: (dropped) => {
      metrics.dropped(dropped.kind);
      log.warn({ event: "object.dropped", kind: dropped.kind }, describeDropped(dropped));
    },
  });
  const serverVersion = new ServerVersion({
    minorVersion: (options) => api.minorVersion(options),
    clock,
    random,
    log,
  });
  const memory = process.constrainedMemory();
  const connect = (other: KubeConnection): HttpKubeApi =>
    new HttpKubeApi({ connection: withOwnLookup(other, clock, systemNames), clock });
  const webhook = new Webhook({
    settings,
    api,
    serverVersion,
    clock,
    random,
    log,
    metrics,
    memory,
    connect,
  });
  try {
    await webhook.run(signal);
  } finally {
    api.close();
  }
}

await runProgram(process, { name: "webhook", log, run });
