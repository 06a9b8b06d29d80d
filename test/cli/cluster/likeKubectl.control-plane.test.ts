import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { after, before, describe, it } from "node:test";
import { runCommandLine } from "../../../cli/runCommandLine.ts";
import { findBinaries } from "../../../testkit/api/control-plane/binaries.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { clusterForms, TrustServer } from "../../../testkit/network/TrustServer.ts";
import { RecordedTerminal } from "../../../testkit/programs/RecordedTerminal.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import { findTool } from "../../../testkit/process/findTool.ts";
import { SocksProxy } from "../../../testkit/network/SocksProxy.ts";
import { ConnectProxy } from "../../../testkit/network/ConnectProxy.ts";

const control = await useControlPlane(import.meta.url);

const microsocks = findTool("microsocks");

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

  it("takes several files of KUBECONFIG together: the first that has a name counts, a missing one is passed over", async () => {
    const first = await write("first", { current: "real" });
    const second = await write("second", { user: { token: "wrong" }, current: "other" });
    const other = await write("other", { name: "other", cluster: { server: "https://127.0.0.1:1" } });
    const KUBECONFIG = [file("missing"), first, second, other].join(delimiter);
    await expectBoth(found, { KUBECONFIG });
    await expectBoth(undefined, { KUBECONFIG }, "--context", "other");
    await expectBoth(undefined, { KUBECONFIG }, "--context", "nowhere");
    await expectBoth(found, { KUBECONFIG: other }, "--kubeconfig", first);
  });

  it("trusts the system's certificate authorities where the kubeconfig names none", async () => {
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

  it("kubectl trusts the same forms of a cluster as the programs do in trust.test.ts", async (t) => {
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

  it("asks as another user", async () => {
    const KUBECONFIG = await write("as", { current: "real" });
    await expectBoth(refused("jane"), { KUBECONFIG }, "--as", "jane");
    const user = { token: control.token, as: "jane", "as-groups": ["system:masters"], "as-uid": "1" };
    const grouped = await write("grouped", { user, current: "real" });
    await expectBoth(found, { KUBECONFIG: grouped });
    const groups = { "as-user-extra": { "example.org/team": ["a", "b"] }, "as-groups": ["a", "b"] };
    const extra = await write("extra", { user: { ...user, ...groups }, current: "real" });
    await expectBoth(refused("jane"), { KUBECONFIG: extra });
  });

  it("reads a token's file that ends with a newline", async () => {
    await writeFile(file("token"), `${control.token}\n`);
    const KUBECONFIG = await write("token-file", { user: { tokenFile: "token" }, current: "real" });
    await expectBoth(found, { KUBECONFIG });
  });

  it("runs a credential plugin that wants KUBERNETES_EXEC_INFO and reads standard input to its end", async () => {
    const apiVersion = "client.authentication.k8s.io/v1";
    const credential = { apiVersion, kind: "ExecCredential", status: { token: control.token } };
    const script = `#!/bin/sh\ncat > /dev/null\ncase "$KUBERNETES_EXEC_INFO" in *'"interactive":false'*) echo '${JSON.stringify(credential)}';; *) exit 3;; esac\n`;
    await writeFile(file("plugin"), script, { mode: 0o755 });
    const exec = { apiVersion, command: "./plugin", interactiveMode: "Never" };
    const KUBECONFIG = await write("exec", { user: { exec }, current: "real" });
    await expectBoth(found, { KUBECONFIG });
  });

  it("goes through proxy-url, and through HTTPS_PROXY but for what NO_PROXY names", async () => {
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

  it("lets a SOCKS proxy resolve the server's name", { skip: microsocks.skip }, async (t) => {
    const socks = await SocksProxy.start(microsocks.path);
    t.after(() => socks.close());
    const server = `https://localhost:${new URL(control.url).port}`;
    const cluster = { server, "proxy-url": socks.url, "tls-server-name": "kubernetes.default.svc" };
    await expectBoth(found, { KUBECONFIG: await write("socks", { cluster, current: "real" }) });
    await eventually("the proxy has logged both", patience, () => socks.asked.length >= 2);
    assert.deepEqual(new Set(socks.asked), new Set(["localhost"]));
  });

  it(
    "trusts the same forms of a cluster through each kind of proxy",
    { skip: microsocks.skip },
    async (t) => {
      const server = await TrustServer.start("HTTP/1.1");
      const proxies = [
        await SocksProxy.start(microsocks.path),
        await ConnectProxy.start(new URL(server.url)),
      ];
      t.after(() => [server, ...proxies].forEach((one) => one.close()));
      for (const { url } of proxies)
        for (const [what, form] of Object.entries(clusterForms)) {
          await writeFile(file("form"), server.kubeconfig(form, { "proxy-url": url }));
          const before = server.paths.length;
          const said = await askOurs({ KUBECONFIG: file("form") }, []);
          assert.equal(server.paths.length === before, form.isRefused === true, `${what}, ${url}: ${said}`);
        }
    },
  );

  it("needs no kubeconfig with --server, --certificate-authority and --token", async () => {
    await writeFile(file("given.pem"), control.ca);
    const rest = ["--certificate-authority", file("given.pem"), "--token", control.token];
    await expectBoth(found, {}, "--server", control.url, ...rest);
    await expectBoth(found, {}, "-s", control.url, ...rest);
    // Here kubectl would try HTTP.
    assert.equal(serverWords.exec(await askOurs({}, ["-s", new URL(control.url).host, ...rest]))?.[0], found);
  });

  it("lets each of these options replace its part of the kubeconfig", async () => {
    const elsewhere = { server: "https://127.0.0.1:1", "tls-server-name": "other.example" };
    const moved = await write("moved", { cluster: elsewhere, current: "real" });
    await expectBoth(found, { KUBECONFIG: moved }, "--server", control.url);
    const exec = {
      apiVersion: "client.authentication.k8s.io/v1",
      command: "false",
      interactiveMode: "Never",
    };
    for (const user of [{ token: "wrong" }, { exec }])
      await expectBoth(
        found,
        { KUBECONFIG: await write("user", { user, current: "real" }) },
        "--token",
        control.token,
      );
    await writeFile(file("given.pem"), control.ca);
    await writeFile(file("other.pem"), clusterForms["another CA"]?.ca ?? "");
    const careless = { "certificate-authority-data": undefined, "insecure-skip-tls-verify": true };
    for (const cluster of [{}, careless]) {
      const KUBECONFIG = await write("trust", { cluster, current: "real" });
      await expectBoth(found, { KUBECONFIG }, "--certificate-authority", file("given.pem"));
      await expectBoth(undefined, { KUBECONFIG }, "--certificate-authority", file("other.pem"));
    }
  });

  it("takes the entries that --cluster and --user name", async () => {
    const cluster = { server: "https://127.0.0.1:1" };
    const wrong = await write("wrong", { name: "wrong", cluster, user: { token: "x" }, current: "wrong" });
    const KUBECONFIG = [wrong, await write("right", {})].join(delimiter);
    await expectBoth(found, { KUBECONFIG }, "--cluster", "real", "--user", "real");
    await expectBoth(undefined, { KUBECONFIG }, "--cluster", "real");
    await expectBoth(undefined, { KUBECONFIG }, "--context", "real", "--user", "missing");
    await expectBoth(found, { KUBECONFIG: file("right") }, "--cluster", "real", "--user", "real");
  });

  it("asks as a member of the groups of --as-group, in place of the kubeconfig's", async () => {
    const user = { token: control.token, as: "jane", "as-groups": ["system:masters"] };
    const KUBECONFIG = await write("groups", { user, current: "real" });
    await expectBoth(refused("jane"), { KUBECONFIG }, "--as-group", "a");
    await expectBoth(found, { KUBECONFIG }, "--as", "joe", "--as-group", "system:masters", "--as-group", "a");
    await expectBoth(undefined, { KUBECONFIG: await write("own", { current: "real" }) }, "--as-group", "a");
  });

  it("gives up after --request-timeout, and sends an http: --server no credentials", async (t) => {
    let heard = "";
    const silent = createServer((socket) =>
      socket.on("data", (data) => (heard += String(data))).on("error", () => undefined),
    );
    await once(silent.listen(0, "127.0.0.1"), "listening");
    t.after(() => silent.close());
    const server = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
    const KUBECONFIG = await write("timeout", { current: "real" });
    assert.match(
      await askOurs({ KUBECONFIG }, ["--server", server, "--request-timeout=700ms"]),
      /\b(700 ms|0\.7 s)/,
    );
    await eventually("the request has arrived", patience, () => heard.includes("\r\n\r\n"));
    assert.doesNotMatch(heard, /authorization/i);
    for (const timeout of ["0", "30", "1m"])
      await expectBoth(found, { KUBECONFIG }, "--request-timeout", timeout);
    await expectBoth(undefined, { KUBECONFIG }, "--request-timeout", "soon");
  });

  it("takes these options before the command, too", async () => {
    const terminal = new RecordedTerminal("", { KUBECONFIG: await write("lead", { current: "real" }) });
    const options = [
      "-s",
      control.url,
      "--token",
      control.token,
      "--user",
      "real",
      "--request-timeout",
      "30",
    ];
    await runCommandLine([...options, "explain", "nobody"], terminal);
    assert.equal(serverWords.exec(terminal.remarks)?.[0], found);
  });

  it("completes commands and options where kubectl completes, in bash, zsh and fish alike", async () => {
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

  it("asks an http: server, as of kubectl proxy", async () => {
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
