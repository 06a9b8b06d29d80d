import { knownPassphrases, networkOf } from "../../../lib/contract/networks.ts";

/** A Stellar network that validators of a simulated cluster are on. */
export interface SimulatedNetwork {
  /** The name in peers.json. */
  readonly name: string;
  readonly passphrase: string;
  /** The network's fields in a StellarNode's spec. */
  readonly spec: Readonly<Record<string, unknown>>;
}

function publicNetwork(name: string): SimulatedNetwork {
  return { name, passphrase: knownPassphrases.get(name) ?? "", spec: { network: name } };
}

/** A second private network. Only pods that name no network are on it. */
export const hiddenNetwork: SimulatedNetwork = {
  name: networkOf("Lagoon Network ; 2026"),
  passphrase: "Lagoon Network ; 2026",
  spec: {},
};

/** The network that most validators are on. */
export const usualNetwork = publicNetwork("testnet");

/** The networks of a simulated cluster: two of SDF's and a custom one. */
export const networkChoices: readonly SimulatedNetwork[] = [
  usualNetwork,
  publicNetwork("futurenet"),
  {
    name: "harbour",
    passphrase: "Harbour Network ; 2026",
    spec: { network: { custom: "harbour" }, customNetworkPassphrase: "Harbour Network ; 2026" },
  },
];
