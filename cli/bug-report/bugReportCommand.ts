import { writeFile } from "node:fs/promises";
import { names } from "../../lib/contract/names.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import { resourcePath } from "../../lib/kube/http/resourcePath.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { version } from "../../lib/runtime/runProgram.ts";
import { observe, type Observed } from "../cluster/observe.ts";
import { type ClusterApi, clusterHelp, clusterOptions, openCluster } from "../cluster/openCluster.ts";
import { type ClusterEvent, eventTime } from "../cluster/podEvents.ts";
import { type Command, CommandError, type Terminal, UsageError } from "../Command.ts";
import { parseOptions } from "../parseOptions.ts";
import { assessStatus } from "../status/assessStatus.ts";
import { observeStatus, type StatusObservation } from "../status/observeStatus.ts";
import { renderStatus } from "../status/renderStatus.ts";
import { namesIn, nameReplacer, withoutSecrets } from "./redact.ts";
import { tarArchive } from "./tarArchive.ts";

/** What `bug-report --help` prints. */
const bugReportHelp = `Write one archive with all that a bug report needs: versions, status, settings, Events and logs.

Usage: kubectl stellar-peers bug-report [--replace-names] [OPTIONS]

      --file FILE.tar.gz      Where to (default: stellar-peers-bug-report.tar.gz).
      --replace-names         Replace names of namespaces, pods, validators and nodes, and IP addresses.
${clusterHelp}

It holds no Secrets and no environment of your pods; what looks like a key or a token in a log is taken out. Look through
it before you publish it.
`;

const options = {
  ...clusterOptions,
  file: { type: "string", default: "stellar-peers-bug-report.tar.gz" },
  "replace-names": { type: "boolean" },
} as const;

/** Pods whose logs are taken. */
const mostPods = 50;

/** Pods of the webhook's Deployments. */
async function readWebhookPods(
  api: ClusterApi,
  { installations }: StatusObservation,
  signal: AbortSignal,
): Promise<readonly KubeObject[]> {
  const releases = installations.state === "seen" ? installations.value : [];
  const namespaces = new Set(releases.flatMap(({ entry }) => entry.clientConfig.service?.namespace ?? []));
  const found: KubeObject[] = [];
  for (const namespace of namespaces) {
    const labelSelector = "app.kubernetes.io/component=webhook";
    const pods = await observe(
      api.list<KubeObject>({ apiVersion: "v1", kind: "Pod", namespace, labelSelector }, { signal }),
    );
    if (pods.state === "seen") found.push(...pods.value.items);
  }
  return found;
}

function loggingPods(webhooks: readonly KubeObject[], { agents }: StatusObservation): readonly LoggingPod[] {
  const injected = [...agents.keys()].slice(0, mostPods).map((pod) => {
    const [namespace = "", name = ""] = pod.split("/");
    return { namespace, name, container: names.container };
  });
  const own = webhooks.map(({ metadata: { name = "", namespace = "" } }) => ({
    namespace,
    name,
    container: "webhook",
  }));
  return [...own, ...injected];
}

interface LoggingPod {
  readonly namespace: string;
  readonly name: string;
  readonly container: string;
}

/** Of each log. Lines have a few hundred bytes, but any pod may write long ones. */
const most = { tailLines: "1000", limitBytes: String(2 * 1024 * 1024) };

/** The last lines of a pod's log, and why it ends early if it does. */
export async function readPodLog(
  api: Pick<ClusterApi, "lines">,
  { container, ...address }: LoggingPod,
  signal: AbortSignal,
): Promise<string> {
  const path = resourcePath({ apiVersion: "v1", kind: "Pod", ...address, subresource: "log" });
  const lines: string[] = [];
  try {
    for await (const line of api.lines({ path, query: { container, ...most } }, signal)) lines.push(line);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    lines.push(`(the log could not be read: ${error.message})`);
  }
  return `${lines.join("\n")}\n`;
}

function renderEvents(events: Observed<readonly ClusterEvent[]>): string {
  if (events.state !== "seen") return `(Events could not be read)\n`;
  const lines = events.value.map(
    ({ involvedObject: about, message, reason, type, ...event }) =>
      `${eventTime(event)}  ${type ?? ""} ${reason ?? ""}  ${about?.kind ?? ""} ${about?.name ?? ""}: ${message ?? ""}`,
  );
  return `${lines.toSorted().join("\n")}\n`;
}

function json(data: unknown): string {
  return `${JSON.stringify(data, null, 2)}\n`;
}

/** The archive's files, and the names in them that others could recognize. */
async function collect(api: ClusterApi, observation: StatusObservation, signal: AbortSignal) {
  const status = assessStatus(observation);
  const files = new Map([
    [
      "versions.json",
      json({ client: version, server: `1.${await api.minorVersion({ signal })}`, webhooks: status.webhooks }),
    ],
    ["settings.json", json(observation.settings)],
    ["status.json", json(status)],
    ["status.txt", renderStatus(status, { wide: true })],
  ]);
  const events: ClusterEvent[] = [];
  const namespaces = new Set([observation.peersNamespace, ...status.namespaces.map(({ name }) => name)]);
  for (const namespace of namespaces) {
    const found = await observe(
      api.list<ClusterEvent>({ apiVersion: "v1", kind: "Event", namespace }, { signal }),
    );
    const listed = found.state === "seen" ? { state: found.state, value: found.value.items } : found;
    if (listed.state === "seen") events.push(...listed.value);
    files.set(`events/${namespace}.txt`, renderEvents(listed));
  }
  const webhooks = await readWebhookPods(api, observation, signal);
  for (const pod of loggingPods(webhooks, observation))
    files.set(`logs/${pod.namespace}/${pod.name}.log`, await readPodLog(api, pod, signal));
  return { files, known: namesIn(observation, webhooks, events) };
}

async function run(args: readonly string[], terminal: Terminal): Promise<undefined> {
  const { values, positionals } = parseOptions(args, options);
  if (positionals.length > 0)
    throw new UsageError(`${positionals.join(" ")}: the archive is named with --file`);
  const { api } = openCluster(values, terminal);
  const signal = terminal.interrupted();
  try {
    const observation = await observeStatus(api, { clock: systemClock, signal });
    const collected = await collect(api, observation, signal);
    const replace = values["replace-names"] ? nameReplacer(collected.known) : (text: string): string => text;
    const files = [...collected.files].map(([name, text]): [string, string] => [
      replace(name).slice(-100),
      replace(withoutSecrets(text)),
    ]);
    const seconds = Math.floor(observation.now / 1000);
    await writeFile(values.file, tarArchive(new Map(files), { seconds }));
    terminal.stdout(`${values.file}: ${files.length} files; look through it before you publish it\n`);
  } catch (error) {
    if (error instanceof Error && "syscall" in error && "path" in error)
      throw new CommandError(`can't write ${values.file}: ${error.message}`);
    throw error;
  } finally {
    api.close();
  }
}

/** `bug-report`: one archive for those who look into a fault. */
export const bugReportCommand: Command = {
  name: "bug-report",
  summary: "Write one archive with versions, status, settings, Events and logs.",
  help: bugReportHelp,
  options,
  run,
};
