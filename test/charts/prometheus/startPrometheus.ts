import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import { findTool } from "../../../testkit/process/findTool.ts";
import { type Endpoint, type Labels, type PodMonitor, relabelConfigs } from "./readMonitoring.ts";

export const prometheus = findTool("prometheus");

/** Milliseconds between scrapes. It is also their timeout, which a busy machine must meet for all pods at once. */
const interval = 5_000;

export interface Pod {
  /** The labels that the operator gives its target. */
  readonly labels: Labels;
  /** Answers GET /metrics. */
  readonly metrics: () => Promise<string> | string;
  /** The monitor and the endpoint of it that scrape the pod. Without them, all that the pod shows is kept. */
  readonly monitor?: PodMonitor;
  readonly endpoint?: Endpoint;
}

/** Evaluates PromQL, and returns the labels of each series. */
export type Query = (expression: string) => Promise<readonly Labels[]>;

/** The job that the Prometheus operator would write, with the pod as a static target on loopback. */
function jobOf({ labels, monitor, endpoint }: Pod, index: number, port: number): object {
  const discovered = {
    __meta_kubernetes_pod_container_name: "peer-agent",
    __meta_kubernetes_pod_ip: "127.0.0.1",
    __meta_kubernetes_pod_annotation_peer_discovery_stellar_org_health_port: String(port),
  };
  return {
    job_name: `pod-${index}`,
    metrics_path: `/${index}`,
    static_configs: [{ targets: [`127.0.0.1:${port}`], labels: { ...discovered, ...labels } }],
    relabel_configs: relabelConfigs(endpoint?.relabelings),
    metric_relabel_configs: relabelConfigs(endpoint?.metricRelabelings),
    sample_limit: monitor?.sampleLimit,
    label_limit: monitor?.labelLimit,
    label_name_length_limit: monitor?.labelNameLengthLimit,
    label_value_length_limit: monitor?.labelValueLengthLimit,
  };
}

/** Serves each pod's metrics under its index until the test ends, and returns the port. */
async function servePods(t: TestContext, pods: readonly Pod[]): Promise<number> {
  const server = createServer((request, response) => {
    response.setHeader("content-type", "text/plain; version=0.0.4");
    void Promise.resolve(pods[Number(request.url?.slice(1))]?.metrics()).then((text) => response.end(text));
  });
  t.after(() => server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

/** Runs Prometheus on a free port of loopback until the test ends, and returns its address. */
async function run(t: TestContext, configuration: object): Promise<string> {
  const cwd = await mkdtemp(join(tmpdir(), "prometheus-"));
  await writeFile(join(cwd, "prometheus.yaml"), JSON.stringify(configuration));
  const flags = [
    "--config.file=prometheus.yaml",
    "--storage.tsdb.path=data",
    "--web.listen-address=127.0.0.1:0",
  ];
  const child = spawn(prometheus.path, flags, { cwd, stdio: ["ignore", "ignore", "pipe"] });
  const exited = once(child, "close");
  t.after(async () => {
    child.kill("SIGKILL");
    await exited;
    await rm(cwd, { recursive: true });
  });
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (log += text));
  return eventually("Prometheus listens", patience, () => {
    const [, address] = /msg="Listening on".* address=(\S+)/.exec(log) ?? [];
    if (address === undefined) throw new Error(log);
    return address;
  });
}

/** Starts a real Prometheus, and resolves once it has scraped each pod twice, which a rate needs. */
export async function startPrometheus(t: TestContext, pods: readonly Pod[]): Promise<Query> {
  const port = await servePods(t, pods);
  const address = await run(t, {
    global: { scrape_interval: `${interval}ms` },
    scrape_configs: pods.map((pod, index) => jobOf(pod, index, port)),
  });
  const query = async (expression: string, time: string): ReturnType<Query> => {
    const body = new URLSearchParams({ query: expression, time });
    const signal = AbortSignal.timeout(patience);
    const response = await fetch(`http://${address}/api/v1/query`, { method: "POST", body, signal });
    if (!response.ok) throw new Error(`${expression}: ${await response.text()}`);
    const { data } = (await response.json()) as { data: { result: readonly { metric: Labels }[] } };
    return data.result.map(({ metric }) => metric);
  };
  // Queries look at one moment when all pods were up: on a busy machine, a later scrape may time out. That moment
  // is older than the timeout of a scrape, so no scrape that began before it is still running.
  const time = await eventually("Prometheus has scraped every pod twice", 4 * patience, async () => {
    const past = new Date(Date.now() - 2 * interval).toISOString();
    return (await query("up == 1 and sum_over_time(up[5m]) >= 2", past)).length === pods.length && past;
  });
  return async (expression) => query(expression, time);
}
