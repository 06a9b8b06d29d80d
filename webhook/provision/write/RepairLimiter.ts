import { hash } from "node:crypto";
import { isPortLabel } from "../../../lib/contract/validatorServices.ts";
import type { ConfigMap, RoleBinding } from "../../../lib/kube/KubeObject.ts";
import { copiedAnnotations } from "../plan/list/listIntegrity.ts";
import { objectId, type ProvisionAction } from "../plan/ProvisionAction.ts";

/** A token bucket for each object: this many repairs at once, then one every `interval` milliseconds. */
const burst = 5;

const interval = 30_000;

/** Milliseconds after which an object without a write is forgotten. */
const memory = 3_600_000;

interface Repairs {
  /** The last written content. */
  readonly content: string;
  readonly left: number;
  /** When `left` was computed, in monotonic milliseconds. */
  readonly at: number;
  /** `left` reached 0, and has not refilled completely since. */
  readonly contested: boolean;
}

/**
 * Limits repairs, but not other writes. A write is a repair if its content was written before: someone else must have
 * changed or deleted the object since. A few repairs of an object follow at once, then one in 30 s, so that a tenant
 * who keeps changing it causes little load. All times are monotonic milliseconds.
 */
export class RepairLimiter {
  readonly #objects = new Map<string, Repairs>();
  readonly #digests = new WeakMap<object, string>();

  /** Returns false if the action is a repair that must wait. */
  admits(action: ProvisionAction, now: number): boolean {
    const repairs = this.#objects.get(objectId(action.object));
    return repairs?.content !== this.#contentOf(action) || refilled(repairs, now).left >= 1;
  }

  /** Notes that the action waits. */
  withheld(action: ProvisionAction, now: number): void {
    const place = objectId(action.object);
    const repairs = this.#objects.get(place);
    if (repairs) this.#objects.set(place, { ...refilled(repairs, now), contested: true });
  }

  /** Notes an attempt, before its outcome is known. */
  tried(action: ProvisionAction, now: number): void {
    const place = objectId(action.object);
    const repairs = this.#objects.get(place);
    if (!repairs || repairs.content !== this.#contentOf(action)) return;
    const { left, ...rest } = refilled(repairs, now);
    this.#objects.set(place, { ...rest, left: left - 1 });
  }

  /** Notes a successful write. */
  done(action: ProvisionAction, now: number): void {
    for (const [place, { at }] of this.#objects) if (now - at > memory) this.#objects.delete(place);
    const place = objectId(action.object);
    const before = this.#objects.get(place) ?? { left: burst, at: now, contested: false };
    this.#objects.set(place, { ...refilled(before, now), content: this.#contentOf(action) });
  }

  /** Places that others keep changing, or did until recently. */
  contested(now: number): ReadonlySet<string> {
    const found = [...this.#objects].filter(([, repairs]) => refilled(repairs, now).contested);
    return new Set(found.map(([place]) => place));
  }

  /** Milliseconds until the first of these places may be repaired; Infinity without any. */
  untilNext(places: Iterable<string>, now: number): number {
    const waits = [...places].map((place) => {
      const repairs = this.#objects.get(place);
      return repairs ? Math.max(0, (1 - refilled(repairs, now).left) * interval) : 0;
    });
    return Math.min(Infinity, ...waits);
  }

  /** Ignores labels and annotations that others may have added. */
  #contentOf({ verb, object }: ProvisionAction): string {
    if (verb === "delete") return "";
    const { data, subjects, spec } = object as ConfigMap & Partial<RoleBinding> & { readonly spec?: unknown };
    const ports = Object.entries(object.metadata.labels ?? {}).filter(([label]) => isPortLabel(label));
    const rest = JSON.stringify([copiedAnnotations(object), subjects, spec, ports]);
    return `${data ? this.#digestOf(data) : ""} ${rest}`;
  }

  /** Copies share the list's data. */
  #digestOf(data: Readonly<Record<string, string>>): string {
    const known = this.#digests.get(data);
    if (known !== undefined) return known;
    const digest = hash("sha256", JSON.stringify(data));
    this.#digests.set(data, digest);
    return digest;
  }
}

function refilled<T extends Pick<Repairs, "left" | "at" | "contested">>(repairs: T, now: number): T {
  const left = Math.min(burst, repairs.left + (now - repairs.at) / interval);
  return { ...repairs, left, at: now, contested: repairs.contested && left < burst };
}
