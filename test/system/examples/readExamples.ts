import { glob, readFile } from "node:fs/promises";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";

/** The outcome that an example's comment promises for the object below it. */
export interface Claims {
  /** How its pods are injected, or the reason why they are not. */
  readonly injection: "container" | "native" | { readonly skipped: string } | undefined;
  /** The reason why its pods are not injected on servers before 1.32. */
  readonly older: string | undefined;
  /** Address, such as `203.0.113.10:11625`, at which it is listed. */
  readonly address: string | undefined;
  /** Network under which it is listed. */
  readonly network: string | undefined;
  /** The reason why it is left out of the list. */
  readonly omission: string | undefined;
}

function readInjection(comment: string): Claims["injection"] {
  const skipped = /\b(?:is|are) not injected \(([a-z-]+)\)/.exec(comment)?.[1];
  if (skipped !== undefined) return { skipped };
  if (comment.includes("injected as an ordinary container")) return "container";
  return comment.includes("injected as a native sidecar") ? "native" : undefined;
}

/** Parses the fixed phrases about injection and the list in an example's comment. */
function readClaims(comment: string): Claims {
  const text = comment.replaceAll(/\s+/g, " ");
  return {
    injection: readInjection(text),
    older: /before Kubernetes 1\.32 not at all \(([a-z-]+)\)/.exec(text)?.[1],
    address: /Listed at ([\d.]+:\d+)/.exec(text)?.[1],
    network: /Listed on network ([a-z]+(?:-[0-9a-f]{16})?)/.exec(text)?.[1],
    omission: /Left out \(([a-z-]+)\)/.exec(text)?.[1],
  };
}

/** One file of examples/. */
interface Example {
  readonly file: string;
  readonly objects: readonly { readonly object: KubeObject; readonly claims: Claims }[];
}

const folder = fileURLToPath(new URL("../../../examples", import.meta.url));

/** The comment above the object's first field. */
function commentAbove(text: string): string {
  const lines = text.trim().split("\n");
  const end = lines.findIndex((line) => !line.startsWith("#"));
  return lines
    .slice(0, end)
    .map((line) => line.replace(/^#+ ?/, ""))
    .join("\n");
}

/** Files that create the namespace for other files come first. */
function compare(one: Example, other: Example): number {
  const order = ({ file }: Example): number => (basename(file) === "namespace.yaml" ? 0 : 1);
  return order(one) - order(other) || (one.file < other.file ? -1 : 1);
}

/** Every example, with what its comments claim, in an order in which they can be applied. */
export async function readExamples(): Promise<readonly Example[]> {
  const examples: Example[] = [];
  for await (const file of glob(`${folder}/*.yaml`)) {
    const documents = (await readFile(file, "utf8")).split(/^---$/m);
    const objects = documents.map((text) => ({
      object: parse(text) as KubeObject,
      claims: readClaims(commentAbove(text)),
    }));
    examples.push({ file, objects });
  }
  return examples.sort(compare);
}
