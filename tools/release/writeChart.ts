import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseDocument, stringify } from "yaml";
import type { ReleasePlan } from "./ReleasePlan.ts";
import { runTool } from "./runTool.ts";

/** A release's Chart.yaml, with its links and the images that the templates and Artifact Hub read. */
function releasedChart(
  source: string,
  { home, version, images: { registry, ...digests } }: ReleasePlan,
): string {
  const images = (["agent", "webhook"] as const).map((name) => ({
    name,
    image: `${registry}/stellar-peer-discovery/${name}@${digests[name]}`,
  }));
  const links = [
    { name: "Documentation", url: `${home}/blob/v${version}/docs/README.md` },
    { name: "Compatibility", url: `${home}/blob/v${version}/docs/compatibility.md` },
  ];
  const document = parseDocument(source);
  document.set("home", home);
  document.set("sources", [home]);
  document.set("icon", `${home}/raw/v${version}/docs/pictures/icon.svg`);
  document.setIn(["maintainers", 0, "url"], home);
  document.setIn(["annotations", "artifacthub.io/links"], stringify(links, { lineWidth: 0 }));
  document.setIn(["annotations", "artifacthub.io/images"], stringify(images, { lineWidth: 0 }));
  return document.toString({ lineWidth: 0 });
}

const chart = "charts/stellar-peer-discovery";

const namespace = "stellar-system";

/** Packages the chart with the release's registry, digests and home; resolves with the package's name. */
export async function packageChart(plan: ReleasePlan, helm: string): Promise<string> {
  const { out, version } = plan;
  const staged = await mkdtemp(join(tmpdir(), "chart-"));
  try {
    const folder = join(staged, "stellar-peer-discovery");
    await cp(chart, folder, { recursive: true });
    const about = join(folder, "Chart.yaml");
    await writeFile(about, releasedChart(await readFile(about, "utf8"), plan));
    await runTool(helm, ["package", folder, "--destination", out]);
    return `stellar-peer-discovery-${version}.tgz`;
  } finally {
    await rm(staged, { recursive: true, force: true });
  }
}

/**
 * A manifest that installs the package into stellar-system without Helm, on Kubernetes 1.30 or later: the namespace and
 * all objects except the test.
 */
export async function renderManifest({ out }: ReleasePlan, helm: string, packaged: string): Promise<string> {
  const args = ["template", "stellar-peer-discovery", join(out, packaged), "-n", namespace];
  const rendered = await runTool(helm, [...args, "--no-hooks", "--kube-version", "1.30.0"]);
  return `apiVersion: v1\nkind: Namespace\nmetadata:\n  name: ${namespace}\n${rendered}`;
}
