import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { compareWritten, type ObservedSlice, readEndpointSlice } from "./readEndpointSlice.ts";
import { readLoadBalancer } from "./readLoadBalancer.ts";
import { readStellarNode } from "./readStellarNode.ts";
import type { Cache } from "../../../lib/kube/reflector/ReflectorSet.ts";
import { Memo } from "../../../lib/memo/Memo.ts";

/** Makes a function that reads the objects of a cache, each version once. */
function reader<T>(read: (object: KubeObject) => T | undefined): (cache: Cache) => T[] {
  const known = new Memo<T | undefined>();
  return ({ reflector }) => {
    const all: T[] = [];
    for (const object of reflector.items().values()) {
      const value = known.get(object, [], () => read(object));
      if (value !== undefined) all.push(value);
    }
    return all;
  };
}

export const nodesIn = reader(readStellarNode);

export const slicesIn = reader(readEndpointSlice);

export const balancersIn = reader(readLoadBalancer);

/** The latest version of each slice: two watches may deliver the same one. */
export function latest(lists: readonly (readonly ObservedSlice[])[]): readonly ObservedSlice[] {
  const filled = lists.filter(({ length }) => length > 0);
  if (filled.length < 2) return filled[0] ?? [];
  const versions = Map.groupBy(filled.flat(), ({ name, namespace }) => `${namespace}/${name}`);
  return [...versions.values()].map((all) => all.reduce((a, b) => (compareWritten(a, b) < 0 ? b : a)));
}
