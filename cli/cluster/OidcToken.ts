import type { RequestOptions } from "node:https";
import type { Authenticator, User } from "../../lib/kube/clientNode.ts";
import { readRecord, readText } from "../../lib/contract/readFields.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import { SignInError } from "./SignInError.ts";

/** Seconds since 1970 at which a JWT expires (RFC 7519, exp); 0 if it can't be read. */
function expiryOf(token: string): number {
  try {
    const payload = Buffer.from(token.split(".")[1] ?? "", "base64url").toString("utf8");
    return Number(readRecord(JSON.parse(payload))?.["exp"] ?? 0);
  } catch {
    return 0;
  }
}

/**
 * Signs in with the ID token of a kubeconfig's auth-provider `oidc`. Only kubectl renews it: client-node's own renewal
 * fails (kubernetes-client/javascript 2202), and would not store the new refresh token that kubectl then needs.
 */
export class OidcToken implements Authenticator {
  readonly #readUser: () => User;
  readonly #clock: Pick<Clock, "now">;
  #token = "";

  /** `readUser` rereads the kubeconfig. */
  constructor(readUser: () => User, clock: Pick<Clock, "now">) {
    this.#readUser = readUser;
    this.#clock = clock;
  }

  isAuthProvider(): boolean {
    return true;
  }

  async applyAuthentication(_user: unknown, options: RequestOptions): Promise<void> {
    if (this.#hasExpired()) this.#read();
    options.headers = Object.assign({}, options.headers, { Authorization: `Bearer ${this.#token}` });
  }

  #hasExpired(): boolean {
    return expiryOf(this.#token) * 1_000 <= this.#clock.now();
  }

  #read(): void {
    const { authProvider, name } = this.#readUser();
    const config = readRecord(readRecord(authProvider)?.["config"]);
    this.#token = readText(config?.["id-token"]) ?? "";
    if (this.#hasExpired())
      throw new SignInError(
        `the ID token of user ${name} has expired; kubectl renews it: run kubectl get namespaces, then try again`,
      );
  }
}
