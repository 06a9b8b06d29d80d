import { createSign } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";

export interface TokenSecret {
  readonly namespace: string;
  readonly secret: string;
  readonly account: string;
  /** The service account's UID. */
  readonly uid: string;
}

function encode(value: object): string {
  return Buffer.from(JSON.stringify(value)).toString("base64url");
}

/**
 * The token that kube-controller-manager puts into a Secret of type kubernetes.io/service-account-token, signed with
 * the key of the control plane in this folder. The API server takes it once the Secret holds it.
 */
export async function secretToken(directory: string, token: TokenSecret): Promise<string> {
  const { namespace, secret, account, uid } = token;
  const claims = {
    iss: "kubernetes/serviceaccount",
    sub: `system:serviceaccount:${namespace}:${account}`,
    "kubernetes.io/serviceaccount/namespace": namespace,
    "kubernetes.io/serviceaccount/secret.name": secret,
    "kubernetes.io/serviceaccount/service-account.name": account,
    "kubernetes.io/serviceaccount/service-account.uid": uid,
  };
  const content = `${encode({ alg: "ES256", typ: "JWT" })}.${encode(claims)}`;
  const key = await readFile(join(directory, "service-accounts.key"), "utf8");
  const signature = createSign("sha256").update(content).sign({ key, dsaEncoding: "ieee-p1363" });
  return `${content}.${signature.toString("base64url")}`;
}
