import { isTroubled, type Network, type Validator } from "./Fleet.ts";

/** A validator's position. The center is 0, 0. */
export interface Place {
  readonly x: number;
  readonly y: number;
  /** In radians, clockwise from the right. */
  readonly angle: number;
}

/** The fields that determine a validator's group. */
export type Member = Pick<Validator, "cluster" | "namespace">;

/** Each linked cluster is a group, and so is each local namespace. */
export function groupOf({ cluster, namespace }: Member): string {
  return cluster || namespace;
}

/** The validators of one group, side by side. */
interface Arc {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

/** The places of validators on a circle, in pixels. */
export interface Ring {
  readonly radius: number;
  /** Distance between neighboring validators along the circle. */
  readonly spacing: number;
  /** In the order of the validators. */
  readonly places: readonly Place[];
  /** Empty if there is only one group, or if the groups are small. */
  readonly arcs: readonly Arc[];
}

/** Minimum average group size for drawing arcs. */
const worthAnArc = 3;

const wanted = 26;
const smallest = 115;
const largest = 225;

interface Group {
  readonly name: string;
  readonly count: number;
}

function groupsOf(validators: readonly Member[]): readonly Group[] {
  const groups: Group[] = [];
  for (const validator of validators) {
    const name = groupOf(validator);
    const last = groups.at(-1);
    if (last?.name === name) groups[groups.length - 1] = { name, count: last.count + 1 };
    else groups.push({ name, count: 1 });
  }
  return groups;
}

/**
 * Spreads validators evenly over a circle, with gaps between groups if they are large enough. Positions depend only on
 * the order: the same validators get the same places, and adding one moves the others by at most three places.
 */
export function layOutRing(validators: readonly Member[]): Ring {
  const groups = groupsOf(validators);
  const gap = groups.length > 1 && validators.length >= worthAnArc * groups.length ? 1 : 0;
  const slots = validators.length + groups.length * gap;
  const radius = slots < 2 ? 0 : Math.min(largest, Math.max(smallest, (slots * wanted) / (2 * Math.PI)));
  const angleOf = (slot: number): number => (slot / slots) * 2 * Math.PI - Math.PI / 2;
  const places: Place[] = [];
  const arcs: Arc[] = [];
  let slot = 0;
  for (const { name, count } of groups) {
    if (gap > 0) arcs.push({ name, start: angleOf(slot - 0.5), end: angleOf(slot + count - 0.5) });
    for (let index = 0; index < count; index++, slot++) {
      const angle = angleOf(slot);
      places.push({ x: radius * Math.cos(angle), y: radius * Math.sin(angle), angle });
    }
    slot += gap;
  }
  return { radius, spacing: (2 * Math.PI * radius) / Math.max(1, slots), places, arcs };
}

/** Distance in pixels between the centers of adjacent labels. */
export const labelSpacing = 13;

const longest = 18;

/** Truncates a name in the middle, because validator names usually differ at the end. */
export function shorten(name: string, most = longest): string {
  const characters = Array.from(name);
  if (characters.length <= most) return name;
  const half = (most - 1) / 2;
  return [...characters.slice(0, Math.floor(half)), "…", ...characters.slice(-Math.ceil(half))].join("");
}

/** Indices of the validators linked to the validator at `index`. */
export function neighborsOf({ connected, missing }: Network, index: number): ReadonlySet<number> {
  const links = [...connected, ...missing].filter((link) => link.includes(index));
  return new Set(links.map(([from, to]) => (from === index ? to : from)));
}

/**
 * Labels all validators if they fit. Otherwise labels the chosen validator, failing validators and the chosen
 * validator's neighbors, skipping labels that would overlap.
 */
export function chooseLabels(network: Network, ring: Ring, chosen: number): ReadonlySet<number> {
  const { validators } = network;
  const all = validators.map((_, index) => index);
  const step = ring.spacing * (1 + 16 / Math.max(1, ring.radius));
  if (validators.length < 2 || step >= labelSpacing) return new Set(all);
  const failing = all.filter((index) => isTroubled(validators[index]?.state ?? "unknown"));
  const neighbors = chosen < 0 ? [] : neighborsOf(network, chosen);
  const labels = new Set<number>();
  const apart = Math.ceil(labelSpacing / step);
  for (const index of [...(chosen < 0 ? [] : [chosen]), ...failing, ...neighbors]) {
    const isFree = [...labels].every((other) => {
      const distance = Math.abs(other - index);
      return Math.min(distance, all.length - distance) >= apart;
    });
    if (isFree) labels.add(index);
  }
  return labels;
}
