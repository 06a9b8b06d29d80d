import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { runCommandLine } from "../../cli/runCommandLine.ts";
import { HttpKubeApi } from "../../lib/kube/http/HttpKubeApi.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { RecordedTerminal } from "../../testkit/programs/RecordedTerminal.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { readRights, type RightsHolder, writeRights } from "../../testkit/chart/golden.ts";
import { allowedAccess, type Access } from "./allowedAccess.ts";
import { InstalledChart } from "../../testkit/cluster/InstalledChart.ts";

const control = await useControlPlane(import.meta.url);

const verbs = ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"];
/** Verbs that only the authorizer knows, with the resources they apply to. */
const special: readonly Access[] = [
  ...["bind", "escalate"].flatMap((verb) =>
    ["clusterroles", "roles"].map((resource) => ({ verb, group: "rbac.authorization.k8s.io", resource })),
  ),
  ...["users", "groups", "serviceaccounts"].map((resource) => ({ verb: "impersonate", group: "", resource })),
];
/** Names that a right may be limited to; `other` stands for all others. */
const names = (fullname: string): readonly (string | undefined)[] => [
  undefined,
  "stellar-peers",
  "stellar-peers-provisioner",
  "stellar-peers-static",
  fullname,
  `${fullname}-ca`,
  `${fullname}-agent`,
  `${fullname}-agent-events`,
  `${fullname}-agent-list`,
  "stellar-validators",
  "other",
];

interface ResourceList {
  readonly groups: readonly {
    readonly name: string;
    readonly preferredVersion: { readonly groupVersion: string };
  }[];
  readonly resources: readonly { readonly name: string; readonly namespaced: boolean }[];
}

describe("the rights of", { skip: control.skip }, () => {
  let api: HttpKubeApi;
  let chart: InstalledChart;
  let accesses: readonly Access[];

  const raw = async (path: string): Promise<ResourceList> =>
    JSON.parse(await control.kubectl(["get", "--raw", path])) as ResourceList;

  /** Each verb on each resource of the server, in the list's namespace, the agents', another and the whole cluster. */
  async function everything(): Promise<Access[]> {
    const { groups } = await raw("/apis");
    const versions = [
      { group: "", path: "/api/v1" },
      ...groups.map(({ name, preferredVersion }) => ({
        group: name,
        path: `/apis/${preferredVersion.groupVersion}`,
      })),
    ];
    const found: Access[] = special.flatMap((access) => placed(access, true));
    for (const { group, path } of versions) {
      for (const { name, namespaced } of (await raw(path)).resources)
        for (const verb of verbs) found.push(...placed({ verb, group, resource: name }, namespaced));
    }
    return found;
  }

  function placed(access: Access, namespaced: boolean): Access[] {
    const places = namespaced ? [undefined, chart.peers, chart.validators, "default"] : [undefined];
    const unnamed = access.verb === "create" || access.verb === "deletecollection";
    return places.flatMap((namespace) =>
      (unnamed ? [undefined] : names(chart.fullname)).map((name) => ({
        ...access,
        ...(namespace !== undefined && { namespace }),
        ...(name !== undefined && { name }),
      })),
    );
  }

  /** Lists names and verbs by resource and scope. A right on all names subsumes rights on single names. */
  function describeRights(allowed: readonly Access[]): string {
    const rows = new Map<string, { unlimited: Set<string>; byName: Map<string, Set<string>> }>();
    for (const { verb, group, resource, namespace, name } of allowed) {
      const place = namespace === undefined ? "everywhere" : namespace.replace(control.prefix, "PREFIX");
      const key = `${group || "core"} ${resource} in ${place}`;
      const row = rows.get(key) ?? { unlimited: new Set(), byName: new Map() };
      rows.set(key, row);
      if (name === undefined) row.unlimited.add(verb);
      else row.byName.set(name, (row.byName.get(name) ?? new Set()).add(verb));
    }
    const everywhere = new Map([...rows].filter(([key]) => key.endsWith(" in everywhere")));
    const lines: string[] = [];
    for (const [key, { unlimited, byName }] of rows) {
      const whole = everywhere.get(key.replace(/ in \S+$/, " in everywhere"));
      const beyond = (verb: string, name?: string): boolean =>
        key.endsWith(" in everywhere") ||
        !(whole?.unlimited.has(verb) || (name !== undefined && whole?.byName.get(name)?.has(verb)));
      const all = [...unlimited].filter((verb) => beyond(verb));
      if (all.length > 0) lines.push(`${key}: ${all.sort().join(", ")}`);
      for (const [name, limited] of byName) {
        const rest = [...limited].filter((verb) => !unlimited.has(verb) && beyond(verb, name));
        if (rest.length > 0)
          lines.push(`${key}, ${name.replace(control.prefix, "FULLNAME")}: ${rest.sort().join(", ")}`);
      }
    }
    return `${lines.sort().join("\n")}\n`;
  }

  async function check(token: string, holder: RightsHolder): Promise<void> {
    const rights = describeRights(await allowedAccess(control, token, accesses));
    if (process.env["UPDATE_GOLDEN"] === "1") await writeRights(holder, rights);
    assert.equal(rights, await readRights(holder));
  }

  before(async () => {
    if (control.skip) return;
    api = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    chart = await InstalledChart.install(control, api);
    accesses = await everything();
  });
  after(async () => {
    if (control.skip) return;
    await chart?.uninstall();
    api.close();
  });

  it("an agent are those of the golden agent-rights.txt, and no verb on any resource more", async () => {
    assert.ok(accesses.length > 5000, `only ${accesses.length} accesses are tried`);
    await check((await chart.agent("v0")).token, "agent");
  });

  it("the webhook are those of the golden webhook-rights.txt, and no verb on any resource more", async () => {
    await check(await chart.webhook(), "webhook");
  });

  it("a linked cluster are those of the golden link-rights.txt, and no verb on any resource more", async () => {
    const terminal = new RecordedTerminal();
    const where = ["--kubeconfig", control.kubeconfig, "--name", "here", "-n", chart.peers];
    assert.equal(await runCommandLine(["link", ...where, "--expires", "10m"], terminal), 0, terminal.remarks);
    const [, token = ""] = /token: (\S+)/.exec(terminal.output) ?? [];
    await check(token, "link");
  });
});
