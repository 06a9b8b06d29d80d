import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { runCommandLine } from "../../cli/runCommandLine.ts";
import { annotations, labels } from "../../lib/contract/names.ts";
import { HttpKubeApi } from "../../lib/kube/http/HttpKubeApi.ts";
import type { ObjectReference, Patch } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import type { PodContainer } from "../../lib/inject/Pod.ts";
import { allowedAccess } from "../charts/allowedAccess.ts";
import { RecordedTerminal } from "../../testkit/programs/RecordedTerminal.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience, patience } from "../../testkit/time/eventually.ts";
import { patientCall } from "../../testkit/api/neverAborted.ts";
import { RealPlane } from "../../testkit/cluster/planes.ts";
import { WebhookReplica } from "../../testkit/programs/WebhookReplica.ts";

interface Pod extends KubeObject {
  readonly spec: {
    readonly containers: readonly (PodContainer & {
      readonly env?: readonly { readonly name: string; readonly value?: string }[];
    })[];
  };
}

interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

/** A LimitRange that requires each container to request at least 200m of CPU. */
function minimumOf(namespace: string) {
  const limits = [{ type: "Container", min: { cpu: "200m" } }];
  return { apiVersion: "v1", kind: "LimitRange", metadata: { namespace, name: "range" }, spec: { limits } };
}

// Other tests' policies would keep the server watching ConfigMaps after this chart's policies are deleted.
const control = await useControlPlane(import.meta.url, { alone: "fresh", since: 36 });

const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Minimum number of pods to create during each change. `npm run test:long -- policy` uses 5,000. */
const atLeast = Number(process.env["PODS"] ?? 300);

const clients = 4;

/** A client's delay between pods, in milliseconds: short enough to detect gaps, long enough not to starve others. */
const pause = 40;

