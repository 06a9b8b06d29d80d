import type { AuditedWrite } from "./auditLog.ts";

/** Known bounds on the time of an event, in milliseconds since 1970. */
interface Moment {
  readonly earliest: number;
  readonly latest: number;
}

/** A period in which a validator was present. `to` is infinite if it still is. */
export interface Presence {
  readonly name: string;
  readonly from: Moment;
  readonly to: Moment;
}

/** A request to suspend or resume a validator. The audit log shows whether and when it took effect. */
export interface SuspensionAsk {
  readonly name: string;
  readonly suspended: boolean;
  /** Milliseconds since 1970. */
  readonly at: number;
}

const never: Moment = { earliest: Infinity, latest: Infinity };

/**
 * Returns the periods in which each validator was present. Uses storage order, because concurrent calls may return in a
 * different order. A killed server can lose a write's audit line, and then only the no-op retry is logged. So a change
 * may date back to the first request for it after the previous change.
 */
export function findPresences(
  writes: readonly AuditedWrite[],
  asks: readonly SuspensionAsk[],
): readonly Presence[] {
  const found = new Map<string, Presence[]>();
  for (const { answered, at, object, resource } of writes) {
    if (resource !== "stellarnodes" || !object) continue;
    const { name = "" } = object.metadata;
    const suspended = object.spec?.suspended === true;
    const presences = found.get(name) ?? [];
    found.set(name, presences);
    const last = presences.at(-1);
    const present = last?.to === never;
    if (present !== suspended) continue;
    const before = (present ? last.from.latest : last?.to.latest) ?? 0;
    const asked = asks.filter((ask) => ask.name === name && ask.suspended === suspended && ask.at > before);
    const moment = { earliest: Math.min(at, ...asked.map((ask) => ask.at)), latest: answered };
    if (present) presences[presences.length - 1] = { ...last, to: moment };
    else presences.push({ name, from: moment, to: never });
  }
  return [...found.values()].flat();
}
