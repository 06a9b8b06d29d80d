import { applyPatch, type Operation } from "rfc6902";
import { labels } from "../../../lib/contract/names.ts";

/** The pod fields that a webhook adds to. */
export interface PatchedPod {
  readonly metadata: {
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Record<string, string>;
  };
  readonly spec: { readonly containers: readonly unknown[]; readonly volumes?: readonly unknown[] };
}

interface Answer {
  readonly response?: { readonly patchType?: string; readonly patch?: string };
}

/**
 * Applies a webhook's response to the review's pod as the API server does; both arguments are JSON. Removes pepr's
 * marker annotation. Throws if the patch is missing or does not apply.
 */
export function readPatchedPod(review: string, answer: string): PatchedPod {
  const { patchType, patch } = (JSON.parse(answer) as Answer).response ?? {};
  if (patchType !== "JSONPatch" || patch === undefined) throw new Error(`no patch: ${answer.slice(0, 500)}`);
  const { object } = (JSON.parse(review) as { readonly request: { readonly object: PatchedPod } }).request;
  const operations = JSON.parse(Buffer.from(patch, "base64").toString()) as Operation[];
  const failures = applyPatch(object, operations).filter((failure) => failure !== null);
  if (failures.length > 0) throw new AggregateError(failures, "the patch does not fit the pod");
  delete object.metadata.annotations?.["bench.pepr.dev/injector"];
  return object;
}

/** The additions to a validator's pod, as input for peers that make the same patch. */
export interface Addition {
  /** The labels that select validator pods. */
  readonly selector: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly volumes: readonly unknown[];
  readonly container: unknown;
}

type Strings = Readonly<Record<string, string>>;

function added(before: Strings = {}, after: Strings = {}): Strings {
  return Object.fromEntries(Object.entries(after).filter(([name]) => !Object.hasOwn(before, name)));
}

/** Returns a webhook's additions to the pod in `review`, a JSON string. */
export function readAddition(review: string, after: PatchedPod): Addition {
  const before = (JSON.parse(review) as { readonly request: { readonly object: PatchedPod } }).request.object;
  return {
    selector: { [labels.nodeType]: "Validator" },
    labels: added(before.metadata.labels, after.metadata.labels),
    annotations: added(before.metadata.annotations, after.metadata.annotations),
    volumes: (after.spec.volumes ?? []).slice(before.spec.volumes?.length ?? 0),
    container: after.spec.containers.at(-1),
  };
}
