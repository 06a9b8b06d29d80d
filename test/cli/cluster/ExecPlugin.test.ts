import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { RequestOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "node:test";
import { ClusterClient } from "../../../cli/cluster/ClusterClient.ts";
import { ExecPlugin } from "../../../cli/cluster/ExecPlugin.ts";
import { readKubeconfig } from "../../../cli/cluster/readKubeconfig.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";

it("a credential plugin that failed once is asked again", async () => {
  const directory = await mkdtemp(join(tmpdir(), "plugin-"));
  const command = join(directory, "plugin");
  const script = `#!/bin/sh\n[ -e "$0.signed-in" ] || { touch "$0.signed-in"; exit 1; }\nprintf '{"status":{"token":"a"}}'\n`;
  await writeFile(command, script, { mode: 0o755 });
  const environment = { PATH: process.env["PATH"] };
  const cluster = { name: "a", server: "https://127.0.0.1", skipTLSVerify: false };
  const plugin = new ExecPlugin({
    exec: { command },
    cluster,
    environment,
    answers: false,
    clock: systemClock,
  });
  try {
    await assert.rejects(plugin.applyAuthentication(undefined, {}), /failed: it exited with 1/);
    const options: RequestOptions = {};
    await plugin.applyAuthentication(undefined, options);
    assert.deepEqual(options.headers, { Authorization: "Bearer a" });
  } finally {
    await rm(directory, { recursive: true });
  }
});

it("a credential that expires while many wait is renewed once for all", async () => {
  const directory = await mkdtemp(join(tmpdir(), "plugin-"));
  const command = join(directory, "plugin");
  const credential = '{"status":{"token":"a","expirationTimestamp":"2030-01-01T00:00:00Z"}}';
  await writeFile(command, `#!/bin/sh\necho >> "$0.runs"\nprintf '${credential}'\n`, { mode: 0o755 });
  const cluster = { name: "a", server: "https://127.0.0.1", skipTLSVerify: false };
  let now = Date.UTC(2029, 0);
  const clock = { ...systemClock, now: () => now };
  const environment = { PATH: process.env["PATH"] };
  const plugin = new ExecPlugin({ exec: { command }, cluster, environment, answers: false, clock });
  try {
    await plugin.applyAuthentication(undefined, {});
    now = Date.UTC(2031, 0);
    await Promise.all(Array.from({ length: 8 }, () => plugin.applyAuthentication(undefined, {})));
    assert.equal(await readFile(`${command}.runs`, "utf8"), "\n\n");
  } finally {
    await rm(directory, { recursive: true });
  }
});

it("a credential plugin gets the cluster as kubectl passes it, with the CA's file and what its entry has for plugins", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "plugin-"));
  t.after(() => rm(directory, { recursive: true }));
  const [command, kubeconfig, ca] = ["plugin", "kubeconfig", "ca.pem"].map((name) => join(directory, name));
  const script = `#!/bin/sh\nprintf '%s' "$KUBERNETES_EXEC_INFO" > "$0.info"\nprintf '{"status":{"token":"a"}}'\n`;
  await writeFile(command ?? "", script, { mode: 0o755 });
  await writeFile(ca ?? "", "a certificate");
  const extension = { gardenClusterIdentity: "landscape" };
  const extensions = [{ name: "client.authentication.k8s.io/exec", extension }];
  const cluster = { server: "https://127.0.0.1", "certificate-authority": "ca.pem", extensions };
  const config = {
    clusters: [{ name: "a", cluster }],
    users: [{ name: "a", user: { exec: { command: "./plugin", provideClusterInfo: true } } }],
    contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    "current-context": "a",
  };
  await writeFile(kubeconfig ?? "", JSON.stringify(config));
  await readKubeconfig({ kubeconfig }, { PATH: process.env["PATH"] }).config.applyToHTTPSOptions({});
  const { spec } = JSON.parse(await readFile(`${command}.info`, "utf8")) as { readonly spec: object };
  assert.deepEqual(spec, {
    interactive: false,
    cluster: {
      server: "https://127.0.0.1",
      "certificate-authority-data": Buffer.from("a certificate").toString("base64"),
      "insecure-skip-tls-verify": false,
      config: extension,
    },
  });
});

it("a credential that the server refuses is replaced for the next call", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "plugin-"));
  t.after(() => rm(directory, { recursive: true }));
  const command = join(directory, "plugin");
  const script = `#!/bin/sh\necho >> "$0.runs"\nprintf '{"status":{"token":"%s"}}' "$(wc -l < "$0.runs" | tr -d ' ')"\n`;
  await writeFile(command, script, { mode: 0o755 });
  const server = createServer(({ headers }, response) => {
    response.statusCode = headers.authorization === "Bearer 2" ? 200 : 401;
    response.end("{}");
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const kubeconfig = join(directory, "kubeconfig");
  const config = {
    clusters: [
      { name: "a", cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } },
    ],
    users: [{ name: "a", user: { exec: { command } } }],
    contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    "current-context": "a",
  };
  await writeFile(kubeconfig, JSON.stringify(config));
  const api = new ClusterClient(readKubeconfig({ kubeconfig }, { PATH: process.env["PATH"] }), {
    clock: systemClock,
  });
  const { signal } = new AbortController();
  try {
    await assert.rejects(api.json({ path: "/" }, { signal }), { status: 401 });
    assert.deepEqual(await api.json({ path: "/" }, { signal }), {});
  } finally {
    api.close();
    server.close();
  }
});

it("a credential plugin may take longer than a call, and is asked again once its token has expired", async () => {
  const tokens: (string | undefined)[] = [];
  const server = createServer(({ headers }, response) => {
    tokens.push(headers.authorization);
    response.end("{}");
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const directory = await mkdtemp(join(tmpdir(), "plugin-"));
  const [plugin, kubeconfig] = [join(directory, "plugin"), join(directory, "kubeconfig")];
  const credential = `{"status":{"token":"%s","expirationTimestamp":"2020-01-01T00:00:00Z"}}`;
  const script = `#!/bin/sh\n[ -e "$0.runs" ] || sleep 2.5\necho >> "$0.runs"\nprintf '${credential}' "$(wc -l < "$0.runs" | tr -d ' ')"\n`;
  await writeFile(plugin, script, { mode: 0o755 });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const config = {
    clusters: [{ name: "a", cluster: { server: url } }],
    users: [
      { name: "a", user: { exec: { apiVersion: "client.authentication.k8s.io/v1", command: plugin } } },
    ],
    contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    "current-context": "a",
  };
  await writeFile(kubeconfig, JSON.stringify(config));
  const api = new ClusterClient(readKubeconfig({ kubeconfig }, { PATH: process.env["PATH"] }), {
    clock: systemClock,
  });
  const { signal } = new AbortController();
  try {
    for (let call = 0; call < 2; call += 1) await api.json({ path: "/" }, { signal, deadline: 2_000 });
    assert.deepEqual(tokens, ["Bearer 2", "Bearer 3"]);
  } finally {
    api.close();
    server.close();
    await rm(directory, { recursive: true });
  }
});
