/**
 * Runs in namespaces of its own, where /etc/resolv.conf names a DNS server on loopback. Prints as JSON what the agent
 * makes of a good name beside six dead ones, and what it and the C library make of other names.
 */
import { lookup } from "node:dns/promises";
import { peerProbe } from "../../../agent/core/PeerProbe.ts";
import { PeerProbes } from "../../../agent/core/PeerProbes.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";
import { systemRandom as random } from "../../../lib/runtime/Random.ts";
import { DnsServer } from "../../../testkit/network/DnsServer.ts";

const dns = await DnsServer.start(53);
const { signal } = new AbortController();
const dead = [1, 2, 3, 4, 5, 6].map((index) => `dead${index}.example`);
for (const name of dead) dns.names.set(name, "silence");
const known = [
  "good.example",
  "core.val.svc.test",
  "core.other.svc.test",
  "core.other",
  "a.b.c",
  "a.b.c.svc.test",
  "alias",
];
for (const [index, name] of known.entries()) dns.names.set(name, `192.0.2.${index + 1}`);

const [agent, library] = [new Map<string, unknown>(), new Map<string, unknown>()];
for (const host of process.argv.slice(2)) {
  agent.set(
    host,
    await peerProbe.resolve(host, signal).then(
      ([ip]) => ip,
      () => null,
    ),
  );
  library.set(
    host,
    await lookup(host, 4).then(
      ({ address }) => address,
      () => null,
    ),
  );
}

const { promise, resolve } = Promise.withResolvers<void>();
const nameOf = (address: string) => ({ address, passphrases: [] });
const probes: PeerProbes = new PeerProbes({
  clock,
  random,
  probe: peerProbe,
  settings: { loopbackPeers: false },
  onChange: () => {
    if (Object.keys(probes.get("names", nameOf("good.example"))).length > 0) resolve();
  },
});
probes.want("names", [...dead, "good.example"].map(nameOf));
await Promise.race([probes.run(signal), promise]);
const { failure, ips } = probes.get("names", nameOf("good.example"));
const result = {
  good: { value: ips, failure },
  agent: Object.fromEntries(agent),
  library: Object.fromEntries(library),
};
process.stdout.write(JSON.stringify(result), () => process.exit(0));
