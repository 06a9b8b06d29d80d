import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { parseAllDocuments } from "yaml";
import type { PodHistory } from "../../../cli/page/Fleet.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import { MemoryPlane } from "../../../testkit/cluster/planes.ts";
import { LocalCluster } from "../../../testkit/cluster/LocalCluster.ts";
import { FakeCores } from "../../../testkit/core/LocalCore.ts";

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

const cli = path("../../../dist/cli.js");

describe("the command line in the demo's cluster", () => {
  let directory: string;
  let plane: MemoryPlane;
  let cluster: LocalCluster;
  /** What `status` printed when all was well for the first time. */
  let firstWell: string;

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), "demo-commands-"));
    plane = await MemoryPlane.open({ directory, name: "demo" });
    cluster = await LocalCluster.open({
      plane,
      cores: new FakeCores(),
      namespace: "stellar",
      dist: path("../../../dist"),
      directory,
    });
    await cluster.labelNamespace();
    for (const example of ["validators.yaml", "fourth-validator.yaml"])
      for (const document of parseAllDocuments(await readFile(path(`../../../examples/${example}`), "utf8")))
        await cluster.api.create(document.toJS() as KubeObject, cluster);
    firstWell = await statusShows(allWell);
  });

  after(async () => {
    await cluster?.close();
    await plane?.close();
    await rm(directory, { recursive: true, force: true });
  });

  /** Resolves with all output, followed by a line with the exit code. */
  function run(command: string): Promise<string> {
    const options = { cwd: directory, env: { KUBECONFIG: plane.kubeconfig }, timeout: 2 * longPatience };
    return new Promise((resolve) => {
      execFile(process.execPath, [cli, ...command.split(" ")], options, (error, stdout, stderr) =>
        resolve(`${stdout}${stderr}exit ${error?.code ?? error?.signal ?? 0}`),
      );
    });
  }

  function statusShows(pattern: RegExp): Promise<string> {
    return eventually(`status shows ${pattern}`, longPatience, async () => {
      const output = await run("status -o wide");
      assert.match(output, pattern);
      return output;
    });
  }

  /** As `kubectl patch` does: only through the API. */
  async function suspend(name: string, suspended: boolean): Promise<void> {
    const node = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode", namespace: "stellar", name };
    await cluster.api.patch(node, { type: "merge", body: { spec: { suspended } } }, cluster);
  }

  const allWell = /(healthy +4 of 4 agree, can lose 1 +3 of 3[^]*){4}exit 0$/;

  it("status can read everything", () => {
    assert.match(
      firstWell,
      /^no problems found\nnote drain-unsafe.*\n( {2}.*\n)+note validators-concentrated.*\n( {2}.*\n)+\nwebhook +stellar-system\/stellar-peer-discovery, [\d.]+, 1 of 1 available/,
    );
    assert.doesNotMatch(firstWell, /unknown|\?/);
  });

  const printed = {
    check:
      /^ok {2}1 webhook, 4 listed validators, 4 agents\n {2}note drain-unsafe[^]*node drain: unsafe.*\nexit 0$/,
    "check --pre -n stellar":
      /^(ok .*\n){2}wrong {2}other releases.*\n.*installed-already[^]*\n(ok .*\n){3}exit 1$/,
    version: /^client +(\S+)\nwebhook +\1 .*\nagents +\1 \(4 pods\)\nexit 0$/,
    "logs stellar/alpha-0": /agent\.started[^]*core\.healthy[^]*exit 0$/,
    "logs stellar/alpha-0 --tail 1": /^[^\n]+\nexit 0$/,
    "logs stellar/nobody-0": /not found[^]*exit 1$/,
    "explain stellar/beta-0": /^Pod stellar\/beta-0: injected by version .*\nexit 0$/,
    "explain stellarnode/beta -n stellar": /^Pod stellar\/beta-0: injected by version .*\nexit 0$/,
    [`explain -f ${path("../../../examples/trial-fourth-validator.yaml")}`]: /would be injected[^]*exit 0$/,
    [`inject --from-cluster --image agent:1 -f ${path("../../../examples/trial-fourth-validator.yaml")}`]:
      /name: peer-agent[^]*exit 0$/,
    "link --for other --name demo": /kind: Secret[^]*exit 0$/,
    "rollout --restart=all --dry-run": /(-0 +restart [^]*){4}nothing was changed\.\nexit 0$/,
  };
  for (const [command, pattern] of Object.entries(printed))
    it(`${command.replace(/-f .*/, "-f FILE")} tells the truth`, async () =>
      assert.match(await run(command), pattern));

  it("bug-report has the logs of the webhook and the agents", async () => {
    assert.match(await run("bug-report --file report.tar.gz"), /exit 0$/);
    const archive = gunzipSync(await readFile(join(directory, "report.tar.gz"))).toString();
    for (const event of ["webhook.started", "agent.started"]) assert.ok(archive.includes(event), event);
  });

  it("logs --follow and the dashboard's log panel show an agent's log until Ctrl-C", async () => {
    const start = (...args: readonly string[]) =>
      spawn(process.execPath, [cli, ...args], {
        env: { KUBECONFIG: plane.kubeconfig },
        stdio: ["ignore", "pipe", "inherit"],
      });
    const [logs, dashboard] = [
      start("logs", "-f", "stellar/beta-0"),
      start("dashboard", "--no-open"),
    ] as const;
    const exits = [once(logs, "exit"), once(dashboard, "exit")];
    try {
      const [line, said] = await Promise.all([once(logs.stdout, "data"), once(dashboard.stdout, "data")]);
      assert.match(String(line), /^\d{4}-/);
      const [, url] = /^The dashboard of context demo is at (\S+)/.exec(String(said)) ?? [];
      const { gaps, lines } = (await (await fetch(`${url}story?pod=stellar/beta-0`)).json()) as PodHistory;
      assert.deepEqual(gaps, []);
      assert.ok(lines.some(({ name }) => name === "core.healthy"));
    } finally {
      for (const child of [logs, dashboard]) child.kill("SIGINT");
    }
    for (const exit of exits) assert.deepEqual(await exit, [0, null]);
  });

  it("rollout asks the Cores, restarts a validator, and waits until it is back", async () => {
    const { uid } = cluster.agent("alpha-0").pod.metadata;
    const output = await run(
      "rollout --restart=all --yes --timeout=100s -l app.kubernetes.io/instance=alpha",
    );
    assert.match(output, /Done: 0 upgraded in place, 1 restarted\.\nexit 0$/);
    assert.notEqual(cluster.agent("alpha-0").pod.metadata.uid, uid);
    await statusShows(allWell);
  });

  it("status shows the quorum at risk with one suspended, lost with two, and whole again afterwards", async () => {
    await suspend("gamma", true);
    await statusShows(/quorum-at-risk[^]*(healthy +3 of 4 agree, can lose none +2 of 2[^]*){3}exit 1$/);
    await suspend("delta", true);
    await statusShows(/network-stopped[^]*((not closing ledgers|not synced) +- +1 of 1[^]*){2}exit 1$/);
    await Promise.all([suspend("gamma", false), suspend("delta", false)]);
    await statusShows(allWell);
  });
});
