import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "node:test";
import type { Peer } from "../../../../lib/contract/Peer.ts";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../../../lib/kube/KubeApi.ts";
import { makePeer } from "../../../../testkit/fixtures/makePeer.ts";
import { FollowingClusters, type FollowingCluster } from "../../../../testkit/programs/FollowingClusters.ts";

const external = (index: number, differing: Partial<Peer> = {}): Peer => ({
  ...makePeer(index),
  external: true,
  ...differing,
});

const away = new ApiError({ status: 0, reason: "ConnectionFailed", message: "connect ECONNREFUSED" });
const unauthorized = new ApiError({ status: 401, reason: "Unauthorized", message: "Unauthorized" });

describe("a linked cluster", () => {
  let scene: FollowingClusters;
  let east: FollowingCluster;
  let west: FollowingCluster;

  const first = "east:validators/v000@10.0.0.1:11625";
  const second = "east:validators/v001@10.0.0.2:11625";
  const pass = (seconds: number): Promise<void> => scene.clock.advance(seconds * 1_000);
  const problem = (): string | undefined => west.status()[0]?.problem;

  beforeEach(async () => {
    scene = new FollowingClusters();
    east = scene.cluster("east");
    west = scene.cluster("west");
    await east.publish([external(0)]);
    await west.publish([]);
    await west.provision(["east"]);
    await west.link("east");
    await pass(2);
  });
  afterEach(() => scene.close());

  it("has its validators with an external address mirrored, and a new one within a second", async () => {
    assert.deepEqual(await west.foreigners(), [first]);
    await east.publish([external(0), external(1), makePeer(2)]);
    await pass(1);
    assert.deepEqual(await west.foreigners(), [first, second]);
    const [slice] = await west.slices();
    assert.equal(slice?.metadata.ownerReferences?.[0]?.name, "stellar-peers-east");
    assert.deepEqual(
      west.status().map(({ listed, mirrored, problem }) => [listed, mirrored, problem]),
      [[3, 2, undefined]],
    );
  });

  it("has all validators mirrored where the link says so", async () => {
    await east.publish([makePeer(0), makePeer(1)]);
    await west.link("east", { all: true });
    await pass(2);
    assert.deepEqual(await west.foreigners(), [first, second]);
  });

  it("keeps all of them mirrored while its Secret can't be read", async () => {
    await east.publish([makePeer(0), makePeer(1)]);
    await west.link("east", { all: true });
    await pass(2);
    const secret = {
      apiVersion: "v1",
      kind: "Secret",
      namespace: "stellar-system",
      name: "stellar-peers-link-east",
    };
    const body = { data: { kubeconfig: Buffer.from("a: [").toString("base64") } };
    await west.api.patch(secret, { type: "merge", body }, { signal: new AbortController().signal });
    await pass(2);
    assert.deepEqual([problem(), await west.foreigners()], ["bad-secret", [first, second]]);
    await west.link("east");
    await pass(2);
    assert.deepEqual([problem(), await west.foreigners()], [undefined, []]);
  });

  it("stops nothing in this cluster, whatever it returns", async () => {
    east.line.fail(away);
    await pass(1);
    const list = () => Promise.reject(new TypeError("resourceVersion of undefined"));
    east.line.divert({ list } as unknown as KubeApi);
    east.line.fail(undefined);
    await pass(120);
    assert.deepEqual([problem(), await west.foreigners()], ["bad-list", [first]]);
    east.line.divert(east.api);
    await pass(121);
    assert.equal(problem(), undefined);
  });

  it("keeps its validators through ten minutes of silence, which status and metric show", async () => {
    east.line.fail(away);
    await pass(600);
    assert.deepEqual(await west.foreigners(), [first]);
    assert.equal(problem(), "unreachable");
    assert.ok((west.status()[0]?.ageSeconds ?? 0) >= 590, `${west.status()[0]?.ageSeconds} s`);
    const metrics = await west.provisioner?.registry.metrics();
    assert.match(metrics ?? "", /stellar_peer_webhook_link_age_seconds\{link="east"\} (59|60)\d/);
    await east.publish([external(0), external(1)]);
    east.line.fail(undefined);
    await pass(31);
    assert.deepEqual([problem(), await west.foreigners()], [undefined, [first, second]]);
  });

  it("keeps them when the provisioner starts while it is away", async () => {
    east.line.fail(away);
    await west.provisioner?.stop();
    await west.provision(["east"]);
    await pass(120);
    assert.deepEqual(await west.foreigners(), [first]);
    assert.deepEqual([problem(), west.status()[0]?.ageSeconds], ["unreachable", null]);
  });

  it("keeps them when its account is deleted, until it is linked again", async () => {
    east.line.fail(unauthorized);
    await pass(120);
    assert.deepEqual([problem(), await west.foreigners()], ["refused", [first]]);
    assert.match(
      west.provisioner?.events[0]?.note ?? "",
      /link it again: Unauthorized; its 1 validators stay/,
    );
    east.line.fail(undefined);
    await west.link("east", { token: "another" });
    await pass(2);
    assert.equal(problem(), undefined);
  });

  it("says that a token has expired, and before that it will", async () => {
    const claims = (seconds: number): string =>
      Buffer.from(JSON.stringify({ exp: scene.clock.now() / 1_000 + seconds })).toString("base64url");
    await west.link("east", { token: `x.${claims(86_400)}.x` });
    await pass(20);
    const { log } = west.provisioner ?? assert.fail();
    assert.match(
      log.about("link.followed").at(-1)?.message ?? "",
      /token expires at 2026-01-02.*link it again/,
    );
    await west.link("east", { token: `x.${claims(30)}.x` });
    await pass(31);
    east.line.fail(unauthorized);
    await pass(30);
    assert.equal(problem(), "expired");
  });

  it("keeps them when its API server comes back from an old backup, whose list it believes after a minute", async () => {
    await east.publish([external(0), external(1)]);
    await pass(2);
    east.line.fail(away);
    await pass(1);
    await east.restore([external(0)], "1.1");
    east.line.fail(undefined);
    await pass(50);
    assert.deepEqual(await west.foreigners(), [first, second]);
    assert.match(west.status()[0]?.detail ?? "", /older content than before$/);
    await pass(60);
    assert.deepEqual([problem(), await west.foreigners()], [undefined, [first]]);
  });

  it("keeps its validators when a tenant there creates 500 on another network, and reports the cut", async () => {
    const crowd = Array.from({ length: 500 }, (_, index) =>
      external(index + 2, { namespace: "a-tenant", network: "futurenet" }),
    );
    await east.publish([...crowd, external(0), external(1)]);
    await pass(11);
    const foreigners = await west.foreigners();
    assert.deepEqual(
      foreigners.filter((name) => name.startsWith("east:validators/")),
      [first, second],
    );
    assert.deepEqual([foreigners.length, west.status()[0]?.omitted], [500, 2]);
    const { events, log } = west.provisioner ?? assert.fail();
    assert.match(
      log.about("link.truncated")[0]?.message ?? "",
      /at most 500 validators; left out: 2 of namespace a-tenant$/,
    );
    assert.deepEqual(
      events.map(({ reason }) => reason),
      ["LinkTruncated"],
    );
  });

  it("is read once a second at most while it floods its watch, and its changes still arrive", async () => {
    let reads = 0;
    const flooding: Pick<KubeApi, "list" | "watch"> = {
      list(collection, options) {
        reads += 1;
        return east.api.list(collection, options);
      },
      async *watch() {
        while ((reads += 1) < 10_000) yield { type: "BOOKMARK", resourceVersion: "1" };
        yield { type: "ENDED", end: { reason: "failed", error: away } };
      },
    };
    east.line.divert(flooding as KubeApi);
    await west.link("east", { token: "another" });
    await pass(55);
    await east.publish([external(0), external(1)]);
    await pass(5);
    assert.ok(reads <= 70, `${reads} reads in a minute`);
    assert.deepEqual(await west.foreigners(), [first, second]);
  });

  it("works with a token whose expiry is no date", async () => {
    for (const exp of [1e13, -1e13]) {
      await west.link("east", { token: `x.${Buffer.from(JSON.stringify({ exp })).toString("base64url")}.x` });
      await pass(11);
      assert.deepEqual(
        [problem(), west.status()[0]?.expiresAt],
        [undefined, exp > 0 ? undefined : "1970-01-01T00:00:00.000Z"],
      );
    }
  });

  it("gets no long text into the log, as a uid or as an error", async () => {
    const long = "x".repeat(9_000_000);
    const list = async (...call: Parameters<KubeApi["list"]>) => {
      const { items, resourceVersion } = await east.api.list(...call);
      return {
        resourceVersion,
        items: items.map((item) => ({ ...item, metadata: { ...item.metadata, uid: long } })),
      };
    };
    east.line.divert({ list, watch: east.api.watch.bind(east.api) } as unknown as KubeApi);
    await west.link("east", { token: "another" });
    await pass(11);
    assert.deepEqual([problem(), await west.foreigners()], ["bad-list", [first]]);
    east.line.fail(new ApiError({ status: 403, reason: "Forbidden", message: `\u001b[2J${long}` }));
    await pass(30);
    const logged = west.provisioner?.log.about("link.failed").map(({ message }) => message) ?? [];
    assert.equal(logged.length, 2);
    for (const message of logged) assert.match(message, /^\P{Cc}{1,600}$/u);
  });

  it("loses them when its Secret is deleted", async () => {
    await west.unlink("east");
    await pass(2);
    assert.deepEqual([problem(), await west.foreigners()], ["no-secret", []]);
  });

  it("keeps them when its list is edited or empty before an agent wrote it", async () => {
    await east.publish([], "0.0");
    await pass(2);
    assert.deepEqual([problem(), await west.foreigners()], ["no-list", [first]]);
    const list = { apiVersion: "v1", kind: "ConfigMap", namespace: "stellar-system", name: "stellar-peers" };
    const body = { data: { "peers.json": "[]", revision: "1.9" } };
    await east.api.patch(list, { type: "merge", body }, { signal: new AbortController().signal });
    await pass(2);
    assert.deepEqual([problem(), await west.foreigners()], ["bad-list", [first]]);
  });

  it("passes on no validators that it mirrors itself, no static peers and no impossible addresses", async () => {
    await east.publish([
      external(0),
      external(1, { cluster: "north" }),
      external(2, { nodeType: "External", namespace: "" }),
      external(3, { ip: "127.0.0.1", peerString: "127.0.0.1:11625" }),
    ]);
    await pass(2);
    assert.deepEqual(await west.foreigners(), [first]);
  });

  it("that is this cluster itself, or an alias of another, adds nothing and is reported", async () => {
    await west.provisioner?.stop();
    await west.provision(["east", "self", "twin"]);
    await west.publish([external(5)]);
    await west.link("west", { as: "self" });
    await west.link("east", { as: "twin" });
    await pass(2);
    assert.deepEqual(
      west.status().map(({ cluster, problem }) => [cluster, problem]),
      [
        ["east", undefined],
        ["self", "itself"],
        ["twin", "repeated"],
      ],
    );
    assert.deepEqual(await west.foreigners(), [first]);
  });

  it("that takes the name of another one replaces it, and the log asks whether that is meant", async () => {
    await pass(10);
    const north = scene.cluster("north");
    await north.publish([external(7)]);
    await west.link("north", { as: "east" });
    await pass(11);
    assert.deepEqual(await west.foreigners(), ["east:validators/v007@10.0.0.8:11625"]);
    const { log } = west.provisioner ?? assert.fail();
    assert.match(log.about("link.followed").at(-1)?.message ?? "", /do two clusters have this name\?$/);
  });
});

describe("ten linked clusters of twenty validators", () => {
  it("each see the 180 of the others, under names that all of them use", async () => {
    const scene = new FollowingClusters();
    const names = Array.from({ length: 10 }, (_, index) => `c${index}`);
    const validators = (cluster: number): readonly Peer[] =>
      Array.from({ length: 20 }, (_, index) => {
        const ip = `10.${cluster + 1}.0.${index + 1}`;
        return external(index, { ip, peerString: `${ip}:11625` });
      });
    for (const [index, name] of names.entries()) {
      const own = scene.cluster(name);
      const others = names.filter((other) => other !== name);
      await own.publish(validators(index));
      await own.provision(others);
      for (const other of others) await own.link(other);
    }
    await scene.clock.advance(15_000);
    for (const name of names) assert.equal((await scene.cluster(name).foreigners()).length, 180);
    await scene.close();
  });
});
