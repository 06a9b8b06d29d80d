import { load } from "js-yaml";
import { names } from "../../../lib/contract/names.ts";
import { type Fields, readFields } from "../../../lib/contract/readFields.ts";
import type { KubeConnection } from "../../../lib/kube/KubeConnection.ts";
import type { Secret } from "../../../lib/kube/KubeObject.ts";
import { type LinkFault, faultOf } from "./LinkFault.ts";

/** How to reach another cluster's list, as `kubectl stellar-peers link` prints it. */
export interface Link {
  readonly connection: KubeConnection;
  /** The list's ConfigMap in that cluster. */
  readonly list: { readonly namespace: string; readonly name: string };
  /** Mirror all validators, because their pods' addresses can be reached. Otherwise only those marked `external`. */
  readonly mirrorsAll: boolean;
  /** When its token expires, in milliseconds since 1970; undefined if never. */
  readonly expiresAt: number | undefined;
}

/** The entry of this name in a list of the kubeconfig. */
function findEntry(list: unknown, name: unknown, field: string): Fields {
  const entries = Array.isArray(list) ? list.map(readFields) : [];
  return readFields(entries.find((entry) => entry["name"] === name)?.[field]);
}

/**
 * The only fields that a link's kubeconfig may have for its server and user. Anything else would name a program, a file
 * or a proxy of the webhook's pod, or weaken TLS.
 */
const allowed = new Set(["server", "certificate-authority-data", "tls-server-name", "token"]);

/** The last second that RFC 3339 can express. */
const endOfTime = Date.UTC(9999, 11, 31, 23, 59, 59) / 1_000;

/** The expiry in a JSON Web Token (RFC 7519), in milliseconds since 1970. After the year 9999 means never. */
function readExpiry(token: string): number | undefined {
  try {
    const claims = Buffer.from(token.split(".")[1] ?? "", "base64url").toString("utf8");
    const { exp } = readFields(JSON.parse(claims));
    return typeof exp === "number" && exp <= endOfTime ? Math.max(exp, 0) * 1_000 : undefined;
  } catch {
    return undefined;
  }
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value.trim() : "";
}

function connect(cluster: Fields, token: string, server: URL): KubeConnection {
  const ca = Buffer.from(textOf(cluster["certificate-authority-data"]), "base64").toString("utf8");
  const servername = textOf(cluster["tls-server-name"]);
  const tls = { ...(ca && { ca }), ...(servername && { servername }) };
  const credentials = { tls, headers: { authorization: `Bearer ${token}` } };
  return { server, credentials: async () => credentials, invalidate: () => undefined };
}

function readKubeconfig(text: string): Pick<Link, "connection" | "expiresAt"> & { namespace: string } {
  const config = readFields(load(text));
  const context = findEntry(config["contexts"], config["current-context"], "context");
  const cluster = findEntry(config["clusters"], context["cluster"], "cluster");
  const user = findEntry(config["users"], context["user"], "user");
  const server = URL.parse(textOf(cluster["server"]));
  const token = textOf(user["token"]);
  if (server?.protocol !== "https:" || token === "")
    throw new Error("its kubeconfig must have a current context with an https server and a token");
  const other = Object.keys({ ...cluster, ...user }).filter((field) => !allowed.has(field));
  if (other.length > 0) throw new Error(`its kubeconfig must not have ${other.join(", ")}`);
  const namespace = textOf(context["namespace"]) || names.namespace;
  return { connection: connect(cluster, token, server), expiresAt: readExpiry(token), namespace };
}

/** Reads the Secret of a link, or explains why it can't be used. */
export function readLink({ data = {} }: Secret): Link | LinkFault {
  const decode = (key: string): string =>
    Buffer.from(data[key] ?? "", "base64")
      .toString("utf8")
      .trim();
  try {
    const { namespace, ...rest } = readKubeconfig(decode("kubeconfig"));
    const name = decode("configMap") || names.configMap;
    return { ...rest, list: { namespace, name }, mirrorsAll: decode("validators") === "all" };
  } catch (error) {
    // Further lines of a YAML error quote the text, and so the token.
    const [cause] = (error instanceof Error ? error.message : String(error)).split("\n");
    return faultOf("bad-secret", cause);
  }
}
