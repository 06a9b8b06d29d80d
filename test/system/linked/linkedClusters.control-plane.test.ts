import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import {
  type StartedControlPlane,
  startControlPlane,
} from "../../../testkit/api/control-plane/startControlPlane.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { applyLink } from "../../../testkit/cluster/applyLink.ts";
import { areConnected } from "../../../testkit/cluster/LinkedLocalCluster.ts";
import { eventually, longPatience, patience } from "../../../testkit/time/eventually.ts";
import { LinkedRealCluster } from "./LinkedRealCluster.ts";
import { ServerBackup } from "./ServerBackup.ts";
import { findOwnAddress, TcpCores } from "./TcpCores.ts";

const [second, third] = await Promise.all([
  useControlPlane(import.meta.url, { alone: true }),
  useControlPlane(import.meta.url, { alone: true }),
]);
const address = findOwnAddress();

/** Each cluster has one validator with the cluster's name. */
const clusters = ["east", "north", "west"];

const skip = second.skip || (address === undefined && "this machine has no address but loopback ones");

describe("three clusters with a validator each", { skip }, () => {
  const quorum = clusters.map((name) => `${name}-0`);
  const cores = new TcpCores(address ?? "", quorum);
  let directory: string;
  /** The control plane that is restored from a backup. */
  let first: StartedControlPlane;
  let backup: ServerBackup;
  let east: LinkedRealCluster;
  let north: LinkedRealCluster;
  let west: LinkedRealCluster;

  const three = () => [east.core("east-0"), north.core("north-0"), west.core("west-0")];
  const all = ["east/east", "north/north", "west"];
  const keepAll = async (): Promise<void> => {
    const listed = await west.listed();
    assert.ok(
      all.every((name) => listed.includes(name)),
      listed.join(),
    );
    assert.ok(await areConnected(three()));
  };

  /** Writes enough that the restored server can't quickly reach its previous revision. */
  const makeOld = async (): Promise<void> => {
    const busy = { apiVersion: "v1", kind: "ConfigMap" };
    const place = { namespace: "default", name: "busy" };
    await east.api.create({ ...busy, metadata: place }, east);
    for (let write = 0; write < 300; write += 1)
      await east.api.patch(
        { ...busy, ...place },
        { type: "merge", body: { data: { write: `${write}` } } },
        east,
      );
  };

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), "linked-"));
    first = await startControlPlane(second.binaries);
    const starting = [first.running, second, third].map((running, index) => {
      const name = clusters[index] ?? "";
      const linkedClusters = clusters.filter((other) => other !== name);
      return LinkedRealCluster.start({ name, running, directory, linkedClusters, cores });
    });
    [east, north, west] = (await Promise.all(starting)) as [
      LinkedRealCluster,
      LinkedRealCluster,
      LinkedRealCluster,
    ];
    for (const cluster of [east, north, west]) {
      await cluster.addValidator(cluster.name, address);
      for (const other of [east, north, west]) if (other !== cluster) await cluster.follow(other);
    }
  });

  after(async () => {
    await Promise.all([east, north, west].map((cluster) => cluster?.close()));
    await first?.close();
    cores.close();
    await rm(directory, { recursive: true, force: true });
  });

  it("stay one network through a new validator, a restored backup and broken links", async (context) => {
    await context.test("have their Cores connected, and list each other's", async () => {
      await eventually("all three are connected", longPatience, () => areConnected(three()));
      await eventually("west lists all", patience, async () => (await west.listed()).length === 3);
      assert.deepEqual(await west.listed(), all);
    });

    await context.test("connect a new one that another cluster lists", async () => {
      backup = await ServerBackup.take(first);
      await makeOld();
      await east.addValidator("late", address);
      await eventually("east lists it", patience, async () => (await east.listed()).includes("late"));
      await eventually("all four are connected", longPatience, () =>
        areConnected([...three(), east.core("late-0")]),
      );
    });

    await context.test(
      "stay connected and listed while a link is cut, and while an API server comes back from an old backup",
      async () => {
        // The next step requires that north's API server no longer caches this account's token as valid.
        const account = { apiVersion: "v1", kind: "ServiceAccount", namespace: "stellar-system" };
        await north.api.delete({ ...account, name: "stellar-peers-reader-west" }, west);
        east.way.cut();
        await backup.restore();
        await keepAll();
        east.way.mend();
        // West accepts the old list after a minute. See LinkedClusters.test.ts.
        await eventually("west reads the backup", longPatience, async () => {
          return (await west.linkTo("east"))?.detail?.endsWith("older content than before");
        });
        await keepAll();
      },
    );

    await context.test(
      "keep the validators of one that refuses the account, or has another certificate, and say so",
      async () => {
        const authority = /certificate-authority-data: \S+/;
        const printed = await north.link("east");
        const [other = ""] = authority.exec(await west.link("east")) ?? [];
        await applyLink(east.api, printed.replace(authority, other));
        north.way.cut();
        north.way.mend();
        const problems = async (): Promise<readonly unknown[]> => [
          (await west.linkTo("north"))?.problem,
          (await east.linkTo("north"))?.problem,
        ];
        await eventually("both report it", longPatience, async () => {
          return (await problems()).join() === "refused,untrusted";
        });
        await keepAll();
      },
    );
  });
});
