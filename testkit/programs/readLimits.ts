import { readFile } from "node:fs/promises";
import { parse } from "yaml";
import { parseQuantity } from "../../lib/inject/resources/Amounts.ts";

async function readRoot(path: string): Promise<string> {
  return readFile(new URL(`../../${path}`, import.meta.url), "utf8");
}

interface Values {
  readonly resources: { readonly limits: { readonly memory: string } };
  readonly agent: { readonly resources: { readonly limits: { readonly memory: string } } };
}

/** The Node flags and environment that an image sets. */
interface ImageSettings {
  readonly flags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** How a program runs in its container, with the chart's memory limit in bytes. */
interface ContainerLimits extends ImageSettings {
  readonly memory: number;
}

export async function readLimits(program: "agent" | "webhook"): Promise<ContainerLimits> {
  const image = await readRoot(`Dockerfile.${program}`);
  const [, entry = "[]"] = /^ENTRYPOINT (\[.*\])$/m.exec(image) ?? [];
  const environment = Object.fromEntries(
    Array.from(image.matchAll(/^ENV (\w+)=(\S+)$/gm), ([, name = "", value = ""]) => [name, value]),
  );
  const [node, ...rest] = JSON.parse(entry) as readonly string[];
  if (node !== "node" || rest.at(-1) !== `/${program}.js`)
    throw new Error(`the image does not start node with /${program}.js, but ${entry}`);
  const values = parse(await readRoot("charts/stellar-peer-discovery/values.yaml")) as Values;
  const { limits } = (program === "agent" ? values.agent : values).resources;
  return { flags: rest.slice(0, -1), environment, memory: parseQuantity(limits.memory) ?? Number.NaN };
}

const share = "--max-old-space-size-percentage=";

/** The webhook image's settings, with the heap's share of the chart's memory limit converted to megabytes. */
export async function readWebhookImage(): Promise<ImageSettings> {
  const { flags, environment, memory } = await readLimits("webhook");
  const sized = flags.map((flag) => {
    if (!flag.startsWith(share)) return flag;
    return `--max-old-space-size=${Math.floor((memory / 2 ** 20) * (Number(flag.slice(share.length)) / 100))}`;
  });
  return { flags: sized, environment };
}
