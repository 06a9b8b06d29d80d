/**
 * Upgrades each release to this tree, with the programs that were released. `--test-name-pattern` chooses a release or
 * a scenario. UPGRADE_TO=COMMIT upgrades to that commit instead.
 */
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, it } from "node:test";
import { labels, names } from "../../../lib/contract/names.ts";
import { applyLink } from "../../../testkit/cluster/applyLink.ts";
import { runCommand } from "../../../testkit/process/runCommand.ts";
import { release as releaseName } from "./Installation.ts";
import { everyone, namespace } from "./MixedAgents.ts";
import { type Build, currentBuild, type Release, releasedBuild, releases } from "./releases.ts";
import { holds, UpgradingCluster } from "./UpgradingCluster.ts";

const timeout = 900_000;

async function target(): Promise<Build> {
  const commit = process.env["UPGRADE_TO"];
  return commit ? releasedBuild(commit) : currentBuild();
}

/**
 * Links the cluster to itself with the released command line. The provisioner opens the Secret and reads the list, and
 * then declines to mirror its own cluster.
 */
async function link({ control, plane }: UpgradingCluster, { dist }: Build): Promise<void> {
  const target = ["--kubeconfig", control.kubeconfig, "--name", "east", "--server", control.url];
  // Only a token that expires needs no controller.
  const printed = await runCommand([
    process.execPath,
    join(dist, "cli.js"),
    "link",
    ...target,
    "--for",
    "west",
    "--expires",
    "24h",
  ]);
  await applyLink(plane.api, printed);
}

async function upgradeScenario(
  cluster: UpgradingCluster,
  release: Release,
  certManager: boolean,
): Promise<void> {
  const { fleet, installation } = cluster;
  const [old, next] = [await releasedBuild(release.commit), await target()];
  const hasLink = release.links && (certManager || !release.certManager);
  const values = [
    ...(release.needsRegistry ? ["global.imageRegistry=registry.example"] : []),
    ...(certManager && release.certManager ? [release.certManager] : []),
    ...(hasLink ? ["provisioner.linkedClusters={east}"] : []),
  ];
  let stored: unknown;
  const step = (name: string, act: () => Promise<void>): Promise<void> =>
    cluster.step(name, async () => {
      await act();
      await cluster.isWell();
      if (hasLink)
        await holds("the link opens", async () => {
          const links = (await installation.links()).map((one) => [one.cluster, one.listed]);
          assert.deepEqual(links, [["east", everyone.length]]);
        });
      const now = await cluster.stored();
      assert.deepEqual(now, (stored ??= now));
    });

  await step(`install ${old.name}`, async () => {
    await installation.install(old, values, certManager);
    await fleet.start(old);
    if (hasLink) await link(cluster, old);
  });
  await step("upgrade with --reuse-values", () => installation.upgrade(next, ["--reuse-values"]));
  await step("move a validator under an old leader", async () => {
    await fleet.elect("alpha");
    await fleet.move("beta", next);
    if (process.env["UPGRADE_TO"]) return;
    await holds("only pods that were created with the setting may drop peers", async () => {
      const dropping = (await cluster.status()).agents.filter(
        (one) => one.answers && one.drops?.setting === "auto",
      );
      assert.deepEqual(
        dropping.map(({ pod }) => pod),
        (release.dropsPeers ? everyone.toSorted() : ["beta"]).map((name) => `${namespace}/${name}-0`),
      );
    });
  });
  await step("move a validator under a new leader", async () => {
    await fleet.elect("beta");
    await fleet.move("delta", next);
  });
  await step("let an old agent lead again", () => fleet.elect("gamma"));
  await step("roll back, and move a validator", async () => {
    await installation.rollBack(old);
    await fleet.move("beta", old);
  });
  await step("upgrade with --reset-then-reuse-values", () =>
    installation.upgrade(next, ["--reset-then-reuse-values"]),
  );
  await step("upgrade with the released values.yaml", async () => {
    const set = values.flatMap((value) => ["--set", value]);
    await installation.upgrade(next, ["-f", join(old.chart, "values.yaml"), ...set]);
  });
  await step("change only the image of the old agents", async () => {
    for (const name of ["alpha", "beta", "gamma"] as const) await fleet.replaceImage(name, next);
  });
  await step("move a validator under an agent with the old variables", async () => {
    await fleet.elect("gamma");
    await fleet.move("delta", next);
  });
}

/** The commands that the upgrade page gives for after a rollback. */
async function readCleanup(): Promise<string> {
  const page = await readFile(new URL("../../../docs/upgrade-from-0.1.md", import.meta.url), "utf8");
  const [, commands = ""] =
    /### After a rollback to the first 0\.1\.0\n[^]*?```sh\n([^]*?)```/.exec(page) ?? [];
  return commands.replaceAll("FULLNAME", releaseName);
}

