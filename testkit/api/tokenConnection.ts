import type { KubeConnection } from "../../lib/kube/KubeConnection.ts";

/** The API server at `url`, with the rights of this token. `ca` is PEM. */
export function tokenConnection({
  url,
  ca,
  token,
}: {
  readonly url: string;
  readonly ca: string;
  readonly token: string;
}): KubeConnection {
  return {
    server: new URL(url),
    credentials: async () => ({ tls: { ca }, headers: { authorization: `Bearer ${token}` } }),
    invalidate: () => undefined,
  };
}
