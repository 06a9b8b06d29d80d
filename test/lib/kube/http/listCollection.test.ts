import assert from "node:assert/strict";
import { after, before, beforeEach, describe, it } from "node:test";
import { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import type { DroppedObject } from "../../../../lib/kube/ObjectFilter.ts";
import { type KeptFields, keptMetadata } from "../../../../lib/kube/keepFields.ts";
import { Reflector } from "../../../../lib/kube/reflector/Reflector.ts";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import { MemoryApiServer } from "../../../../testkit/api/memory/MemoryApiServer.ts";
import { openNamespace } from "../../../../testkit/api/memory/openNamespace.ts";
import { eventually, longPatience } from "../../../../testkit/time/eventually.ts";
import { neverAborted } from "../../../../testkit/api/neverAborted.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";

interface StellarNode extends KubeObject {
  readonly spec?: Readonly<Record<string, unknown>>;
}

const kind = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode" };

const keep: KeptFields = {
  StellarNode: {
    characters: 256 * 1024,
    fields: { metadata: { ...keptMetadata, labels: true }, spec: { use: true } },
  },
};

/** Exceeds the limit on JSON values per object, in few bytes. */
const overfull = { values: Array.from({ length: 260_000 }, () => ({})) };

describe("large objects of other users", () => {
  let memory: MemoryApi;
  let server: MemoryApiServer;
  let api: HttpKubeApi;
  let dropped: DroppedObject[];
  const signal = neverAborted;
  /** Stands still, so that no deadline passes on a busy machine, and a client that waits for a timer never ends. */
  const clock = new VirtualClock();

  const write = (name: string, set: string, spec: StellarNode["spec"] = { use: "x" }): Promise<StellarNode> =>
    memory.create({ ...kind, metadata: { namespace: "here", name, labels: { set } }, spec }, { signal });
  const rewrite = (name: string, spec: StellarNode["spec"]): Promise<KubeObject> =>
    memory.patch(
      { ...kind, namespace: "here", name },
      { type: "json", body: [{ op: "replace", path: "/spec", value: spec }] },
      { signal },
    );
  const inSet = (set: string) => ({ ...kind, namespace: "here", labelSelector: `set=${set}` });
  const names = (items: Iterable<KubeObject>) => [...items].map(({ metadata }) => metadata.name ?? "").sort();

  before(async () => {
    memory = new MemoryApi({ clock: systemClock });
    await openNamespace(memory, "here");
    server = await MemoryApiServer.start({ api: memory });
    const onDropped = (one: DroppedObject): void => void dropped.push(one);
    api = new HttpKubeApi({ clock, connection: server.adminConnection, keep, onDropped });
  });
  beforeEach(() => {
    dropped = [];
  });
  after(async () => {
    api.close();
    await server.close();
  });

  it("are listed in smaller pages, reduced to the fields in use", async () => {
    const large = { use: "x", other: "y".repeat(300_000) };
    const expected: string[] = [];
    for (let number = 0; number < 120; number += 1) {
      expected.push(`large-${number}`);
      await write(`large-${number}`, "large", number < 60 ? large : undefined);
    }
    let pages = 0;
    const { items } = await api.list<StellarNode>(inSet("large"), {
      signal,
      onPage: () => void (pages += 1),
    });
    assert.deepEqual(names(items), expected.sort());
    assert.ok(pages > 4 && pages < 30, `${pages} pages`);
    assert.deepEqual(items[0]?.spec, { use: "x" });
    assert.equal(items[0]?.metadata.managedFields, undefined);
    assert.deepEqual(dropped, []);
  });

  it("are all found under one name in several namespaces, page by page", async () => {
    await openNamespace(memory, "there");
    for (const namespace of ["here", "there"])
      await memory.create({ ...kind, metadata: { namespace, name: "same" } }, { signal });
    const { items } = await api.list({ ...kind, name: "same" }, { signal, pageSize: 1 });
    assert.deepEqual(
      items.map(({ metadata }) => metadata.namespace),
      ["here", "there"],
    );
  });

  it("are left out one by one, without hiding others", async () => {
    for (const name of ["full-a", "full-b", "full-c"]) await write(name, "full");
    await rewrite("full-b", overfull);
    for (let round = 0; round < 2; round += 1)
      assert.deepEqual(names((await api.list(inSet("full"), { signal })).items), ["full-a", "full-c"]);
    assert.deepEqual(
      dropped.splice(0).map(({ kind, namespace, name, detail }) => [kind, namespace, name, detail]),
      [["StellarNode", "here", "full-b", "it has more than 500000 JSON values"]],
    );
    await write("kept-a", "kept", { use: "x".repeat(300_000) });
    await write("kept-b", "kept");
    assert.deepEqual(names((await api.list(inSet("kept"), { signal })).items), ["kept-b"]);
    assert.equal(dropped.splice(0).length, 1);
  });

  it("disappear from a reflector when they grow, return when they shrink, and delay nothing", async (t) => {
    for (const name of ["moving-a", "moving-b"]) await write(name, "moving");
    const failures: string[] = [];
    const reflector = new Reflector<StellarNode>({
      api,
      clock,
      random: { next: () => 0 },
      collection: inSet("moving"),
      maxAge: 3_600_000,
      onChange: () => undefined,
      onFailure: (error) => failures.push(error.message),
    });
    const stop = new AbortController();
    const running = reflector.run(stop.signal).catch(() => undefined);
    t.after(async () => {
      stop.abort();
      await running;
    });
    const shows = (...expected: string[]): Promise<boolean> =>
      eventually(`it shows ${expected.join(", ")}`, longPatience, () => {
        const shown = names(reflector.items().values());
        return shown.length === expected.length && expected.every((name) => shown.includes(name));
      });
    await shows("moving-a", "moving-b");
    for (const spec of [overfull, { use: "x".repeat(300_000) }]) {
      await rewrite("moving-a", spec);
      await shows("moving-b");
      await write("moving-c", "moving");
      await shows("moving-b", "moving-c");
      await rewrite("moving-a", { use: "small" });
      await shows("moving-a", "moving-b", "moving-c");
      await memory.delete({ ...kind, namespace: "here", name: "moving-c" }, { signal });
      await shows("moving-a", "moving-b");
    }
    // A 12 MB line, too long even to buffer.
    await rewrite("moving-a", { use: "x", other: "y".repeat(12_000_000) });
    await shows("moving-b");
    await write("moving-d", "moving");
    await shows("moving-b", "moving-d");
    assert.deepEqual(failures, []);
    assert.equal(reflector.age(), 0);
  });
});
