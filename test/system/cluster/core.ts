/**
 * The container entry point of a fake Core. It uses Core's defaults: admin HTTP on 127.0.0.1:11626, peers on 11625.
 * QUORUM names the pods of the quorum set, more than half of which must agree. It listens only after START_SECONDS, and
 * HTTP_HOST moves the admin HTTP to another address.
 */
import { hostname } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { majority } from "../../../testkit/core/fake/Consensus.ts";
import { FakeCore } from "../../../testkit/core/fake/FakeCore.ts";
import { TcpNetwork } from "./TcpNetwork.ts";

const peerPort = 11_625;
const { POD_IP: ip = "127.0.0.1", NETWORK_PASSPHRASE: passphrase = "", QUORUM = "" } = process.env;
const { HTTP_HOST: httpHost = "127.0.0.1", START_SECONDS = "0" } = process.env;
for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => process.exit(0));
await delay(Number(START_SECONDS) * 1_000);
const members = QUORUM.split(",").filter((name) => name !== "");
const network = new TcpNetwork({
  clock: systemClock,
  port: peerPort,
  members,
  threshold: majority(members.length),
});
const core = new FakeCore({
  clock: systemClock,
  network,
  name: hostname(),
  address: `${ip}:${peerPort}`,
  passphrase,
  httpPort: 11_626,
  httpHost,
});
await core.start();
await network.listen();
console.log(`fake Core ${hostname()} at ${ip}`);
