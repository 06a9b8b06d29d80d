import { KubeConfig, type User } from "../../lib/kube/clientNode.ts";
import { readRecord, readText } from "../../lib/contract/readFields.ts";
import type { KubeConnection } from "../../lib/kube/KubeConnection.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { ConfigurationError } from "../../lib/runtime/ConfigurationError.ts";
import type { Terminal } from "../Terminal.ts";
import { chooseProxy } from "./chooseProxy.ts";
import { connectWith } from "./connectWith.ts";
import { type ExecConfig, ExecPlugin } from "./ExecPlugin.ts";
import { type KubeconfigUser, loadKubeconfig } from "./loadKubeconfig.ts";
import { OidcToken } from "./OidcToken.ts";

/** Selects the cluster and the user, like kubectl's options with the same names. */
export interface ClusterChoice {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly as?: string | undefined;
}

/** The cluster that kubectl would use, and how to connect to it. */
export interface ClusterAccess {
  readonly config: KubeConfig;
  readonly namespace: string;
  readonly connection: KubeConnection;
  /** The names in the kubeconfig. */
  readonly names: { readonly context: string; readonly cluster: string };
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

/**
 * The cluster and the user that kubectl would use. `answers`: standard input is a terminal, so a credential plugin can
 * prompt the user. @throws ConfigurationError
 */
export function readKubeconfig(
  choice: ClusterChoice,
  environment: Terminal["environment"],
  answers = false,
): ClusterAccess {
  const choose = () => chooseContext(loadKubeconfig(choice.kubeconfig, environment), choice.context);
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
