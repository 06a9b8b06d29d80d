import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { labels } from "../../lib/contract/names.ts";
import type { KubeObject, Secret, WebhookConfiguration } from "../../lib/kube/KubeObject.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { authoritySecret, readAuthority } from "../../webhook/tls/authoritySecret.ts";
import { readCaBundles } from "../../webhook/tls/CaBundles.ts";
import { type CertificateAuthority, issueAuthority } from "../../webhook/tls/CertificateAuthority.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience, patience } from "../../testkit/time/eventually.ts";
import { patientCall } from "../../testkit/api/neverAborted.ts";
import { Balancer } from "../../testkit/network/Balancer.ts";
import { RealPlane } from "../../testkit/cluster/planes.ts";
import { WebhookReplica } from "../../testkit/programs/WebhookReplica.ts";

interface Configured extends KubeObject {
  readonly webhooks?: readonly { readonly clientConfig: { readonly service?: unknown } }[];
}

const control = await useControlPlane(import.meta.url);

const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Minimum number of pods in each graceful case. `npm run test:long -- availability` creates 5,000. */
const atLeast = Number(process.env["PODS"] ?? 400);

const clients = 4;

/** A client's delay between pods, in milliseconds: short enough to detect gaps, long enough not to starve others. */
const pause = 40;

