export interface CertificateSource {
  /** True if the API server can call this replica. */
  ready(): boolean;
  /** Keeps the certificate up to date until the signal aborts. */
  run(signal: AbortSignal): Promise<void>;
}
