import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { RequestOptions } from "node:https";
import { text } from "node:stream/consumers";
import type { Authenticator, Cluster } from "../../lib/kube/clientNode.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Terminal } from "../terminal/Terminal.ts";
import { SignInError } from "./SignInError.ts";

/** `users[].user.exec` of a kubeconfig (client.authentication.k8s.io/v1). */
export interface ExecConfig {
  readonly apiVersion?: string;
  readonly command: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
  readonly installHint?: string;
  readonly provideClusterInfo?: boolean;
  /** `IfAvailable` by default. */
  readonly interactiveMode?: string;
}

/** A cluster with its plugin configuration: the kubeconfig extension `client.authentication.k8s.io/exec`. */
export interface PluginCluster extends Cluster {
  readonly pluginConfig?: unknown;
}

interface ExecCredential {
  readonly status?: {
    readonly expirationTimestamp?: string;
    readonly token?: string;
    readonly clientCertificateData?: string;
    readonly clientKeyData?: string;
  };
}

/** Timeout in milliseconds for a non-interactive plugin: long enough to sign in with a browser. */
const timeoutMs = 120_000;

/** The cluster information that kubectl passes to plugins (ConfigToExecCluster in client-go's rest/exec.go). */
function describeCluster(cluster: PluginCluster): object {
  const { server, caData, caFile, skipTLSVerify, tlsServerName, proxyUrl, pluginConfig } = cluster;
  return {
    server,
    "certificate-authority-data": caData ?? (caFile && readFileSync(caFile, "base64")),
    "insecure-skip-tls-verify": skipTLSVerify,
    "tls-server-name": tlsServerName,
    "proxy-url": proxyUrl,
    config: pluginConfig,
  };
}

interface PluginOptions {
  readonly exec: ExecConfig;
  readonly cluster: PluginCluster;
  readonly environment: Terminal["environment"];
  /** Standard input is a terminal. */
  readonly answers: boolean;
  readonly clock: Clock;
}

/**
 * Runs a kubeconfig's credential plugin as kubectl does. client-node does not set KUBERNETES_EXEC_INFO, which plugins
 * require, and leaves standard input open, which makes them hang.
 */
export class ExecPlugin implements Authenticator {
  readonly #options: PluginOptions;
  #credential: Promise<ExecCredential> | undefined;

  constructor(options: PluginOptions) {
    this.#options = options;
  }

  isAuthProvider(): boolean {
    return true;
  }

  async applyAuthentication(_user: unknown, options: RequestOptions): Promise<void> {
    const known = this.#current();
    let { status = {} } = await known;
    if (Date.parse(status.expirationTimestamp ?? "") <= this.#options.clock.now()) {
      this.#forget(known);
      ({ status = {} } = await this.#current());
    }
    const { token, clientCertificateData: cert, clientKeyData: key } = status;
    if (cert) Object.assign(options, { cert, key });
    if (token) options.headers = Object.assign({}, options.headers, { Authorization: `Bearer ${token}` });
  }

  /** The server has refused the credential: the next request gets a new one. */
  renew(): void {
    this.#credential = undefined;
  }

  /** All requests share one run. After a failure, the next request retries. */
  #current(): Promise<ExecCredential> {
    if (this.#credential) return this.#credential;
    const running = this.#run();
    this.#credential = running;
    running.catch(() => this.#forget(running));
    return running;
  }

  /** Drops the credential, unless another request has already replaced it. */
  #forget(credential: Promise<ExecCredential>): void {
    if (this.#credential === credential) this.#credential = undefined;
  }

  #info(interactive: boolean): string {
    const { cluster, exec } = this.#options;
    const { apiVersion = "client.authentication.k8s.io/v1", provideClusterInfo = false } = exec;
    const spec = { interactive, ...(provideClusterInfo && { cluster: describeCluster(cluster) }) };
    return JSON.stringify({ apiVersion, kind: "ExecCredential", spec });
  }

  async #run(): Promise<ExecCredential> {
    const { answers, environment, exec } = this.#options;
    const { command, args, env, installHint = "", interactiveMode } = exec;
    if (interactiveMode === "Always" && !answers)
      throw new SignInError(
        `the kubeconfig's credential plugin ${command} needs your input: run this in a terminal`,
      );
    const isInteractive = answers && interactiveMode !== "Never";
    const own = Object.fromEntries((env ?? []).map(({ name, value }) => [name, value]));
    const child = spawn(command, [...(args ?? [])], {
      env: { ...environment, ...own, KUBERNETES_EXEC_INFO: this.#info(isInteractive) },
      // The user needs to see the plugin's messages, such as where to sign in.
      stdio: [isInteractive ? "inherit" : "ignore", "pipe", "inherit"],
      ...(isInteractive ? {} : { timeout: timeoutMs }),
    });
    try {
      const [output] = await Promise.all([text(child.stdout), once(child, "close")]);
      if (child.exitCode !== 0) throw new Error(`it exited with ${child.exitCode ?? child.signalCode}`);
      return JSON.parse(output) as ExecCredential;
    } catch (error) {
      const detail = error instanceof Error ? error.message : String(error);
      throw new SignInError(
        `the kubeconfig's credential plugin ${command} failed: ${detail}. ${installHint}`.trim(),
      );
    }
  }
}
