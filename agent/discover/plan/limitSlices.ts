import { compareText } from "../../../lib/contract/Peer.ts";
import type { ObservedSlice } from "../read/readEndpointSlice.ts";
import { type Gathered, leaveOut } from "./omissions.ts";
import { type CountedNamespaces, explainExclusion } from "./CountedNamespaces.ts";

/** Maximum number of endpoints for each namespace: more than fit into the list (maxListBytes). */
const mostEndpoints = 6_000;

/** Sorts by name. If it sorted by time, each write would change which endpoints count. */
function compareNames(a: ObservedSlice, b: ObservedSlice): number {
  return compareText(a.service, b.service) || compareText(a.name, b.name);
}

/** Limits the slices of one namespace. */
function limit(slices: readonly ObservedSlice[]): Gathered<ObservedSlice> {
  const sorted = slices.toSorted(compareNames);
  let endpoints = 0;
  const beyond = sorted.findIndex((slice) => {
    // Only IPv4 endpoints become entries.
    if (slice.addressType === "IPv4") endpoints += slice.endpoints.length;
    return endpoints > mostEndpoints;
  });
  const first = sorted[beyond];
  if (!first) return { entries: slices, omissions: [] };
  const rest = sorted.length - beyond;
  const detail = `its namespace has more than ${mostEndpoints} endpoints; ${rest} EndpointSlices don't count`;
  const omission = { namespace: first.namespace, name: first.service, ...leaveOut("list-full", detail) };
  return { entries: sorted.slice(0, beyond), omissions: [omission] };
}

/**
 * Limits how many endpoints of a namespace can become entries, because thousands of Services may select the same pods.
 * One omission covers the rest. The order of the slices does not matter, so all agents keep the same ones.
 */
export function limitSlices(
  slices: readonly ObservedSlice[],
  counted: CountedNamespaces,
): Gathered<ObservedSlice> {
  const groups = [...Map.groupBy(slices, ({ namespace }) => namespace)].map(([namespace, group]) =>
    explainExclusion(counted, namespace) === undefined ? limit(group) : { entries: group, omissions: [] },
  );
  return {
    entries: groups.flatMap(({ entries }) => entries),
    omissions: groups.flatMap(({ omissions }) => omissions),
  };
}
