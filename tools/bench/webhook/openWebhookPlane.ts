import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { startControlPlane } from "../../../testkit/api/control-plane/startControlPlane.ts";
import { type Plane, RealPlane } from "../../../testkit/cluster/planes.ts";

/** The CRD for the state of pepr's admission controller, which waits for it before serving requests. */
const peprStore = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "peprstores.pepr.dev" },
  spec: {
    group: "pepr.dev",
    scope: "Namespaced",
    names: { kind: "PeprStore", plural: "peprstores", singular: "peprstore" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
};

/** A kube-apiserver with the chart in `namespace`, and with what pepr needs. */
export async function openWebhookPlane(binaries: string, namespace: string): Promise<Plane> {
  const { running, close } = await startControlPlane(binaries);
  const plane = new RealPlane(running, { close });
  try {
    await plane.installChart(namespace);
    const call = { signal: AbortSignal.timeout(10_000) };
    await plane.api.create<KubeObject>(peprStore, call);
    await plane.api.create<KubeObject>(
      { apiVersion: "v1", kind: "Namespace", metadata: { name: "pepr-system" } },
      call,
    );
  } catch (error) {
    await plane.close();
    throw error;
  }
  return plane;
}
