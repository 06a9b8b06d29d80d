import { compareText } from "../../../lib/contract/Peer.ts";
import { addressFault, isIpv4 } from "../../../lib/contract/ipv4.ts";
import { Memo } from "../../../lib/memo/Memo.ts";
import type { ObservedSlice } from "../read/readEndpointSlice.ts";
import { areDistinct, dropStale, type ObservedAddress } from "./dropStale.ts";
import { leaveOut, type NoEntry } from "./omissions.ts";

/** Breaks ties by address and pod. */
function compareEndpoints(a: ObservedAddress, b: ObservedAddress): number {
  if (a.ip === b.ip && a.port === b.port) return compareText(a.pod ?? "", b.pod ?? "");
  return compareText(`${a.ip}:${a.port}`, `${b.ip}:${b.port}`);
}

/** Undefined if any of these addresses is usable. */
function explainSpecial(slices: readonly ObservedSlice[], loopbackPeers: boolean): NoEntry | undefined {
  const faults = slices
    .flatMap(({ endpoints }) => endpoints)
    .filter(({ address, terminating }) => !terminating && isIpv4(address))
    .map(({ address }) => addressFault(address, loopbackPeers));
  const [first] = faults;
  if (first === undefined || faults.includes(undefined)) return undefined;
  return leaveOut("special-address", `its Service has an unusable address: ${first}`);
}

function explain(slices: readonly ObservedSlice[], loopbackPeers: boolean): NoEntry {
  const holding = slices.filter((slice) => slice.endpoints.length > 0);
  const ofType = (type: string): ObservedSlice[] => holding.filter((slice) => slice.addressType === type);
  if (slices.length === 0) return leaveOut("no-service");
  if (holding.length === 0) return leaveOut("no-address");
  const ipv4 = ofType("IPv4");
  if (ipv4.length === 0) return leaveOut(ofType("IPv6").length > 0 ? "ipv6-only" : "hostname-only");
  if (ipv4.every((slice) => slice.port === undefined)) return leaveOut("no-peer-port");
  if (ipv4.every((slice) => slice.endpoints.every((endpoint) => endpoint.terminating)))
    return leaveOut("terminating");
  return explainSpecial(ipv4, loopbackPeers) ?? leaveOut("no-address", "it has no usable address");
}

function addressesIn(slice: ObservedSlice, loopbackPeers: boolean): readonly ObservedAddress[] {
  const { addressType, namespace, resourceVersion, creationTimestamp } = slice;
  if (addressType !== "IPv4") return [];
  return slice.endpoints.flatMap(({ address: ip, pod, port = slice.port, serving, terminating }) => {
    if (port === undefined || terminating || !isIpv4(ip)) return [];
    if (addressFault(ip, loopbackPeers) !== undefined) return [];
    return { namespace, pod, ip, port, serving, advertised: false, resourceVersion, creationTimestamp };
  });
}

const addressesOfSlices = new Memo<readonly ObservedAddress[]>();

/**
 * The usable addresses of one Service: IPv4, ready or not (validators need each other to become ready),
 * not terminating, and possible for a validator (addressFault). Each pod appears once; see dropStale.
 */
export function findEndpoints(
  slices: readonly ObservedSlice[],
  loopbackPeers: boolean,
): readonly ObservedAddress[] | NoEntry {
  const found = slices.flatMap((slice) =>
    addressesOfSlices.get(slice, [loopbackPeers], () => addressesIn(slice, loopbackPeers)),
  );
  if (found.length === 0) return explain(slices, loopbackPeers);
  return areDistinct(found) ? found : dropStale(found.sort(compareEndpoints));
}
