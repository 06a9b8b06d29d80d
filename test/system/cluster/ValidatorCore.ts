import { knownPassphrases } from "../../../lib/contract/networks.ts";
import {
  coreConfiguration,
  type CoreIdentity,
  makeCoreIdentity,
} from "../../../testkit/core/real/coreConfiguration.ts";

/** The Core of a run's validators. */
export interface ValidatorCore {
  readonly image: string;
  /** Returns a real Core's configuration for the named validator. Absent for the fake Core, which needs none. */
  readonly configuration?: (name: string) => string;
}

/** The first three validators, which exist throughout the run. Two of them must agree. */
export const quorum = ["alpha", "beta", "gamma"];

/**
 * Returns a real Core if `realImage` is set, otherwise the fake Core. Real Cores form one private network with the test
 * network's passphrase, because the run's StellarNodes name that network.
 */
export function chooseCore(fakeImage: string, realImage: string | undefined): ValidatorCore {
  if (realImage === undefined) return { image: fakeImage };
  const identities = new Map(quorum.map((name) => [name, makeCoreIdentity(name)]));
  const identityOf = (name: string): CoreIdentity => {
    const identity = identities.get(name) ?? makeCoreIdentity(name);
    identities.set(name, identity);
    return identity;
  };
  return {
    image: realImage,
    configuration: (name) =>
      coreConfiguration({
        identity: identityOf(name),
        quorum: quorum.map(identityOf),
        passphrase: knownPassphrases.get("testnet") ?? "",
        httpPort: 11_626,
        peerPort: 11_625,
      }),
  };
}
