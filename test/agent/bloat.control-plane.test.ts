import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { callServer } from "../../testkit/api/control-plane/callServer.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { freePort } from "../../testkit/network/freePort.ts";
import { kubeconfigText } from "../../testkit/api/kubeconfigText.ts";
import { ManagedProcess } from "../../testkit/process/ManagedProcess.ts";
import { MemoryGroup, peakMemory } from "../../testkit/process/MemoryGroup.ts";
import { readLimits } from "../../testkit/programs/readLimits.ts";
import { eventually, longPatience } from "../../testkit/time/eventually.ts";
import { neverAborted } from "../../testkit/api/neverAborted.ts";
import { AgentsOnServer } from "../../testkit/programs/AgentsOnServer.ts";

const control = await useControlPlane(import.meta.url, { alone: true });

const program = fileURLToPath(new URL("../../dist/agent.js", import.meta.url));

const mebibyte = 2 ** 20;

const { memory, ...image } = await readLimits("agent");

const honest = 20;

/** Holding 500 long names would take 100 MB. That case takes 50 s, so we measure it manually. */
const longNames = Number(process.env["LONG_NAMES"] ?? "60");

/** etcd's size limit for one object, minus the object's other fields. */
const largest = 1_500_000;

describe("an agent while a tenant creates huge objects", { skip: control.skip }, () => {
  const signal = neverAborted;
  const call = { signal, deadline: 60_000 };
  let directory: string;
  let server: AgentsOnServer;
  let tenant: string;
  let group: MemoryGroup | undefined;
  let agent: ManagedProcess;
  let url: string;
  let fleet = honest;

  const node = (name: string, spec: object): KubeObject => {
    const metadata = { namespace: tenant, name };
    return { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode", metadata, spec } as KubeObject;
  };

  async function start(name: string): Promise<void> {
    const { identity, token } = await server.chart.agent(name);
    const [namespace = "", pod = "", uid = ""] = identity.split("/");
    const kubeconfig = join(directory, `${name}.kubeconfig`);
    await writeFile(kubeconfig, kubeconfigText({ url: control.url, ca: control.ca, token }));
    group = await MemoryGroup.open(`bloat-${name}`, memory);
    const port = await freePort();
    url = `http://127.0.0.1:${port}`;
    agent = new ManagedProcess({
      name,
      program,
      environment: {
        KUBECONFIG: kubeconfig,
        POD_NAMESPACE: namespace,
        POD_NAME: pod,
        POD_UID: uid,
        POD_IP: "127.0.0.1",
        CORE_URL: "http://127.0.0.1:1",
        PEERS_NAMESPACE: server.chart.peers,
        PEERS_DIR: join(directory, "peers"),
        DISCOVERY_SOURCE: "stellarnodes",
        HEALTH_ADDRESS: new URL(url).host,
      },
      logFile: join(directory, `${name}.log`),
      circumstances: { ...image, ...(group && { cgroup: group.members }) },
    });
  }

  /** The number of the honest network's validators in the agent's view. */
  async function countViewed(): Promise<number> {
    try {
      const response = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(longPatience) });
      const found = /^stellar_peer_agent_picture_peers\{network="testnet"[^}]*\} (\d+)$/m.exec(
        await response.text(),
      );
      return Number(found?.[1] ?? 0);
    } catch {
      return -1;
    }
  }

  /** Adds a validator and checks that the agent sees it without exceeding its memory limit. */
  async function sees(what: string): Promise<void> {
    fleet += 1;
    await server.fleet.create(fleet, fleet - 1);
    await eventually(`${what}: it sees ${fleet} validators`, longPatience, async () => {
      assert.ok(agent.alive, `${what}: it was ended\n${JSON.stringify(agent.lines.slice(-3))}`);
      return (await countViewed()) === fleet;
    });
    const peak = await peakMemory(agent, group);
    console.log(`${what}: at most ${(peak / mebibyte).toFixed(0)} of ${memory / mebibyte} MiB`);
    assert.equal((await fetch(`${url}/healthz`)).status, 200);
  }

  before(async () => {
    if (control.skip) return;
    directory = await mkdtemp(join(tmpdir(), "bloat-"));
    server = await AgentsOnServer.install(control);
    tenant = await server.chart.enableNamespace("tenant");
    await server.fleet.create(honest);
    await start("first");
    await sees("at rest");
  });
  after(async () => {
    if (control.skip) return;
    await agent.stop();
    await group?.close();
    await server.close();
    await rm(directory, { recursive: true, force: true });
  });

  it("keeps its view as they pile up, and after a restart", async (context) => {
    await context.test("sees the other validators despite dozens of StellarNodes of 1.5 MB", async () => {
      const note = "x".repeat(largest);
      for (let number = 0; number < 60; number += 1)
        await server.admin.create(
          node(`fat-${number}`, { nodeType: "Validator", network: "testnet", note }),
          call,
        );
      await sees("sixty nodes of 1.5 MB, by watches");
    });

    await context.test(
      "sees the other validators despite StellarNodes with network names of 200 KB",
      async () => {
        const names = Array.from({ length: longNames }, (_, number) => `long-${number}`);
        const network = "n".repeat(200_000);
        for (let from = 0; from < names.length; from += 20)
          await Promise.all(
            names
              .slice(from, from + 20)
              .map((name) => server.admin.create(node(name, { nodeType: "Validator", network }), call)),
          );
        await sees(`${longNames} nodes with names of 200 KB`);
        assert.ok(agent.logged("object.dropped").length >= longNames);
        for (let from = 0; from < names.length; from += 20)
          await Promise.all(
            names
              .slice(from, from + 20)
              .map((name) => server.admin.delete({ ...node(name, {}), namespace: tenant, name }, call)),
          );
      },
    );

    await context.test("sees the other validators despite a node with far too many values", async () => {
      const values = Array.from({ length: 400_000 }, () => ({}));
      // Bypass our own client, which would reject this response.
      const { status } = await callServer({
        ...control,
        method: "POST",
        path: `/apis/stellar.org/v1alpha1/namespaces/${tenant}/stellarnodes`,
        body: node("full", { nodeType: "Validator", network: "testnet", values }),
      });
      assert.equal(status, 201);
      await sees("a node of 400,000 values");
      for (let generation = 0; generation < 3; generation += 1) {
        const body = JSON.stringify({ spec: { generation } });
        await control.kubectl(["patch", "stellarnode", "full", "-n", tenant, "--type=merge", "-p", body]);
      }
      await sees("and that changes again and again");
      const logged = agent.logged("object.dropped").filter(({ msg }) => msg.includes("/full: "));
      assert.equal(logged.length, 1);
      assert.deepEqual(agent.logged("discovery.failed"), []);
    });

    await context.test("sees the other validators despite an EndpointSlice of nine megabytes", async () => {
      const metadata = { namespace: tenant, name: "wide", labels: { "kubernetes.io/service-name": "wide" } };
      const targetRef = { kind: "Pod", name: "wide-0", uid: "<".repeat(largest) };
      const slice = {
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata,
        addressType: "IPv4",
        ports: [{ name: "peer", port: 11625, protocol: "TCP" }],
        endpoints: [{ addresses: ["10.9.9.9"], targetRef }],
      };
      await server.admin.create(slice, call);
      await sees("a slice of nine megabytes");
    });

    await context.test("starts and sees all validators among all these objects", async () => {
      await agent.stop();
      await group?.close();
      await start("second");
      await sees("restarted");
      assert.deepEqual(agent.logged("discovery.failed"), []);
    });
  });
});
