import type { Agent } from "node:http";
import type { LookupFunction } from "node:net";

/** TLS options for the connection to the API server. */
export interface TlsMaterial {
  readonly ca?: string | Buffer;
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
  /** The name to verify instead of the address. */
  readonly servername?: string;
  readonly rejectUnauthorized?: boolean;
  /** Resolves the server's name instead of `dns.lookup`. */
  readonly lookup?: LookupFunction;
}

export interface KubeCredentials {
  readonly tls: TlsMaterial;
  /** Headers of each request, with names in lower case, such as `authorization`. */
  readonly headers: Readonly<Record<string, string | string[]>>;
  /** client-node's HTTP/1.1 agent, if a proxy or an `http:` address rules out a direct TLS connection. */
  readonly agent?: Agent;
}

/** The API server's address, and the client's credentials. */
export interface KubeConnection {
  /** Its path is prepended to the path of each call. */
  readonly server: URL;
  /**
   * Getting credentials may wait for a user to sign in. No deadline applies, and errors reach the caller as they are.
   */
  readonly interactive?: boolean;
  /** Current credentials, at most a minute behind their files. Rejects if the files can't be read. */
  credentials(): Promise<KubeCredentials>;
  /** The server rejected the credentials (401): read them again for the next call. */
  invalidate(): void;
}
