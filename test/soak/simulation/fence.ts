import { isDeepStrictEqual } from "node:util";
import { annotations, configMapKeys } from "../../../lib/contract/names.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";

interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
  readonly binaryData?: Readonly<Record<string, string>>;
  readonly immutable?: boolean;
}

/** The annotations that a list's writer sets. */
const stated: readonly string[] = [
  annotations.epoch,
  annotations.holder,
  annotations.revision,
  annotations.hash,
];

const highestEpoch = 1_000_000_000;

const keys = /^(peers\.json|peers\.txt|peer_count|revision|peers\.[-._a-zA-Z0-9]+\.txt)$/;

function epochOf(configMap: ConfigMap, form: RegExp): number {
  const text = configMap.metadata.annotations?.[annotations.epoch] ?? "";
  return form.test(text) ? Number(text) : -1;
}

function refuse(allowed: boolean, message: string): void {
  if (!allowed) throw new ApiError({ status: 422, reason: "Invalid", message: `denied request: ${message}` });
}

/** The metadata that agents must not change. Annotations in `free` are exempt. */
function fixedPart({ metadata }: KubeObject, free: readonly string[]): readonly unknown[] {
  const {
    labels = {},
    annotations: all = {},
    ownerReferences = [],
    finalizers = [],
    generateName = "",
  } = metadata;
  const others = Object.entries(all).filter(([name]) => !free.includes(name));
  return [labels, Object.fromEntries(others), ownerReferences, finalizers, generateName];
}

/**
 * Models the chart's two ValidatingAdmissionPolicies for callers that are pods. The policies deny a service account
 * without a pod; the simulation has no such caller.
 */
export const fence = {
  /** Throws if the server would deny the write. */
  publication: (caller: string, before: ConfigMap, after: ConfigMap, lease: Lease | undefined): void => {
    refuse(lease !== undefined, "there is no lease");
    const epoch = epochOf(after, /^(0|[1-9]\d{0,9})$/);
    const stored = epochOf(before, /^\d{1,10}$/);
    refuse((lease?.spec?.holderIdentity ?? "") === caller, `the lease is not held by ${caller}`);
    refuse(epoch === (lease?.spec?.leaseTransitions ?? 0), `epoch ${epoch} is not that of the lease`);
    refuse(epoch >= stored || stored > highestEpoch, `epoch ${epoch} is behind the stored one`);
    refuse(epoch <= highestEpoch, `epoch ${epoch} is above ${highestEpoch}`);
    const { annotations: written = {} } = after.metadata;
    const revision = after.data?.[configMapKeys.revision] ?? "";
    refuse(
      /^\d{1,10}\.(0|[1-9]\d{0,14})$/.test(revision) && revision.startsWith(`${epoch}.`),
      "the revision does not belong to the epoch",
    );
    refuse(written[annotations.revision] === revision, "the annotation revision is not the key");
    refuse(written[annotations.holder] === caller, "the annotation holder is not the writer");
    refuse(/^[0-9a-f]{64}$/.test(written[annotations.hash] ?? ""), "the annotation hash is not a SHA-256");
    refuse(
      isDeepStrictEqual(fixedPart(before, stated), fixedPart(after, stated)),
      "an agent may not change metadata",
    );
    refuse((before.immutable ?? false) === (after.immutable ?? false), "an agent may not change immutable");
    refuse(
      Object.keys(after.data ?? {}).every((key) => keys.test(key)),
      "keys that are no part of a peer list",
    );
    refuse(Object.keys(after.binaryData ?? {}).length === 0, "a peer list has no binaryData");
  },

  lease: (caller: string, before: Lease, after: Lease): void => {
    const [from, to] = [before.spec?.holderIdentity ?? "", after.spec?.holderIdentity ?? ""];
    refuse(to === caller || (to === "" && from === caller), "held by another");
    const expected = (before.spec?.leaseTransitions ?? 0) + (to === "" || to === from ? 0 : 1);
    const transitions = after.spec?.leaseTransitions ?? 0;
    refuse(transitions === expected, "leaseTransitions");
    refuse(transitions <= highestEpoch, `leaseTransitions is above ${highestEpoch}`);
    refuse(
      isDeepStrictEqual(fixedPart(before, []), fixedPart(after, [])),
      "an agent may not change metadata",
    );
    refuse((after.spec?.leaseDurationSeconds ?? Infinity) <= 60, "leaseDurationSeconds must be at most 60");
  },
};