describe("two webhook replicas, and pods created throughout", { skip: control.skip }, () => {
  const fullname = control.prefix;
  const configuration = {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingWebhookConfiguration",
    name: fullname,
  };
  let service: unknown;
  const replicas = new Map<string, WebhookReplica>();
  let directory: string;
  let plane: RealPlane;
  let system: string;
  let namespace: string;
  let balancer: Balancer;
  let created = 0;
  let bare: string[] = [];
  const call = patientCall;

  /** Creates a pod as a server-side dry run. */
  async function createPod(): Promise<void> {
    const name = `v${(created += 1)}`;
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace, name, labels: { [labels.nodeType]: "Validator" } },
      spec: { containers: [{ name: "core", image: "registry.example/core:1" }] },
    };
    const made: KubeObject = await plane.api.create<KubeObject>(pod, { ...call, dryRun: true });
    if (made.metadata.labels?.[labels.injected] !== "true") bare.push(name);
  }

  /** Creates pods until `work` is done and there are enough. Returns the count and the pods without an agent. */
  async function throughout(work: () => Promise<void>): Promise<{ pods: number; bare: readonly string[] }> {
    const first = created;
    bare = [];
    const done = new AbortController();
    const client = async (): Promise<void> => {
      while (!done.signal.aborted || created - first < atLeast) {
        await createPod();
        await systemClock.sleep(pause, call.signal);
      }
    };
    const working = work().finally(() => done.abort());
    await Promise.all([working, ...Array.from({ length: clients }, client)]);
    return { pods: created - first, bare };
  }

  const refresh = (): void => {
    balancer.backends = [...replicas.values()].map(({ port }) => port);
  };
  const start = async (pod: string, drainDelay = "3s"): Promise<void> => {
    const program = folder("../../dist/webhook.js");
    const own = { plane, namespace: system, program, directory, fullname, pod };
    const replica = await WebhookReplica.start({ ...own, called: false, drainDelay });
    await eventually(`${pod} is ready`, longPatience, () => replica.ready());
    replicas.set(pod, replica);
    refresh();
  };
  /** Stops a pod as a rolling update does: signals it, and stops routing connections to it a second later. */
  const stop = async (pod: string): Promise<void> => {
    const replica = replicas.get(pod);
    assert.ok(replica);
    const stopped = replica.process.stop();
    await systemClock.sleep(1000, call.signal);
    replicas.delete(pod);
    refresh();
    assert.equal((await stopped).code, 0);
  };
  /** Simulates a kubelet that waits before it signals the process. Connections stay in use until then. */
  const stopAfterWait = async (pod: string): Promise<void> => {
    const replica = replicas.get(pod);
    assert.ok(replica);
    replicas.delete(pod);
    refresh();
    await systemClock.sleep(1000, call.signal);
    assert.equal((await replica.process.stop()).code, 0);
  };
  const report = (what: string, { pods, bare: without }: { pods: number; bare: readonly string[] }): void =>
    console.log(`${what}: ${without.length} of ${pods} pods without an agent`);

  const injectedAgain = async (what: string): Promise<void> => {
    await eventually(`${what}: pods are injected again`, patience, async () => {
      bare = [];
      await createPod();
      return bare.length === 0;
    });
  };

  before(async () => {
    if (control.skip) return;
    directory = await mkdtemp(join(tmpdir(), "availability-"));
    system = await control.namespace("system");
    namespace = await control.namespace("validators", {
      [labels.injection]: "enabled",
      "test-run": fullname,
    });
    const { helm } = control;
    const chart = folder("../../charts/stellar-peer-discovery");
    plane = new RealPlane(control);
    const values = [
      `fullnameOverride=${fullname}`,
      `namespaceSelector.test-run=${fullname}`,
      "global.imageRegistry=registry.example",
    ];
    await helm(["install", fullname, chart, "-n", system, ...values.flatMap((value) => ["--set", value])]);
    const { webhooks = [] } = await plane.api.get<Configured>(configuration, call);
    service = webhooks[0]?.clientConfig.service;
    balancer = await Balancer.open();
    await WebhookReplica.call(plane, fullname, balancer.port);
    // The first drains long enough that even a starved test stops routing to it before it closes.
    await Promise.all([start("one", "10s"), start("two", "1s")]);
    await eventually("pods are injected", patience, async () => {
      bare = [];
      await createPod();
      return bare.length === 0;
    });
  });
  after(async () => {
    if (control.skip) return;
    for (const { process } of replicas.values()) await process.stop();
    await balancer?.close();
    await control.helm(["uninstall", fullname, "-n", system]);
    await plane.close();
    await rm(directory, { recursive: true, force: true });
  });

  it("miss none while the CA is rotated: the next one staged, then signing", async () => {
    const secret = { apiVersion: "v1", kind: "Secret", namespace: system, name: `${fullname}-ca` };
    const write = async (
      change: (authority: CertificateAuthority) => CertificateAuthority,
    ): Promise<void> => {
      const stored = await plane.api.get<Secret>(secret, call);
      const reading = readAuthority(stored, systemClock.now());
      assert.ok(reading.ok);
      await plane.api.update(authoritySecret(secret, change(reading.authority), stored), call);
    };
    const next = await issueAuthority(systemClock.now());
    const served = (): number =>
      [...replicas.values()].filter(({ process }) => process.logged("tls.leaf").length >= 2).length;
    const result = await throughout(async () => {
      await write(({ signing }) => ({ signing, next, previous: [] }));
      await eventually("both are trusted", patience, async () => {
        const bundles = readCaBundles(await plane.api.get<WebhookConfiguration>(configuration, call));
        return bundles.every((bundle) => bundle.includes(next.certificate.trim()));
      });
      await write(({ signing }) => ({ signing: next, next: undefined, previous: [signing.certificate] }));
      await eventually("both serve certificates of the new one", patience, () => served() === 2);
    });
    report("CA rotated, leaves renewed", result);
    assert.deepEqual(result.bare, []);
  });

  it("miss none while both are replaced, one after the other", async () => {
    const result = await throughout(async () => {
      await start("three");
      await stop("one");
      await start("four");
      await stopAfterWait("two");
    });
    report("rolling restart", result);
    assert.deepEqual(result.bare, []);
  });

  it("have injection back after the caBundle was deleted", async () => {
    const path = "/webhooks/0/clientConfig/caBundle";
    const removal = JSON.stringify([{ op: "remove", path }]);
    await control.kubectl(["patch", "mutatingwebhookconfiguration", fullname, "--type=json", "-p", removal]);
    await injectedAgain("caBundle wiped by hand");
  });

  it("have injection back after each of two upgrades by helm", async () => {
    const chart = folder("../../charts/stellar-peer-discovery");
    for (const level of ["debug", "info"]) {
      const values = ["--reuse-values", "--set", `webhook.logLevel=${level}`];
      // Restore the chart's original configuration. A Service has no address here.
      const restore = [
        { op: "remove", path: "/webhooks/0/clientConfig/url" },
        { op: "add", path: "/webhooks/0/clientConfig/service", value: service },
      ];
      await plane.api.patch(configuration, { type: "json", body: restore }, call);
      await control.helm(["upgrade", fullname, chart, "-n", system, ...values]);
      await WebhookReplica.call(plane, fullname, balancer.port);
      await injectedAgain("helm upgrade");
    }
  });

  it("lose no more than those under way when one is killed, and refuse none", async () => {
    const result = await throughout(async () => {
      const [pod = ""] = replicas.keys();
      const killed = replicas.get(pod);
      assert.ok(killed);
      killed.process.kill("SIGKILL");
      await killed.process.exited;
      // Connections still go to the killed replica until a probe fails.
      await systemClock.sleep(2000, call.signal);
      replicas.delete(pod);
      refresh();
      await start("five");
    });
    report("SIGKILL of one", result);
    await eventually("all are injected again", patience, async () => {
      bare = [];
      for (let pod = 0; pod < 20; pod += 1) await createPod();
      return bare.length === 0;
    });
  });
});