// Each scenario has its own API server, and mostly waits.
describe("earlier releases", { concurrency: 2 }, () => {
  for (const release of releases)
    for (const certManager of release.certManager ? [false, true] : [false])
      it(
        `upgrades ${release.commit} with ${certManager ? "cert-manager" : "default values"}`,
        { timeout },
        (test) => UpgradingCluster.play(test, (cluster) => upgradeScenario(cluster, release, certManager)),
      );

  it(
    "names an agent of 0eaf7cd that a leader of d31ee33 blocked, with a cure that works",
    { timeout },
    (test) =>
      UpgradingCluster.play(test, async (cluster) => {
        const { fleet, installation } = cluster;
        const [first, second, next] = [
          await releasedBuild("0eaf7cd"),
          await releasedBuild("d31ee33"),
          await target(),
        ];
        await cluster.step("upgrade by way of d31ee33", async () => {
          await installation.install(first, [], false);
          await fleet.start(first);
          await installation.upgrade(second, ["--set", "global.imageRegistry=registry.example"]);
          await fleet.move("delta", second);
          await fleet.elect("delta");
          await installation.upgrade(next, ["--reuse-values"]);
        });
        await cluster.step("read status", () =>
          holds("status names the pod", async () => {
            const found = (await cluster.status()).findings.filter(({ code }) => code === "agent-blocked");
            assert.deepEqual(
              found.map(({ severity, pod }) => [severity, pod]),
              [["problem", "validators/gamma-0"]],
            );
            assert.match(found[0]?.detail ?? "", /network-disagrees/);
            assert.match(found[0]?.action ?? "", /rollout --restart -n validators$/);
          }),
        );
        await cluster.step("restart the pod", async () => {
          await fleet.move("gamma", next);
          await cluster.isWell();
        });
      }),
  );

  it("leaves no right to the list behind after a rollback to 0eaf7cd", { timeout }, (test) =>
    UpgradingCluster.play(test, async (cluster) => {
      const { control, fleet, installation } = cluster;
      const [old, next] = [await releasedBuild("0eaf7cd"), await target()];
      const may = async (verb: string, resource: string, more: object = {}): Promise<boolean> => {
        const spec = {
          user: `system:serviceaccount:${namespace}:default`,
          resourceAttributes: { verb, resource, ...more },
        };
        const review = JSON.stringify({
          apiVersion: "authorization.k8s.io/v1",
          kind: "SubjectAccessReview",
          spec,
        });
        return (
          (await control.kubectl(["create", "-f", "-", "-o", "jsonpath={.status.allowed}"], review)) ===
          "true"
        );
      };
      const mayPublish = (): Promise<boolean> =>
        may("patch", "configmaps", { namespace: names.namespace, name: names.configMap });
      const bindings = (): Promise<string> =>
        control.kubectl(["get", "rolebindings", "-n", names.namespace, "-o", "name"]);
      await cluster.step("upgrade, and roll back", async () => {
        await installation.install(old, [], false);
        await fleet.start(old);
        await installation.upgrade(next, ["--set", "global.imageRegistry=registry.example"]);
        await holds("each namespace has its binding", async () =>
          assert.match(await bindings(), /-agent:validators$/m),
        );
        await installation.rollBack(old);
        await holds("the old binding is back", async () => assert.match(await bindings(), /-agent$/m));
        await holds("agents may publish", async () => assert.ok(await mayPublish()));
      });
      await cluster.step("unlabel the namespace", async () => {
        await control.kubectl(["label", "namespace", namespace, `${labels.injection}-`]);
        await holds("its account lost the list", async () => assert.ok(!(await mayPublish())));
      });
      await cluster.step("run the commands of the upgrade page", async () => {
        const env = {
          PATH: `${control.binaries}:${process.env["PATH"]}`,
          KUBECONFIG: control.kubeconfig,
          HOME: control.directory,
        };
        await runCommand(["sh", "-ec", await readCleanup()], { env });
        await holds("its account reads nothing", async () =>
          assert.ok(!(await may("list", "endpointslices", { group: "discovery.k8s.io" }))),
        );
        await control.kubectl(["label", "namespace", namespace, `${labels.injection}=enabled`]);
        await holds("agents may list namespaces", async () => assert.ok(await may("list", "namespaces")));
      });
      await cluster.step("upgrade again", async () => {
        await installation.upgrade(next, ["--reuse-values", "--force-conflicts"]);
        await cluster.isWell();
      });
    }),
  );
});
