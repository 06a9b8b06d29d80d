import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { labels } from "../../../lib/contract/names.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { installStellarNode } from "../../../testkit/api/control-plane/startControlPlane.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience, patience } from "../../../testkit/time/eventually.ts";
import { patientCall } from "../../../testkit/api/neverAborted.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { RunningDiscovery } from "./RunningDiscovery.ts";

// Use a dedicated server, so that deleting the CRD does not affect other tests.
const control = await useControlPlane(import.meta.url, { alone: true });
const { node, slice, endpoint } = objects;
const enabled = { [labels.injection]: "enabled" };

describe("Discovery on a real API server", { skip: control.skip }, () => {
  let namespace: string;
  let api: HttpKubeApi;
  let running: RunningDiscovery;
  const call = patientCall;

  const create = async (...made: readonly KubeObject[]): Promise<void> => {
    for (const object of made) await api.create<KubeObject>(object, call);
  };
  const removeDefinition = async (): Promise<unknown> =>
    control.kubectl(["delete", "crd", "stellarnodes.stellar.org", "--wait=true"]);
  const shows = async (...peers: readonly string[]): Promise<unknown> =>
    eventually(`it shows ${peers.join(" ")}`, patience, () => {
      assert.deepEqual(running.peers(), peers);
      return true;
    });
  const source = (): string | null => running.discovery.status().source;
  /** Starts a new Discovery that finds `a` by its StellarNode, and `b` by its slice. */
  const restartWithOneNode = async (): Promise<void> => {
    await running?.stop();
    await create(node("a", { namespace })).catch((error: unknown) => {
      if (!(error instanceof ApiError && error.status === 409)) throw error;
    });
    running = new RunningDiscovery(api, systemClock);
    await shows("a@10.0.0.1:11625", "b-0@10.0.0.2:11625");
  };

  before(async () => {
    if (control.skip) return;
    namespace = await control.namespace("found", enabled);
    api = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    const selected = { "stellar.org/node-type": "Validator", "stellar-network": "testnet" };
    for (const [index, name] of ["a", "b"].entries()) {
      const endpoints = [endpoint(`10.0.0.${index + 1}`, { pod: `${name}-0` })];
      await create(slice(name, endpoints, { namespace, labels: selected }));
    }
  });
  after(async () => {
    if (control.skip) return;
    await running.stop();
    api.close();
  });

  it("follows the CRD of StellarNodes as it comes and goes", async (context) => {
    await context.test("uses EndpointSlices if there are no StellarNodes", async () => {
      await removeDefinition();
      running = new RunningDiscovery(api, systemClock);
      await shows("a-0@10.0.0.1:11625", "b-0@10.0.0.2:11625");
      assert.equal(source(), "endpointslices");
      assert.deepEqual(running.events("warn"), []);
    });

    await context.test("uses StellarNodes after their CRD is created, and explains omissions", async () => {
      await installStellarNode(control);
      await create(node("a", { namespace }), node("b", { namespace, suspended: true }));
      await shows("a@10.0.0.1:11625");
      assert.equal(source(), "stellarnodes");
      assert.deepEqual(
        running.discovery.status().omissions.map(({ name, reason }) => [name, reason]),
        [["b", "suspended"]],
      );
      await api.patch(
        { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode", namespace, name: "b" },
        { type: "merge", body: { spec: { suspended: false } } },
        call,
      );
      await shows("a@10.0.0.1:11625", "b@10.0.0.2:11625");
    });

    await context.test("keeps every validator if the CRD is deleted and created again", async () => {
      // Discovery notices only when its watch ends, so use a shorter watch.
      await running.stop();
      running = new RunningDiscovery(api, systemClock, { pollInterval: 5_000 });
      await shows("a@10.0.0.1:11625", "b@10.0.0.2:11625");
      await removeDefinition();
      await eventually("it notices", longPatience, () => running.failing.get("StellarNode") === true);
      // The server first deletes the objects and reports that. Their pods stay, under their own names.
      await shows("a-0@10.0.0.1:11625", "b-0@10.0.0.2:11625");
      await eventually("it grows old", patience, () => running.discovery.age() > 3_000);
      assert.equal(source(), "stellarnodes");
      await installStellarNode(control);
      await create(node("a", { namespace, network: { Custom: "Harbour" } }));
      await shows("a@10.0.0.1:11625", "b-0@10.0.0.2:11625");
      assert.deepEqual(running.discovery.status().peersByNetwork, { harbour: 1, testnet: 1 });
      assert.equal(source(), "stellarnodes");
      await eventually("all is well", patience, () => running.failing.get("StellarNode") === false);
      await restartWithOneNode();
    });
  });

  it("counts a namespace exactly while its label enables it", async () => {
    await restartWithOneNode();
    const other = await control.namespace("other");
    const label = (value: string | null): Promise<unknown> =>
      api.patch(
        { apiVersion: "v1", kind: "Namespace", name: other },
        { type: "merge", body: { metadata: { labels: { [labels.injection]: value } } } },
        call,
      );
    await create(
      node("c", { namespace: other }),
      slice("c", [endpoint("10.0.0.3", { pod: "c-0" })], { namespace: other }),
    );
    const omitted = async (reason: string | undefined): Promise<unknown> =>
      eventually(`c is left out as ${reason}`, patience, () => {
        const { omissions } = running.discovery.status();
        return omissions.find(({ namespace }) => namespace === other)?.reason === reason;
      });
    await omitted("namespace-not-enabled");
    for (const refused of ["Enabled", "disabled"]) {
      await label(refused);
      await shows("a@10.0.0.1:11625", "b-0@10.0.0.2:11625");
    }
    await label("enabled");
    await shows("a@10.0.0.1:11625", "b-0@10.0.0.2:11625", "c@10.0.0.3:11625");
    await omitted(undefined);
    await label(null);
    await shows("a@10.0.0.1:11625", "b-0@10.0.0.2:11625");
    await omitted("namespace-not-enabled");
  });

  it("counts only its own namespace if it may not read namespaces", async () => {
    await restartWithOneNode();
    const away = await control.namespace("away", enabled);
    await create(
      node("d", { namespace: away }),
      slice("d", [endpoint("10.0.0.4", { pod: "d-0" })], { namespace: away }),
    );
    const role = `${control.prefix}-confined`;
    const resources = "stellarnodes.stellar.org,endpointslices.discovery.k8s.io";
    await control.kubectl([
      "create",
      "clusterrole",
      role,
      "--verb=get,list,watch",
      `--resource=${resources}`,
    ]);
    await control.kubectl([
      "create",
      "clusterrolebinding",
      role,
      `--clusterrole=${role}`,
      `--serviceaccount=${away}:default`,
    ]);
    const token = (await control.kubectl(["create", "token", "default", "-n", away])).trim();
    const confinedApi = new HttpKubeApi({ connection: control.connection(token), clock: systemClock });
    const pod = { namespace: away, name: "d-0", uid: "uid", ip: "10.0.0.4" };
    const confined = new RunningDiscovery(confinedApi, systemClock, { pod });
    try {
      await eventually("it has a view", longPatience, () => confined.peers());
      assert.deepEqual(confined.peers(), ["d@10.0.0.4:11625"]);
      assert.equal(confined.discovery.status().namespaces?.counted, "own");
      assert.equal(confined.failing.get("Namespace"), true);
      await shows("d@10.0.0.4:11625", "a@10.0.0.1:11625", "b-0@10.0.0.2:11625");
    } finally {
      await confined.stop();
      confinedApi.close();
      await control.kubectl(["delete", "clusterrolebinding", role]);
      await control.kubectl(["delete", "clusterrole", role]);
    }
  });
});
