import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeConnection } from "../../../../lib/kube/KubeConnection.ts";
import { systemClock as clock } from "../../../../lib/runtime/Clock.ts";
import { explainFailure } from "../../../../webhook/provision/links/explainFailure.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import { MemoryApiServer } from "../../../../testkit/api/memory/MemoryApiServer.ts";

describe("a linked cluster's API server", () => {
  let server: MemoryApiServer;

  before(async () => {
    server = await MemoryApiServer.start({ api: new MemoryApi({ clock }) });
  });
  after(() => server.close());

  async function problemWith(
    tls: Awaited<ReturnType<KubeConnection["credentials"]>>["tls"],
    url = server.url,
  ) {
    const headers = { authorization: "Bearer wrong" };
    const credentials = async () => ({ tls, headers });
    const connection = { server: new URL(url), credentials, invalidate: () => undefined };
    const api = new HttpKubeApi({ connection, clock });
    const list = { apiVersion: "v1", kind: "ConfigMap", namespace: "a", name: "b" };
    const failure: unknown = await api
      .get(list, { signal: AbortSignal.timeout(10_000) })
      .catch((error) => error);
    api.close();
    assert.ok(failure instanceof ApiError);
    return explainFailure(failure, false).problem;
  }

  it("is untrusted with a certificate of another authority or name, else refuses the token or is away", async () => {
    const { ca } = server;
    assert.equal(await problemWith({}), "untrusted");
    assert.equal(await problemWith({ ca, servername: "elsewhere" }), "untrusted");
    assert.equal(await problemWith({ ca }), "refused");
    assert.equal(await problemWith({ ca }, "https://127.0.0.1:1"), "unreachable");
  });
});
