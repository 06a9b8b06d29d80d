import type { CoreModel } from "./CoreModel.ts";
import type { Links } from "./Links.ts";
import type { QuorumSets } from "./QuorumSets.ts";

/** Running Cores with one quorum set that hear the same members of it. */
export interface Listeners {
  readonly cores: readonly CoreModel[];
  readonly heard: readonly CoreModel[];
  readonly threshold: number;
}

/** The Cores that this validator's votes reach, and that pass them on. */
function audienceOf(voter: CoreModel, links: Links, sets: QuorumSets): ReadonlySet<CoreModel> {
  const reached = new Set([voter]);
  for (const core of reached)
    for (const next of links.neighbours(core))
      if (!reached.has(next) && sets.relays(next, voter)) reached.add(next);
  return reached;
}

/** The running validators, in lists of those whose votes reach the same Cores. */
function* findAudiences(links: Links, sets: QuorumSets) {
  for (const alike of sets.votersByRelays) {
    const left = new Set(alike.filter(({ running }) => running));
    for (const first of left) {
      const audience = audienceOf(first, links, sets);
      const voters = [...audience].filter((core) => left.has(core));
      for (const voter of voters) left.delete(voter);
      yield { voters, audience };
    }
  }
}

/** Sorts the running Cores by the votes that they hear through authenticated peers. */
export function findListeners(cores: Iterable<CoreModel>, links: Links, sets: QuorumSets): Listeners[] {
  const audiences = [...findAudiences(links, sets)];
  const heardBy = new Map<CoreModel, number[]>();
  for (const core of cores) if (core.running) heardBy.set(core, []);
  for (const [index, { audience }] of audiences.entries())
    for (const core of audience) heardBy.get(core)?.push(index);
  const found: Listeners[] = [];
  for (const [{ members, threshold }, sameSet] of Map.groupBy(heardBy.keys(), (core) => sets.of(core)))
    for (const alike of Map.groupBy(sameSet, (core) => heardBy.get(core)?.join() || core).values()) {
      const indexes = alike.slice(0, 1).flatMap((core) => heardBy.get(core) ?? []);
      const voters = indexes.flatMap((index) => audiences[index]?.voters ?? []);
      found.push({ cores: alike, heard: voters.filter((voter) => members.has(voter)), threshold });
    }
  return found;
}
