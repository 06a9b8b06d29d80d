import { existsSync, readFileSync, statSync } from "node:fs";
import { BlockList, isIP } from "node:net";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { load } from "js-yaml";
import { KubeConfig, type User } from "../../lib/kube/clientNode.ts";
import { readList, readRecord, readText } from "../../lib/contract/readFields.ts";
import type { KubeConnection, KubeCredentials } from "../../lib/kube/KubeConnection.ts";
import { loadKubeconfigFile } from "../../lib/kube/loadKubeConnection.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { ConfigurationError } from "../../lib/runtime/exitCodes.ts";
import type { Terminal } from "../Command.ts";
import { connectWith } from "./connectWith.ts";
import { type ExecConfig, ExecPlugin } from "./ExecPlugin.ts";
import { OidcToken } from "./OidcToken.ts";

/** Selects the cluster and the user, like kubectl's options with the same names. */
export interface ClusterChoice {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly as?: string | undefined;
}

type Environment = Terminal["environment"];

type Headers = KubeCredentials["headers"];

/** The cluster that kubectl would use, and how to connect to it. */
export interface ClusterAccess {
  readonly config: KubeConfig;
  readonly namespace: string;
  readonly connection: KubeConnection;
  /** As the kubeconfig has them. */
  readonly names: { readonly context: string; readonly cluster: string };
}

/** A user, including the fields that client-node drops. */
interface KubeconfigUser extends User {
  readonly impersonation?: Headers;
}

/** Resolves a plugin's relative path against the kubeconfig's directory. */
function placePlugin(user: User, path: string): User {
  const exec = user.exec as ExecConfig | undefined;
  if (!exec || !/[\\/]/.test(exec.command)) return user;
  return { ...user, exec: { ...exec, command: resolve(dirname(path), exec.command) } };
}

/**
 * Impersonation headers other than the user name (client-go, impersonatingRoundTripper in transport/round_trippers.go).
 */
function impersonationOf(user: Readonly<Record<string, unknown>> | undefined): Headers {
  const [groups, uid] = [readList(user?.["as-groups"]).map(String), readText(user?.["as-uid"])];
  const extra = Object.entries(readRecord(user?.["as-user-extra"]) ?? {}).map(
    ([key, values]) =>
      [`impersonate-extra-${encodeURIComponent(key).toLowerCase()}`, readList(values).map(String)] as const,
  );
  return {
    ...(groups.length > 0 && { "impersonate-group": groups }),
    ...(uid !== undefined && { "impersonate-uid": uid }),
    ...Object.fromEntries(extra),
  };
}

/** A cluster's configuration for credential plugins (ExecConfig.Config in client-go's clientcmd/client_config.go). */
function pluginConfigOf(cluster: Readonly<Record<string, unknown>> | undefined): unknown {
  const extensions = readList(cluster?.["extensions"]).map((entry) => readRecord(entry));
  return extensions.find((entry) => entry?.["name"] === "client.authentication.k8s.io/exec")?.["extension"];
}

function loadFile(path: string): KubeConfig {
  try {
    const config = loadKubeconfigFile(path);
    const text = readRecord(load(readFileSync(path, "utf8")));
    const find = (kind: "cluster" | "user", name: string) => {
      const entries = readList(text?.[`${kind}s`]).map((entry) => readRecord(entry));
      return readRecord(entries.find((entry) => entry?.["name"] === name)?.[kind]);
    };
    config.clusters = config.clusters.map((cluster) => ({
      ...cluster,
      pluginConfig: pluginConfigOf(find("cluster", cluster.name)),
    }));
    config.users = config.users.map((user) => ({
      ...placePlugin(user, path),
      impersonation: impersonationOf(find("user", user.name)),
    }));
    return config;
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    throw new ConfigurationError([`${path} can't be used to reach the API server: ${detail}`]);
  }
}

function firstOfEachName<T extends { readonly name: string }>(entries: readonly T[]): T[] {
  return [...new Map(entries.toReversed().map((entry) => [entry.name, entry])).values()];
}

/**
 * Merges kubeconfig files. The first file to define a name or the current context wins (client-go,
 * clientcmd.ClientConfigLoadingRules).
 */
function loadFiles(choice: ClusterChoice, environment: Environment): KubeConfig | undefined {
  const listed = (environment["KUBECONFIG"] ?? "").split(delimiter).filter((path) => path !== "");
  const usual = join(environment["HOME"] ?? homedir(), ".kube", "config");
  const present = (listed.length > 0 ? listed : [usual]).filter(
    (path) => existsSync(path) && statSync(path).size > 0,
  );
  const files = (choice.kubeconfig === undefined ? present : [choice.kubeconfig]).map(loadFile);
  if (files.length === 0) return undefined;
  const config = new KubeConfig();
  config.loadFromOptions({
    clusters: firstOfEachName(files.flatMap(({ clusters }) => clusters)),
    contexts: firstOfEachName(files.flatMap(({ contexts }) => contexts)),
    users: firstOfEachName(files.flatMap(({ users }) => users)),
    currentContext: files.map(({ currentContext }) => currentContext).find(Boolean),
  });
  return config;
}

function loadAny(choice: ClusterChoice, environment: Environment): KubeConfig {
  const config = loadFiles(choice, environment);
  if (config) return config;
  if (!environment["KUBERNETES_SERVICE_HOST"])
    throw new ConfigurationError(["there is no kubeconfig; give one with --kubeconfig FILE or KUBECONFIG"]);
  const pod = new KubeConfig();
  pod.loadFromCluster();
  return pod;
}

