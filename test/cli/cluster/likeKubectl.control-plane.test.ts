import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { after, before, describe, test } from "node:test";
import { runCommandLine } from "../../../cli/runCommandLine.ts";
import { findBinaries } from "../../control-plane/binaries.ts";
import { useControlPlane } from "../../control-plane/useControlPlane.ts";
import { clusterForms, TrustServer } from "../../lab/servers/TrustServer.ts";
import { RecordedTerminal } from "../../lab/RecordedTerminal.ts";
import { ConnectProxy } from "../../lab/servers/ConnectProxy.ts";

const control = await useControlPlane(import.meta.url);

type Environment = Readonly<Record<string, string>>;

/** The server's message for a missing pod or a forbidden request. */
const serverWords = /pods "nobody" (?:not found|is forbidden: User "[^"]+")/;

describe("the command line beside kubectl", { skip: control.skip }, () => {
  let directory: string;
  let kubectl: string;
  let proxy: ConnectProxy;

  const file = (name: string): string => join(directory, name);

  async function askKubectl(environment: Environment, options: readonly string[]): Promise<string> {
    return new Promise((resolve) => {
      const env = { PATH: process.env["PATH"], HOME: directory, ...environment };
      execFile(kubectl, ["get", "pod", "nobody", ...options], { env }, (_error, _stdout, stderr) =>
        resolve(stderr),
      );
    });
  }

  async function askOurs(environment: Environment, options: readonly string[]): Promise<string> {
    const terminal = new RecordedTerminal("", { PATH: process.env["PATH"], HOME: directory, ...environment });
    await runCommandLine(["explain", "nobody", ...options], terminal);
    return terminal.remarks;
  }

  /** Expects kubectl and the CLI to get `answer` from the server, or no response if it is undefined. */
  async function expectBoth(
    answer: string | undefined,
    environment: Environment,
    ...options: readonly string[]
  ) {
    const [theirs, ours] = [await askKubectl(environment, options), await askOurs(environment, options)];
    assert.equal(serverWords.exec(theirs)?.[0], answer, `kubectl: ${theirs}`);
    assert.equal(serverWords.exec(ours)?.[0], answer, `ours: ${ours}`);
  }

  const found = 'pods "nobody" not found';
  const refused = (user: string): string => `pods "nobody" is forbidden: User "${user}"`;

  interface Parts {
    readonly cluster?: object;
    readonly user?: object;
    readonly name?: string;
    readonly current?: string;
  }

  /** Writes a kubeconfig with one context, cluster and user, all called `name`. */
  async function write(path: string, { cluster, user, name = "real", current }: Parts): Promise<string> {
    const authority = Buffer.from(control.ca).toString("base64");
    const content = {
      apiVersion: "v1",
      kind: "Config",
      clusters: [
        { name, cluster: { server: control.url, "certificate-authority-data": authority, ...cluster } },
      ],
      users: [{ name, user: user ?? { token: control.token } }],
      contexts: [{ name, context: { cluster: name, user: name } }],
      ...(current === undefined ? {} : { "current-context": current }),
    };
    await writeFile(file(path), JSON.stringify(content));
    return file(path);
  }

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), "like-kubectl-"));
    kubectl = join((await findBinaries(process.env)) ?? "", "kubectl");
    proxy = await ConnectProxy.start(new URL(control.url));
  });

  after(async () => {
    proxy?.close();
    if (directory) await rm(directory, { recursive: true });
  });

  test("takes several files of KUBECONFIG together: the first that has a name counts, a missing one is passed over", async () => {
    const first = await write("first", { current: "real" });
    const second = await write("second", { user: { token: "wrong" }, current: "other" });
    const other = await write("other", { name: "other", cluster: { server: "https://127.0.0.1:1" } });
    const KUBECONFIG = [file("missing"), first, second, other].join(delimiter);
    await expectBoth(found, { KUBECONFIG });
    await expectBoth(undefined, { KUBECONFIG }, "--context", "other");
    await expectBoth(undefined, { KUBECONFIG }, "--context", "nowhere");
    await expectBoth(found, { KUBECONFIG: other }, "--kubeconfig", first);
  });

  test("trusts the system's certificate authorities where the kubeconfig names none", async () => {
    const cluster = { "certificate-authority-data": undefined };
    const KUBECONFIG = await write("system", { cluster, current: "real" });
    await expectBoth(undefined, { KUBECONFIG });
    await writeFile(file("ca.pem"), control.ca);
    const environment = { KUBECONFIG, SSL_CERT_FILE: file("ca.pem") };
    assert.equal(serverWords.exec(await askKubectl(environment, []))?.[0], found);
    // Start a new process, because each process reads the system's certificates only once.
    const env = { PATH: process.env["PATH"], HOME: directory, ...environment };
    const own = promisify(execFile)(process.execPath, ["cli/main.ts", "explain", "nobody"], { env });
    await assert.rejects(own, ({ stderr }: { readonly stderr: string }) => stderr.includes(found));
  });

  test("kubectl trusts the same forms of a cluster as the programs do in trust.test.ts", async (t) => {
    const server = await TrustServer.start("HTTP/2");
    t.after(() => server.close());
    for (const [what, form] of Object.entries(clusterForms)) {
      await writeFile(file("form"), server.kubeconfig(form));
      const env = { HOME: directory, KUBECONFIG: file("form") };
      const said = await promisify(execFile)(kubectl, ["get", "--raw", "/version"], { env }).then(
        ({ stdout }) => stdout,
        String,
      );
      assert.match(said, form.isRefused ? /x509: certificate/ : /"minor"/, what);
    }
  });

  test("asks as another user", async () => {
    const KUBECONFIG = await write("as", { current: "real" });
    await expectBoth(refused("jane"), { KUBECONFIG }, "--as", "jane");
    const user = { token: control.token, as: "jane", "as-groups": ["system:masters"], "as-uid": "1" };
    const grouped = await write("grouped", { user, current: "real" });
    await expectBoth(found, { KUBECONFIG: grouped });
    const groups = { "as-user-extra": { "example.org/team": ["a", "b"] }, "as-groups": ["a", "b"] };
    const extra = await write("extra", { user: { ...user, ...groups }, current: "real" });
    await expectBoth(refused("jane"), { KUBECONFIG: extra });
  });

  test("reads a token's file that ends with a newline", async () => {
    await writeFile(file("token"), `${control.token}\n`);
    const KUBECONFIG = await write("token-file", { user: { tokenFile: "token" }, current: "real" });
    await expectBoth(found, { KUBECONFIG });
  });

  test("runs a credential plugin that wants KUBERNETES_EXEC_INFO and reads standard input to its end", async () => {
    const apiVersion = "client.authentication.k8s.io/v1";
    const credential = { apiVersion, kind: "ExecCredential", status: { token: control.token } };
    const script = `#!/bin/sh\ncat > /dev/null\ncase "$KUBERNETES_EXEC_INFO" in *'"interactive":false'*) echo '${JSON.stringify(credential)}';; *) exit 3;; esac\n`;
    await writeFile(file("plugin"), script, { mode: 0o755 });
    const exec = { apiVersion, command: "./plugin", interactiveMode: "Never" };
    const KUBECONFIG = await write("exec", { user: { exec }, current: "real" });
    await expectBoth(found, { KUBECONFIG });
  });

  test("goes through proxy-url, and through HTTPS_PROXY but for what NO_PROXY names", async () => {
    // The server's certificate has this name, and only the proxy knows where it is.
    const server = `https://kubernetes.default.svc:${new URL(control.url).port}`;
    const named = await write("proxy-url", { cluster: { server, "proxy-url": proxy.url }, current: "real" });
    await expectBoth(found, { KUBECONFIG: named });
    const KUBECONFIG = await write("proxied", { cluster: { server }, current: "real" });
    await expectBoth(found, { KUBECONFIG, HTTPS_PROXY: proxy.url });
    assert.equal(proxy.asked.length >= 4, true, "both went through the proxy, twice");
    await expectBoth(undefined, { KUBECONFIG, HTTPS_PROXY: proxy.url, NO_PROXY: "10.0.0.0/8,.svc" });
    const direct = await write("direct", { current: "real" });
    await expectBoth(found, { KUBECONFIG: direct, HTTPS_PROXY: "http://127.0.0.1:1" });
  });

  test("completes commands and options where kubectl completes, in bash, zsh and fish alike", async () => {
    const main = join(import.meta.dirname, "../../../dist/cli.js");
    const terminal = new RecordedTerminal();
    await runCommandLine(["completion"], terminal);
    await writeFile(file("kubectl_complete-stellar_peers"), terminal.output, { mode: 0o755 });
    await writeFile(file("kubectl-stellar_peers"), `#!/bin/sh\nexec node ${main} "$@"\n`, { mode: 0o755 });
    const env = { HOME: directory, PATH: [directory, process.env["PATH"]].join(delimiter) };
    const complete = async (...words: readonly string[]): Promise<string> =>
      (await promisify(execFile)(kubectl, ["__complete", "stellar-peers", ...words], { env })).stdout;
    assert.match(await complete("st"), /^status\tShow the whole fleet/);
    assert.match(await complete("status", "--wa"), /^--watch\n/);
  });

  test("asks an http: server, as of kubectl proxy", async () => {
    const child = spawn(kubectl, ["proxy", "--port=0", "--kubeconfig", control.kubeconfig]);
    try {
      const [line] = (await once(child.stdout, "data")) as [Buffer];
      const [address = ""] = /127\.0\.0\.1:\d+/.exec(line.toString()) ?? [];
      const plain = { server: `http://${address}`, "certificate-authority-data": undefined };
      const KUBECONFIG = await write("plain", { cluster: plain, user: {}, current: "real" });
      await expectBoth(found, { KUBECONFIG });
    } finally {
      child.kill();
    }
  });
});
