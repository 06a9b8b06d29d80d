/**
 * Takes the dashboard's pictures from a running fleet: the built programs on the in-memory API server, and five
 * validators, of which one Core is stopped. The Cores are simulated.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { chromium } from "playwright-core";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { LocalCluster } from "../../testkit/cluster/LocalCluster.ts";
import { MemoryPlane } from "../../testkit/cluster/planes.ts";
import { FakeCores } from "../../testkit/core/LocalCore.ts";
import { findTool } from "../../testkit/process/findTool.ts";
import { eventually, longPatience } from "../../testkit/time/eventually.ts";
import { shrinkPicture } from "./shrinkPicture.ts";

const validators = ["alpha", "beta", "gamma", "delta", "epsilon"];

const pods = validators.map((name) => `${name}-0`);

const stopped = "epsilon";

async function startValidators(cluster: LocalCluster): Promise<void> {
  await cluster.labelNamespace();
  const spec = {
    nodeType: "Validator",
    network: "Testnet",
    version: "v27.1.0",
    validatorConfig: { seedSecretRef: "seed" },
  };
  for (const name of validators) {
    const metadata = { namespace: cluster.namespace, name };
    const node = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode", metadata, spec };
    await cluster.api.create<KubeObject>(node, cluster);
  }
  await eventually("all Cores are connected", longPatience, () => cluster.meshed(pods));
  for (const { name, process: agent } of cluster.agents())
    await eventually(`${name} has passed the health gate`, longPatience, () =>
      agent.lines.some(({ event }) => event === "core.reload.unsupported"),
    );
}

async function withDashboard(kubeconfig: string, use: (url: string) => Promise<void>): Promise<void> {
  const args = ["dist/cli.js", "dashboard", "--no-open", "--kubeconfig", kubeconfig];
  const dashboard = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  try {
    const greeting = await once(dashboard.stdout, "data", { signal: AbortSignal.timeout(longPatience) });
    await use(/http:\S+/.exec(greeting.join(""))?.[0] ?? "");
  } finally {
    dashboard.kill();
  }
}

async function takePictures(url: string, executablePath: string): Promise<void> {
  const browser = await chromium.launch({ executablePath });
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
    const take = async (colorScheme: "light" | "dark", text: string): Promise<void> => {
      await page.emulateMedia({ colorScheme });
      await page.getByText(text).filter({ visible: true }).first().waitFor({ timeout: longPatience });
      const picture = shrinkPicture(await page.screenshot({ caret: "initial" }));
      await writeFile(`docs/pictures/dashboard-${colorScheme}.png`, picture);
    };
    await page.goto(url);
    await eventually(
      "the other agents miss the stopped Core",
      longPatience,
      async () => (await page.getByText("4 of 5 agree").count()) >= 4,
    );
    await take("light", "does not answer its agent");
    await page.locator("table").getByRole("link", { name: stopped }).click();
    await take("dark", "core.healthy");
  } finally {
    await browser.close();
  }
}

const { path: browserPath, skip } = findTool("chromium");
if (skip) throw new Error(skip);

const directory = await mkdtemp(join(tmpdir(), "pictures-"));
const plane = await MemoryPlane.open({ directory, name: "demo" });
const cores = new FakeCores();
const cluster = await LocalCluster.open({
  plane,
  cores,
  namespace: "stellar",
  dist: resolve("dist"),
  directory,
});
try {
  await startValidators(cluster);
  await cluster.core(`${stopped}-0`).stop();
  await withDashboard(plane.kubeconfig, (url) => takePictures(url, browserPath));
} finally {
  await cluster.close();
  await plane.close();
  await rm(directory, { recursive: true, force: true });
}