function chooseContext(config: KubeConfig, name: string | undefined) {
  const chosen = name ?? config.getCurrentContext();
  const context = config.getContextObject(chosen);
  const cluster = context && config.getCluster(context.cluster);
  if (cluster) return { cluster, context, user: config.getUser(context.user) };
  const known = config.getContexts().map((one) => one.name);
  const problem = chosen
    ? `there is no context ${chosen} with a cluster`
    : "the kubeconfig has no current context";
  throw new ConfigurationError([
    `${problem}; choose one with --context: ${known.join(", ") || "there is none"}`,
  ]);
}

/** Auth providers that kubectl dropped in 1.26 ("no Auth Provider found for name"), and their replacements. */
const removedProviders: ReadonlyMap<string, string> = new Map([
  ["azure", "kubelogin"],
  ["gcp", "gke-gcloud-auth-plugin"],
]);

function providerOf(user: User | null): string | undefined {
  return readText(readRecord(user?.authProvider)?.["name"]);
}

function checkProvider(user: User): void {
  const provider = providerOf(user);
  const plugin = removedProviders.get(provider ?? "");
  if (plugin !== undefined)
    throw new ConfigurationError([
      `user ${user.name} signs in with the auth-provider ${provider}, which kubectl no longer has; use the credential plugin ${plugin}`,
    ]);
}

function family(address: string): "ipv4" | "ipv6" {
  return isIP(address) === 6 ? "ipv6" : "ipv4";
}

function isInSubnet(host: string, subnet: string): boolean {
  const [network = "", prefix = ""] = subnet.split("/");
  if (isIP(host) === 0 || isIP(network) !== isIP(host)) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(prefix), family(network));
  return list.check(host, family(host));
}

function isExcepted(
  { host, port }: { readonly host: string; readonly port: string },
  entry: string,
): boolean {
  if (entry === "*") return true;
  if (entry.includes("/")) return isInSubnet(host, entry);
  const [, name = "", ownPort] =
    /^\[?(.*?)\]?(?::(\d+))?$/.exec(isIP(entry) === 6 ? `[${entry}]` : entry) ?? [];
  if (ownPort !== undefined && ownPort !== port) return false;
  const suffix = name.replace(/^\*/, "");
  return host === suffix || host.endsWith(suffix.startsWith(".") ? suffix : `.${suffix}`);
}

/**
 * Chooses the proxy from HTTPS_PROXY, HTTP_PROXY and NO_PROXY as kubectl does (golang.org/x/net/http/httpproxy):
 * NO_PROXY may contain subnets, and loopback addresses never use a proxy.
 */
function chooseProxy(server: URL, environment: Environment): string | undefined {
  const read = (name: string): string | undefined => environment[name] || environment[name.toLowerCase()];
  const proxy = read(server.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY");
  const host = server.hostname.replace(/^\[|\]$/g, "").toLowerCase();
  if (!proxy || host === "localhost" || host === "::1" || isInSubnet(host, "127.0.0.0/8")) return undefined;
  const port = server.port || (server.protocol === "https:" ? "443" : "80");
  const exceptions = (read("NO_PROXY") ?? "").toLowerCase().split(",");
  const isDirect = exceptions
    .map((entry) => entry.trim())
    .some((entry) => entry && isExcepted({ host, port }, entry));
  if (isDirect) return undefined;
  return proxy.includes("://") ? proxy : `http://${proxy}`;
}

/**
 * The cluster and the user that kubectl would use. `answers`: standard input is a terminal, so a credential plugin can
 * prompt the user. @throws ConfigurationError
 */
export function readKubeconfig(
  choice: ClusterChoice,
  environment: Environment,
  answers = false,
): ClusterAccess {
  const choose = () => chooseContext(loadAny(choice, environment), choice.context);
  const { cluster, context, user } = choose();
  if (user) checkProvider(user);
  if (!/^https?:\/\//i.test(cluster.server) || !URL.canParse(cluster.server))
    throw new ConfigurationError([
      `${cluster.server} is not a valid server URL; write it as https://HOST:PORT`,
    ]);
  const proxyUrl = cluster.proxyUrl ?? chooseProxy(new URL(cluster.server), environment);
  const { exec, authProvider, impersonation = {}, ...rest }: KubeconfigUser = user ?? { name: "nobody" };
  const isOidc = user !== null && providerOf(user) === "oidc";
  const config = new KubeConfig();
  config.loadFromClusterAndUser(
    {
      ...cluster,
      ...(proxyUrl === undefined ? {} : { proxyUrl }),
      // client-node requires this for http: servers, such as `kubectl proxy`.
      skipTLSVerify: cluster.skipTLSVerify || cluster.server.startsWith("http:"),
    },
    {
      ...rest,
      ...(isOidc ? {} : { authProvider }),
      ...(choice.as === undefined ? {} : { impersonateUser: choice.as }),
    },
  );
  if (isOidc) config.addAuthenticator(new OidcToken(() => choose().user ?? user, systemClock));
  const plugin =
    exec &&
    new ExecPlugin({
      exec: exec as ExecConfig,
      cluster,
      environment,
      answers,
      clock: systemClock,
    });
  if (plugin) config.addAuthenticator(plugin);
  const headers = config.getCurrentUser()?.impersonateUser ? impersonation : {};
  const connection = connectWith(config, headers, () => plugin?.renew());
  const names = { context: context.name, cluster: cluster.name };
  return { config, namespace: context.namespace || "default", connection, names };
}
