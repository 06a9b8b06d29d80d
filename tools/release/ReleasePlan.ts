import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { readHome } from "../build/readHome.ts";

export interface ReleasedImages {
  readonly registry: string;
  /** `sha256:…` */
  readonly agent: string;
  readonly webhook: string;
}

/** The inputs of a release. */
export interface ReleasePlan {
  readonly version: string;
  /** An absolute path. */
  readonly out: string;
  /** The URL of the project and its releases. */
  readonly home: string;
  readonly images: ReleasedImages;
  /** The placeholders used for missing arguments; empty in a release that can be published. */
  readonly standIns: readonly string[];
}

const options = {
  "dry-run": { type: "boolean" },
  out: { type: "string", default: "dist/release" },
  home: { type: "string" },
  registry: { type: "string" },
  "agent-digest": { type: "string" },
  "webhook-digest": { type: "string" },
} as const;

const digest = /^sha256:[0-9a-f]{64}$/;

/**
 * Parses the command's arguments. Throws an error that names all missing arguments or invalid digests. `--dry-run` uses
 * placeholders for missing arguments instead.
 */
export function readReleasePlan(args: readonly string[], version: string): ReleasePlan {
  const { values } = parseArgs({ args: [...args], options });
  const standIns: string[] = [];
  const take = (name: "home" | "registry" | "agent-digest" | "webhook-digest", standIn: string): string => {
    const value = values[name];
    if (value === undefined) standIns.push(`--${name} ${standIn}`);
    return value ?? standIn;
  };
  const images = {
    registry: take("registry", "registry.example/stellar"),
    agent: take("agent-digest", `sha256:${"a".repeat(64)}`),
    webhook: take("webhook-digest", `sha256:${"b".repeat(64)}`),
  };
  const home = readHome(take("home", "https://git.example/stellar-peer-discovery"));
  if (home === undefined) throw new Error("--home is empty");
  const wrong = [images.agent, images.webhook].filter((value) => !digest.test(value));
  if (wrong.length > 0) throw new Error(`not a digest: ${wrong.join(", ")}`);
  if (standIns.length > 0 && values["dry-run"] !== true)
    throw new Error(`missing, or add --dry-run: ${standIns.map((one) => one.split(" ")[0]).join(", ")}`);
  return { version, out: resolve(values.out), home, images, standIns };
}
