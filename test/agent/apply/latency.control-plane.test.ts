import { afterEach, before, describe, it } from "node:test";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { freePort } from "../../../testkit/network/freePort.ts";
import { eventually, longPatience, patience } from "../../../testkit/time/eventually.ts";
import { patientCall } from "../../../testkit/api/neverAborted.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { AgentWithFakeCore } from "./AgentWithFakeCore.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

const control = await useControlPlane(import.meta.url);
/** Each round adds a validator. `npm run test:long -- confirmation` runs more rounds. */
const rounds = process.env["LATENCY"] === "strict" ? 80 : 20;
const selector = "latency.example.org/validators=here";

/** A client of an unreachable API server. */
async function unreachable(): Promise<HttpKubeApi> {
  const connection = {
    server: new URL(`https://127.0.0.1:${await freePort()}`),
    credentials: async () => ({ tls: {}, headers: {} }),
    invalidate: () => undefined,
  };
  return new HttpKubeApi({ connection, clock: systemClock });
}

/** Adds one validator at a time. Rejects unless the agent confirms Core's connection to each. */
async function connectEach(
  scene: AgentWithFakeCore,
  change: (count: number) => Promise<unknown>,
): Promise<void> {
  await change(2);
  await eventually("Core is healthy", longPatience, () => scene.verdict() === "healthy");
  await eventually("Core is connected", patience, () => scene.confirmed() !== undefined);
  for (let count = 3; count < 3 + rounds; count += 1) {
    const before = scene.confirmed();
    await change(count);
    await eventually(
      `v${count} is confirmed`,
      patience,
      () => ![before, undefined].includes(scene.confirmed()),
    );
  }
}

// `npm run bench -- connect agent` measures how long this takes.
describe("a connection of Core to a new validator", { skip: control.skip }, () => {
  let namespace: string;
  const ends: (() => unknown)[] = [];

  before(async () => {
    if (!control.skip) namespace = await control.namespace("peers");
  });
  afterEach(async () => {
    for (const end of ends.splice(0)) await end();
  });

  it("is confirmed after a slice changes", async () => {
    const admin = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    ends.push(() => admin.close());
    const call = patientCall;
    const endpointsOf = (count: number) =>
      Array.from({ length: count }, (_, index) =>
        objects.endpoint(makeValidator(index + 1).ip, { pod: `v${index + 1}-0` }),
      );
    const labels = { "latency.example.org/validators": "here", "stellar-network": "testnet" };
    const slice = objects.slice("validators", endpointsOf(1), { namespace, name: "validators", labels });
    await admin.create<KubeObject>(slice, call);
    const { apiVersion, kind } = slice;
    const reference = { apiVersion, kind, namespace, name: "validators" };
    const api = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    const scene = await AgentWithFakeCore.open({ api, namespace, selector, validators: rounds + 2 });
    ends.push(() => scene.close());
    await connectEach(scene, (count) =>
      admin.patch(reference, { type: "merge", body: { endpoints: endpointsOf(count) } }, call),
    );
  });

  it("is confirmed after the mounted file changes, without the API", async () => {
    const api = await unreachable();
    const scene = await AgentWithFakeCore.open({ api, selector, validators: rounds + 2 });
    ends.push(() => scene.close());
    await connectEach(scene, (count) => scene.mount(count));
  });
});
