import { addressFault, isIpv4 } from "../../../lib/contract/ipv4.ts";
import { port } from "../../../lib/contract/settings/settingKinds.ts";
import { isHostname } from "../../../lib/contract/settings/staticPeers.ts";
import type { OmissionReason } from "../../../lib/contract/status/statusCodes.ts";
import { leaveOut, type NoEntry } from "./omissions.ts";

/** Where others reach a validator. Without a port, it is the pod's. */
export interface AdvertisedHost {
  /** IPv4 address or hostname. */
  readonly host: string;
  readonly port?: number | undefined;
}

type AdvertisedAddress =
  /** The address of the validator's pod. */
  | { readonly use: "pod" }
  | ({ readonly use: "host" } & AdvertisedHost)
  | ({ readonly use: "none" } & NoEntry);

function useNone(reason: OmissionReason, detail?: string): AdvertisedAddress {
  return { use: "none", ...leaveOut(reason, detail) };
}

function useHost({ host, port }: AdvertisedHost, loopbackPeers: boolean): AdvertisedAddress {
  const fault = isIpv4(host) ? addressFault(host, loopbackPeers) : undefined;
  if (fault === undefined) return { use: "host", host, port };
  return useNone("special-address", `it advertises an unusable address: ${fault}`);
}

/** `IPv4` or `IPv4:port`. A label can't have a colon, so it has an underscore. */
function readAddress(text: string): AdvertisedHost | undefined {
  const [host = "", portText, ...rest] = text.split(/[:_]/);
  const number = portText === undefined ? undefined : port().parse(portText);
  const valid = isIpv4(host) && rest.length === 0 && (portText === undefined || number !== undefined);
  return valid ? { host, port: number } : undefined;
}

export function isExternal(advertise: string | undefined): boolean {
  return advertise?.toLowerCase() === "external";
}

/**
 * Resolves `advertise-address`: absent or `pod`, `external` (the load balancer's address or hostname, and its port), or
 * an IPv4 address with or without a port. If it can't be resolved, the validator is left out; its pod's address would
 * be wrong, since the annotation says that others can't reach it.
 */
export function resolveAdvertisedAddress(
  advertise: string | undefined,
  external: AdvertisedHost | undefined,
  loopbackPeers: boolean,
): AdvertisedAddress {
  if (advertise === undefined || advertise.toLowerCase() === "pod") return { use: "pod" };
  if (isExternal(advertise)) {
    if (external === undefined) return useNone("no-external-ip");
    if (isIpv4(external.host) || isHostname(external.host)) return useHost(external, loopbackPeers);
    const address = JSON.stringify(external.host);
    return useNone("no-external-ip", `its external address ${address} is neither IPv4 nor a hostname`);
  }
  const given = readAddress(advertise);
  if (given) return useHost(given, loopbackPeers);
  const value = JSON.stringify(advertise);
  return useNone(
    "bad-advertise-address",
    `advertise-address ${value} is not pod, external, an IPv4 address or IPv4:port`,
  );
}
