import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import { Reflector } from "../../../../lib/kube/reflector/Reflector.ts";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience, patience } from "../../../../testkit/time/eventually.ts";
import { neverAborted } from "../../../../testkit/api/neverAborted.ts";
import { FaultyProxy } from "../../../../testkit/network/FaultyProxy.ts";
import type { Fault } from "../../../../testkit/network/FaultyProxy.ts";

const control = await useControlPlane(import.meta.url);
let scenes = 0;

/** A reflector on a dedicated namespace with one ConfigMap. It reaches the server through a proxy that can fail. */
class ProxiedReflector {
  readonly proxy: FaultyProxy;
  readonly reflector: Reflector<KubeObject>;
  /** The fewest objects that the reflector held at any change. */
  smallest = Infinity;
  readonly said: string[] = [];
  /** The Retry-After of each reported failure, in milliseconds. */
  readonly retryAfters: (number | undefined)[] = [];
  readonly #namespace: string;
  readonly #admin = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
  readonly #api: HttpKubeApi;
  readonly #stop = new AbortController();
  readonly #running: Promise<unknown>;
  #made = 0;

  private constructor(namespace: string, proxy: FaultyProxy) {
    const { ca, url } = proxy;
    const headers = { authorization: `Bearer ${control.token}` };
    const credentials = async () => ({ tls: { ca }, headers });
    const connection = { server: new URL(url), credentials, invalidate: () => undefined };
    this.#namespace = namespace;
    this.proxy = proxy;
    this.#api = new HttpKubeApi({ connection, clock: systemClock });
    this.reflector = new Reflector({
      api: this.#api,
      clock: systemClock,
      random: { next: () => 0 },
      collection: { apiVersion: "v1", kind: "ConfigMap", namespace },
      maxAge: 5_000,
      onChange: () => (this.smallest = Math.min(this.smallest, this.reflector.items().size)),
      onFailure: (error) => {
        this.said.push(`failed ${error.status} ${error.reason}`);
        this.retryAfters.push(error.retryAfter);
      },
      onRecovery: () => this.said.push("recovered"),
    });
    this.#running = this.reflector.run(this.#stop.signal).catch(() => undefined);
  }

  static async open(test: TestContext): Promise<ProxiedReflector> {
    const namespace = await control.namespace(`reflected-${(scenes += 1)}`);
    const scene = new ProxiedReflector(namespace, await FaultyProxy.open(control));
    test.after(async () => scene.#close());
    await scene.shows(await scene.add());
    scene.smallest = Infinity;
    return scene;
  }

  async add(): Promise<string> {
    const name = `c${(this.#made += 1)}`;
    const metadata = { namespace: this.#namespace, name };
    const signal = neverAborted;
    await this.#admin.create<KubeObject>({ apiVersion: "v1", kind: "ConfigMap", metadata }, { signal });
    return `${this.#namespace}/${name}`;
  }

  async shows(key: string): Promise<boolean> {
    return eventually(`the reflector shows ${key}`, longPatience, () => this.reflector.items().has(key));
  }

  /** Counts watches or full lists. Requests for only the version don't count. */
  asked(what: "list" | "watch"): number {
    return this.proxy.requests.filter(({ path }) => {
      const isWatch = path.includes("watch=true");
      return what === "watch" ? isWatch : !isWatch && !/[?&]limit=1(&|$)/.test(path);
    }).length;
  }

  /** Cuts the connection and applies the fault to all later requests. */
  fail(fault: Fault): void {
    this.proxy.fault = () => fault;
    this.proxy.cut();
  }

  async #close(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    this.#api.close();
    this.#admin.close();
    await this.proxy.close();
  }
}

// Run the tests concurrently, because they mostly wait.
const options = { skip: control.skip, concurrency: true };

describe("Reflector on a real API server that is hard to reach", options, () => {
  it("renews its watch without a failure or a new list, all over one connection", async (test) => {
    const scene = await ProxiedReflector.open(test);
    await eventually("three watches ended in good order", longPatience, () => scene.asked("watch") >= 4);
    assert.equal(scene.asked("list"), 1);
    assert.equal(scene.proxy.handshakes, 1);
    assert.deepEqual(scene.said, []);
  });

  const troubles: readonly (readonly [string, Fault])[] = [
    ["429 with Retry-After", { status: 429, headers: { "retry-after": "1" }, body: "busy" }],
    ["500", { status: 500, body: "broken" }],
    ["503 from a proxy in between", { status: 503, body: "<html>no upstream</html>" }],
    ["401 while the token rotates", { status: 401, body: "" }],
    ["connections that break", "reset"],
  ];
  for (const [name, fault] of troubles)
    it(`keeps its content during ${name}, reports it once, and catches up without a new list`, async (test) => {
      const scene = await ProxiedReflector.open(test);
      const { reflector, proxy, said } = scene;
      const before = reflector.items().size;
      const requests = proxy.requests.length;
      scene.fail(fault);
      const missed = await scene.add();
      await eventually("it was refused twice", patience, () => proxy.requests.length >= requests + 2);
      assert.equal(reflector.items().size, before);
      proxy.fault = () => undefined;
      await scene.shows(missed);
      assert.equal(scene.smallest, before + 1);
      assert.equal(scene.asked("list"), 1);
      await eventually("it has caught up", longPatience, () => said.at(-1) === "recovered");
      assert.equal(said.length, 2);
    });

  it("lists again after its version expired, and loses nothing", async (test) => {
    const scene = await ProxiedReflector.open(test);
    const expired = JSON.stringify({ kind: "Status", code: 410, reason: "Expired", message: "too old" });
    let left = 2;
    scene.proxy.fault = ({ path }) =>
      path.includes("watch=true") && (left -= 1) >= 0 ? { status: 410, body: expired } : undefined;
    const before = scene.reflector.items().size;
    scene.proxy.cut();
    const missed = await scene.add();
    await scene.shows(missed);
    assert.ok(scene.asked("list") >= 2);
    assert.equal(scene.smallest, before + 1);
  });

  // reflector/Reflector.test.ts checks in virtual time that it then waits that long.
  it("learns the Retry-After of a refused watch, and catches up afterwards", async (test) => {
    const scene = await ProxiedReflector.open(test);
    const { proxy } = scene;
    // The watch ends by itself. Cutting it would be the first failure, and only that one is reported.
    proxy.fault = () => ({ status: 429, headers: { "retry-after": "4" } });
    await eventually("it was refused", longPatience, () => scene.retryAfters.length > 0);
    assert.deepEqual(scene.retryAfters, [4_000]);
    proxy.fault = () => undefined;
    await scene.shows(await scene.add());
  });

  it("replaces a watch that never sends anything, and grows old meanwhile", async (test) => {
    const scene = await ProxiedReflector.open(test);
    const { proxy, reflector, said } = scene;
    proxy.fault = () => ({ status: 200, headers: { "content-type": "application/json" }, open: true });
    await eventually("the silence is noticed", longPatience, () => said.includes("failed 0 Timeout"));
    assert.ok(reflector.age() >= 5_000, `${reflector.age()} ms old`);
    proxy.fault = () => undefined;
    await scene.shows(await scene.add());
    await eventually("it has caught up", longPatience, () => said.at(-1) === "recovered");
  });
});
