import assert from "node:assert/strict";
import { it } from "node:test";
import { coreConfiguration } from "../../../../testkit/core/real/coreConfiguration.ts";

const identity = (name: string) => ({ name, seed: `S${name}`, publicKey: `G${name}` });
const quorum = [identity("alpha"), identity("beta"), identity("gamma")];
const rest = { quorum, passphrase: "p", httpPort: 1, peerPort: 2 };

it("a validator of the quorum names itself by its seed's name, the others by their keys", () => {
  const text = coreConfiguration({ identity: identity("beta"), ...rest });
  assert.match(text, /^NODE_SEED="Sbeta beta"$/m);
  assert.match(text, /^VALIDATORS=\["Galpha alpha", "\$beta", "Ggamma gamma"\]$/m);
});

it("a validator that came later trusts the quorum, which does not know it", () => {
  const text = coreConfiguration({ identity: identity("delta"), ...rest });
  assert.match(text, /^VALIDATORS=\["Galpha alpha", "Gbeta beta", "Ggamma gamma"\]$/m);
});

it("knows no peer, and listens only on its own ports", () => {
  const text = coreConfiguration({ identity: identity("delta"), ...rest });
  for (const line of ["KNOWN_PEERS=[]", "HTTP_PORT=1", "PUBLIC_HTTP_PORT=false", "PEER_PORT=2"])
    assert.ok(text.split("\n").includes(line), line);
});

it("requires two thirds of the quorum, or the given share", () => {
  const configuration = { identity: identity("alpha"), ...rest };
  assert.match(coreConfiguration(configuration), /^THRESHOLD_PERCENT=66$/m);
  assert.match(coreConfiguration({ ...configuration, thresholdPercent: 67 }), /^THRESHOLD_PERCENT=67$/m);
});

it("sets the given number of outbound connections and the preferred peers", () => {
  const preferredKeys = ["Gbeta", "Ggamma"];
  const configured = coreConfiguration({
    identity: identity("alpha"),
    ...rest,
    outboundSlots: 2,
    preferredKeys,
  });
  assert.match(configured, /^TARGET_PEER_CONNECTIONS=2$/m);
  assert.match(configured, /^PREFERRED_PEER_KEYS=\["Gbeta","Ggamma"\]$/m);
});

it("requires an outside validator beside an inner set of the quorum", () => {
  const text = coreConfiguration({ identity: identity("alpha"), ...rest, outside: identity("omega") });
  assert.match(text, /^\[QUORUM_SET\]\nTHRESHOLD_PERCENT=100\nVALIDATORS=\["Gomega omega"\]$/m);
  assert.match(text, /^\[QUORUM_SET\.own\]\nTHRESHOLD_PERCENT=66\nVALIDATORS=\["\$alpha", /m);
});