describe("the API server injects, the webhook's program provisions", { skip: control.skip }, () => {
  const fullname = control.prefix;
  const enabled = { [labels.injection]: "enabled", "test-run": fullname };
  const call = patientCall;
  let directory: string;
  let plane: RealPlane;
  let system: string;
  let namespace: string;
  let replica: WebhookReplica;
  let created = 0;

  const parameter = (): ObjectReference => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    namespace: system,
    name: `${fullname}-injection`,
  });

  async function helm(command: "install" | "upgrade", ...values: readonly string[]): Promise<void> {
    const all = [
      `fullnameOverride=${fullname}`,
      `namespaceSelector.test-run=${fullname}`,
      "global.imageRegistry=registry.example",
      ...values,
    ];
    const set = all.flatMap((value) => ["--set", value]);
    await control.helm([
      command,
      fullname,
      folder("../../charts/stellar-peer-discovery"),
      "-n",
      system,
      ...set,
    ]);
  }

  async function stealToken(): Promise<string> {
    const account = { namespace: system, name: fullname };
    return (await plane.api.createToken(account, { expirationSeconds: 3600 }, call)).token;
  }

  /** Returns a stolen token's permissions, among those that docs/policy-mode.md compares for webhook and policy. */
  async function stolenRights(): Promise<readonly string[]> {
    const group = "admissionregistration.k8s.io";
    const secret = { group: "", resource: "secrets", namespace: system, name: `${fullname}-ca` };
    const accesses = [
      { verb: "patch", group, resource: "mutatingwebhookconfigurations", name: fullname },
      { verb: "get", ...secret },
      { verb: "update", ...secret },
    ];
    const allowed = await allowedAccess(control, await stealToken(), accesses);
    return allowed.map(({ verb, resource }) => `${verb} ${resource}`);
  }

  /** Creates a pod as a server-side dry run. */
  async function createPod(): Promise<Pod> {
    const metadata = { namespace, name: `v${(created += 1)}`, labels: { [labels.nodeType]: "Validator" } };
    const resources = { requests: { cpu: "1", memory: "1Gi" }, limits: { memory: "2Gi" } };
    const spec = { containers: [{ name: "core", image: "registry.example/core:1", resources }] };
    const pod: Pod = { apiVersion: "v1", kind: "Pod", metadata, spec };
    return plane.api.create<Pod>(pod, { ...call, dryRun: true });
  }

  const agentsOf = ({ spec }: Pod): Pod["spec"]["containers"] =>
    spec.containers.filter(({ name }) => name === "peer-agent");

  const levelOf = (pod: Pod): string | null | undefined =>
    agentsOf(pod)[0]?.env?.find(({ name }) => name === "LOG_LEVEL")?.value;

  /**
   * Creates pods until `work` is done and there are enough. Each must have one agent with one of these log levels.
   */
  async function throughout(
    what: string,
    levels: readonly string[],
    work: () => Promise<void>,
  ): Promise<void> {
    const [first, done, wrong] = [created, new AbortController(), [] as string[]];
    const client = async (): Promise<void> => {
      while (!done.signal.aborted || created - first < atLeast) {
        const pod = await createPod();
        if (agentsOf(pod).length !== 1 || !levels.includes(levelOf(pod) ?? ""))
          wrong.push(`${agentsOf(pod).length} agents, log level ${levelOf(pod)}`);
        await systemClock.sleep(pause, call.signal);
      }
    };
    const working = work().finally(() => done.abort());
    await Promise.all([working, ...Array.from({ length: clients }, client)]);
    console.log(`${what}: ${wrong.length} of ${created - first} pods without an agent, or with another`);
    assert.deepEqual(wrong, []);
  }

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), "policy-"));
    system = await control.namespace("system");
    namespace = await control.namespace("validators", enabled);
    plane = new RealPlane(control);
    await helm("install", "injection=policy");
    const program = folder("../../dist/webhook.js");
    replica = await WebhookReplica.start({
      plane,
      namespace: system,
      program,
      directory,
      fullname,
      called: false,
    });
    await eventually("the replica is ready", longPatience, () => replica.ready());
    await eventually("pods get an agent", patience, async () => agentsOf(await createPod()).length === 1);
  });
  after(async () => {
    await replica.process.stop();
    await control.helm(["uninstall", fullname, "-n", system]);
    await plane.close();
    await rm(directory, { recursive: true });
  });

  it("an upgrade, and a change of the parameter by the provisioner, leave no pod bare or wrong", async () => {
    const other = await control.namespace("other", enabled);
    await throughout("upgrade and change", ["info", "debug"], async () => {
      await helm("upgrade", "injection=policy", "agent.logLevel=debug");
      await eventually(
        "agents are as wanted now",
        patience,
        async () => levelOf(await createPod()) === "debug",
      );
      await plane.api.create(minimumOf(other), call);
      await eventually("the parameter has the other namespace's limits", patience, async () => {
        const { data = {} } = await plane.api.get<ConfigMap>(parameter(), call);
        return `${other}.Burstable` in data;
      });
    });
  });

  it("the provisioner passes a LimitRange to the policy, and an upgrade leaves it there", async () => {
    const range = minimumOf(namespace);
    await plane.api.create(range, call);
    const request = async (): Promise<unknown> =>
      agentsOf(await createPod())[0]?.resources?.requests?.["cpu"];
    await eventually("the agent requests the minimum", patience, async () => {
      // Until then the pod is refused, as with a webhook that has not seen the LimitRange yet.
      return (await request().catch(() => undefined)) === "200m";
    });
    await helm("upgrade", "injection=policy", "agent.logLevel=warn");
    await eventually("the upgrade takes effect", patience, async () => levelOf(await createPod()) === "warn");
    assert.equal(await request(), "200m");
    const name = "left-out";
    const given = { [annotations.agentCpuRequest]: "300m" };
    const metadata = { namespace, name, labels: { [labels.nodeType]: "Validator" }, annotations: given };
    const spec = { containers: [{ name: "core", image: "registry.example/core:1" }] };
    const pod = await plane.api.create<Pod>({ apiVersion: "v1", kind: "Pod", metadata, spec }, call);
    assert.equal(agentsOf(pod).length, 0, "the policy can't check annotations against a LimitRange");
    const terminal = new RecordedTerminal();
    const where = ["--kubeconfig", control.kubeconfig, "-n", namespace, "-o", "json"];
    await runCommandLine(["explain", name, ...where], terminal);
    assert.equal((JSON.parse(terminal.output) as { readonly reason?: string }).reason, "limit-range");
    await plane.api.delete({ ...range, namespace, name: "range" }, call);
    await eventually("the agent requests what it did", patience, async () => (await request()) === "10m");
  });

  it("works as before after a change to the webhook and back", async (context) => {
    await context.test(
      "a change to the webhook and back, with both in between, leaves no pod bare or injected twice",
      async () => {
        const program = folder("../../dist/webhook.js");
        const own = { plane, namespace: system, program, directory, fullname, pod: `${fullname}-1` };
        const [kinds, name] = ["mutatingadmissionpolicybinding,mutatingadmissionpolicy", fullname];
        await throughout("change and back", ["warn", "info"], async () => {
          await helm("upgrade", "injection=both");
          const webhook = await WebhookReplica.start(own);
          await eventually("the webhook is ready", longPatience, () => webhook.ready());
          const ofWebhook = ["patch mutatingwebhookconfigurations", "get secrets", "update secrets"];
          assert.deepEqual(await stolenRights(), ofWebhook);
          const seen = async (what: RegExp): Promise<number> => {
            const text = await (await fetch(`${webhook.probeUrl}/metrics`)).text();
            return Number(
              text
                .split("\n")
                .find((line) => what.test(line))
                ?.split(" ")
                .at(-1) ?? 0,
            );
          };
          const byPolicy = /^stellar_peer_webhook_reviews_total.*reason="already-injected"/;
          const byWebhook = /^stellar_peer_webhook_reviews_total.*reason="container",dry_run="true"/;
          await eventually("both are asked", patience, async () => (await seen(byPolicy)) > 0);
          // An upgrade to `injection: webhook` would delete these. It would also route webhook calls through the Service
          // again, which has no address here.
          const policies = await control.kubectl(["get", kinds, name, "-o", "json"]);
          await control.kubectl(["delete", kinds, name]);
          await eventually("the webhook injects", patience, async () => (await seen(byWebhook)) > 5);
          await control.kubectl(
            ["create", "-f", "-"],
            policies.replaceAll(/"(uid|resourceVersion)": "[^"]*",?/g, ""),
          );
          const before = await seen(byPolicy);
          await eventually("the policy injects", patience, async () => (await seen(byPolicy)) > before + 5);
          await helm("upgrade", "injection=policy");
          await webhook.process.stop();
        });
      },
    );

    await context.test(
      "a stolen token can't change webhooks, read the CA's Secret or choose the agent's image",
      async () => {
        assert.deepEqual(await stolenRights(), []);
        const connection = control.connection(await stealToken());
        const thief = new HttpKubeApi({ clock: systemClock, connection });
        const body = (data: object): Patch => ({ type: "merge", body: { data } });
        try {
          await thief.patch(parameter(), body({ "some-namespace.room": "limits.cpu=1" }), call);
          await assert.rejects(
            thief.patch(parameter(), body({ AGENT_IMAGE: "registry.example/evil" }), call),
            /may change no setting/,
          );
          const owner = { apiVersion: "v1", kind: "ConfigMap", name: "gone", uid: "gone" };
          await assert.rejects(
            thief.patch(
              parameter(),
              { type: "merge", body: { metadata: { ownerReferences: [owner] } } },
              call,
            ),
            /may not change ownerReferences/,
          );
        } finally {
          thief.close();
        }
      },
    );

    await context.test(
      "a missing parameter is reported and measured until an upgrade restores it",
      async () => {
        const missing = async (): Promise<boolean> => {
          const text = await (await fetch(`${replica.probeUrl}/metrics`)).text();
          return /^stellar_peer_webhook_policy_parameter_missing\{[^}]*\} 1$/m.test(text);
        };
        assert.equal(await missing(), false);
        await plane.api.delete(parameter(), call);
        await eventually("it is measured", patience, missing);
        // This must hold even though an earlier step deleted the policies for a while.
        await eventually("pods get none", patience, async () => agentsOf(await createPod()).length === 0);
        await helm("upgrade", "injection=policy");
        await eventually("it is there again", patience, async () => !(await missing()));
        await eventually("pods get an agent", patience, async () => agentsOf(await createPod()).length === 1);
      },
    );
  });
});
