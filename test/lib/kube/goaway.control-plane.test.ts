import assert from "node:assert/strict";
import { it } from "node:test";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";

const control = await useControlPlane(import.meta.url, { serverFlags: ["--goaway-chance=0.02"] });

it(
  "no read or write fails on a server that sheds its connections with GOAWAY",
  { skip: control.skip },
  async (t) => {
    const api = new HttpKubeApi({ clock: systemClock, connection: control.adminConnection });
    t.after(() => api.close());
    const call = { signal: t.signal, deadline: 60_000 };
    const namespace = await control.namespace("maps");
    const failures: string[] = [];
    const work = async (worker: number): Promise<void> => {
      for (let round = 0; round < 30; round += 1) {
        const map = {
          apiVersion: "v1",
          kind: "ConfigMap",
          metadata: { namespace, name: `map-${worker}-${round}` },
        };
        for (const act of [() => api.create(map, call), () => api.minorVersion(call)])
          await act().catch((error: unknown) => failures.push(String(error)));
      }
    };
    await Promise.all(Array.from({ length: 10 }, (_, worker) => work(worker)));
    assert.equal(
      failures.length,
      0,
      `${failures.length} of 600 failed: ${[...new Set(failures)].join("; ")}`,
    );
  },
);
