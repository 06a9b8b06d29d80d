import { addressFault, isIpv4 } from "../../lib/contract/ipv4.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import { withDeadline } from "../../lib/runtime/withDeadline.ts";
import { OtherNetworkError } from "./askNodeId.ts";
import type { PeerProbe } from "./PeerProbe.ts";
import { type Finding, policyOf, type Question, type Topic } from "./Question.ts";

export interface AskOptions {
  readonly probe: Pick<PeerProbe, "identify" | "resolve">;
  readonly clock: Clock;
  readonly settings: { readonly loopbackPeers: boolean };
}

/** The host's IPs that another host can have. */
async function resolve(
  host: string,
  { probe, settings }: AskOptions,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const found = isIpv4(host) ? [host] : await probe.resolve(host, signal);
  const faults = found.map((ip) => addressFault(ip, settings.loopbackPeers));
  const usable = found.filter((_ip, index) => faults[index] === undefined);
  if (usable.length === 0) throw new Error(faults[0] ?? "it has no IPv4 address");
  return usable;
}

/**
 * Makes one attempt. A Core answers only a HELLO for its own network, so this can confirm a passphrase but never
 * discover one.
 *
 * @throws OtherNetworkError if the Core refuses every passphrase; any other error if nothing answers
 */
export async function askQuestion(
  topic: Topic,
  { address, passphrases }: Question,
  options: AskOptions,
  signal: AbortSignal,
): Promise<Finding> {
  const { clock, probe } = options;
  const [host = "", port = ""] = address.split(":");
  const inTime = <T>(work: (inner: AbortSignal) => Promise<T>): Promise<T> =>
    withDeadline(clock, policyOf(topic).deadlineMs, signal, work);
  if (passphrases.length === 0) return { ips: await inTime((inner) => resolve(host, options, inner)) };
  for (const passphrase of passphrases) {
    try {
      const id = await inTime(async (inner) => {
        // The agent's own Core listens on loopback.
        const [ip] = topic === "own" ? [host] : await resolve(host, options, inner);
        return probe.identify(`${ip}:${port}`, passphrase, inner);
      });
      return { id, passphrase };
    } catch (error) {
      if (!(error instanceof OtherNetworkError)) throw error;
    }
  }
  throw new OtherNetworkError();
}
