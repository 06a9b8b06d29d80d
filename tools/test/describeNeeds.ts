import { spawnSync } from "node:child_process";
import { findBinaries } from "../../testkit/api/control-plane/binaries.ts";
import { findTool } from "../../testkit/process/findTool.ts";

async function describeControlPlane(environment: NodeJS.ProcessEnv): Promise<string> {
  const folder = await findBinaries(environment);
  if (folder !== undefined) return folder;
  const hasGo = spawnSync("go", ["version"], { env: environment }).status === 0;
  return hasGo ? "Go builds them once, in about 7 minutes" : "install Go 1.26, or set KUBEBUILDER_ASSETS";
}

/** What the integration tier will use, build or lack, a line for each. With CI=true, rejects if a tool is missing. */
export async function describeNeeds(environment: NodeJS.ProcessEnv): Promise<readonly string[]> {
  const tools = (["chromium", "promtool", "prometheus", "actionlint", "microsocks"] as const).map((name) => {
    const { path, skip } = findTool(name, environment);
    return `${name}: ${skip || path}`;
  });
  return [
    `kube-apiserver, etcd, kubectl and helm: ${await describeControlPlane(environment)}`,
    ...tools,
    "git history and npm's registry: to build the earlier releases once, and to install the package",
    `a test that lacks what it needs ${environment["CI"] === "true" ? "fails, since CI=true" : "is skipped"}`,
  ];
}
