/** Metrics of discovery. */
export interface DiscoveryMetrics {
  /** A new view: peers by network, and omitted validators by reason. */
  viewUpdated(
    peersByNetwork: ReadonlyMap<string, number>,
    omissionsByReason: ReadonlyMap<string, number>,
  ): void;
  /** Milliseconds since the view last matched the API, reported at each check; infinite without a view. */
  aged(milliseconds: number): void;
  /** The peers of the view changed. */
  changed(): void;
  /** Requests for `kind` started to fail, or work again. */
  failing(kind: string, failing: boolean): void;
  /** Discovery now uses this source. */
  sourceChanged(source: "stellarnodes" | "endpointslices"): void;
}
