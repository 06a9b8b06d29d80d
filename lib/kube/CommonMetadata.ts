import { hash } from "node:crypto";
import { annotations, labels, prefix } from "../contract/names.ts";
import { compareText } from "../contract/Peer.ts";
import type { KubeObject } from "./KubeObject.ts";

type Strings = Readonly<Record<string, string>>;

/** Keys by which deployment tools recognize their objects, and so prune those that the source lacks. */
const trackingKey = new RegExp(
  [
    "^app\\.kubernetes\\.io/instance$",
    "^kubectl\\.kubernetes\\.io/last-applied-configuration$",
    "^(applyset\\.kubernetes\\.io|config\\.k8s\\.io|(configsync|configmanagement)\\.gke\\.io)/",
    "^([^/]+\\.)?(argocd\\.argoproj\\.io|fluxcd\\.io|helm\\.sh|kapp\\.k14s\\.io|objectset\\.rio\\.cattle\\.io)/",
  ].join("|"),
);

/** Argo CD can track by a label of any name (application.instanceLabelKey), so it is also told to keep the object. */
const keptByArgo = {
  "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
  "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
};

/** A Service's slices inherit its labels, and agents would act on these. */
const meaningful: ReadonlySet<string> = new Set(Object.values(labels));

function keepHarmless(given: Strings): Strings {
  const entries = Object.entries(given).filter(
    ([key]) => !trackingKey.test(key) && !meaningful.has(key) && !key.includes(prefix),
  );
  return Object.fromEntries(entries.toSorted(([a], [b]) => compareText(a, b)));
}

function without(all: Strings, keys: readonly string[]): Strings {
  return Object.fromEntries(Object.entries(all).filter(([key]) => !keys.includes(key)));
}

/** Reads the annotation `common-metadata`: `DIGEST;LABEL,…;ANNOTATION,…`, with the keys that were added. */
function readStamp({ metadata }: KubeObject) {
  const stamp = metadata.annotations?.[annotations.commonMetadata] ?? "";
  const [digest = "", labelKeys = "", annotationKeys = ""] = stamp.split(";");
  return { digest, labelKeys: labelKeys.split(","), annotationKeys: annotationKeys.split(",") };
}

/**
 * The chart's commonLabels and commonAnnotations, for objects that are created outside the release. An annotation on
 * each object records what it got. So a changed setting can be undone, and a policy that rewrites a value causes no
 * endless repairs. A key that someone removes by hand returns only with the next write.
 */
export class CommonMetadata {
  readonly #labels: Strings;
  readonly #annotations: Strings;
  /** Empty if there is nothing to add. */
  readonly #digest: string;

  constructor(given: { readonly labels?: Strings; readonly annotations?: Strings } = {}) {
    const [own, stated] = [keepHarmless(given.labels ?? {}), keepHarmless(given.annotations ?? {})];
    const isEmpty = Object.keys({ ...own, ...stated }).length === 0;
    this.#labels = own;
    this.#annotations = isEmpty ? {} : { ...stated, ...keptByArgo };
    this.#digest = isEmpty ? "" : hash("sha256", JSON.stringify([own, this.#annotations])).slice(0, 12);
  }

  /** Whether the object was last written with these labels and annotations. */
  isOn(object: KubeObject): boolean {
    return readStamp(object).digest === this.#digest;
  }

  /** The object with these labels and annotations in place of earlier ones. Its other keys keep their values. */
  addTo<T extends KubeObject>(object: T): T {
    if (this.#digest === "" && this.isOn(object)) return object;
    const { metadata } = object;
    const { labelKeys, annotationKeys } = readStamp(object);
    const own = without(metadata.labels ?? {}, labelKeys);
    const stated = without(metadata.annotations ?? {}, [...annotationKeys, annotations.commonMetadata]);
    const addedLabels = without(this.#labels, Object.keys(own));
    const addedAnnotations = without(this.#annotations, Object.keys(stated));
    const stamp = [this.#digest, Object.keys(addedLabels).join(), Object.keys(addedAnnotations).join()].join(
      ";",
    );
    return {
      ...object,
      metadata: {
        ...metadata,
        labels: { ...own, ...addedLabels },
        annotations: {
          ...stated,
          ...addedAnnotations,
          ...(this.#digest !== "" && { [annotations.commonMetadata]: stamp }),
        },
      },
    };
  }
}

/** The part of an object's annotations that `isOn` reads, for a cache that keeps only some fields. */
export const keptStamp = { [annotations.commonMetadata]: true } as const;
