import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "node:test";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import { loadKubeConnection } from "../../../lib/kube/loadKubeConnection.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { FaultyProxy } from "../../../testkit/network/FaultyProxy.ts";
import { neverAborted } from "../../../testkit/api/neverAborted.ts";

const control = await useControlPlane(import.meta.url);
const system = { apiVersion: "v1", kind: "Namespace", name: "kube-system" };

describe("a pod's account", { skip: control.skip }, () => {
  // It only leaps. If its timers ran, a ping would time out before the real server has answered.
  const clock = new VirtualClock();
  const signal = neverAborted;
  let proxy: FaultyProxy;
  let directory: string;
  let api: HttpKubeApi;

  const mount = async (file: "token" | "ca.crt", text: string): Promise<void> =>
    writeFile(join(directory, file), text);
  /** Makes one call and returns its status, 200 on success. */
  const call = async (): Promise<number> => {
    try {
      await api.get(system, { signal });
      return 200;
    } catch (error) {
      assert.ok(error instanceof ApiError, String(error));
      return error.status;
    }
  };
  /** A valid token for another account, which has no permissions. */
  const otherToken = async (): Promise<string> =>
    (await control.kubectl(["create", "token", "default", "-n", await control.namespace("other")])).trim();

  beforeEach(async () => {
    proxy = await FaultyProxy.open(control);
    directory = await mkdtemp(join(tmpdir(), "account-"));
    await mount("token", control.token);
    await mount("ca.crt", proxy.ca);
    const settings = {
      serviceHost: "127.0.0.1",
      servicePort: String(proxy.port),
      accountDirectory: directory,
    };
    api = new HttpKubeApi({ connection: loadKubeConnection({ ...settings, clock }), clock });
  });

  afterEach(async () => {
    api.close();
    await proxy.close();
    await rm(directory, { recursive: true });
  });

  it("reads its new token for the next call after a refusal", async () => {
    await mount("token", "expired");
    assert.equal(await call(), 401);
    assert.equal(await call(), 401);
    await mount("token", control.token);
    assert.equal(await call(), 200);
    assert.equal(proxy.handshakes, 1);
  });

  it("uses a rotated token within a minute, over the same connection", async () => {
    assert.equal(await call(), 200);
    const rotated = await otherToken();
    await mount("token", rotated);
    clock.leap(59_000);
    assert.equal(await call(), 403);
    assert.equal(proxy.requests.at(-1)?.authorization, `Bearer ${rotated}`);
    assert.equal(proxy.handshakes, 1);
  });

  it("trusts a changed authority within a minute, and not before", async () => {
    assert.equal(await call(), 200);
    await proxy.renewAuthority();
    proxy.cut();
    assert.equal(await call(), 0);
    assert.equal(await call(), 0);
    await mount("ca.crt", proxy.ca);
    clock.leap(59_000);
    assert.equal(await call(), 200);
  });

  it("stays connected through the change if the bundle has both authorities", async () => {
    const old = proxy.ca;
    await proxy.renewAuthority();
    await mount("ca.crt", `${old}\n${proxy.ca}`);
    clock.leap(59_000);
    assert.equal(await call(), 200);
  });
});
