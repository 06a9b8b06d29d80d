import assert from "node:assert/strict";
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { chmod, copyFile, mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, it } from "node:test";
import { settingsByVariable } from "../../lib/contract/settings/readSettings.ts";
import manifest from "../../package.json" with { type: "json" };
import { injectionVariables } from "../../lib/inject/injectionSettings.ts";
import { kubeconfigText } from "../../testkit/api/kubeconfigText.ts";
import { longPatience } from "../../testkit/time/eventually.ts";

/** The bundle, as people run it: it starts in an eighth of the time that the source needs. */
const entry = join(import.meta.dirname, "../../dist/cli.js");
const environment = { PATH: process.env["PATH"] ?? "", HOME: import.meta.dirname };

async function run(args: readonly string[], input = "") {
  const child = spawn(process.execPath, [entry, ...args], { env: environment });
  const ended = once(child, "close");
  child.stdin.end(input);
  const [output, remarks] = await Promise.all([text(child.stdout), text(child.stderr), ended]);
  return { code: child.exitCode, output, remarks };
}

describe("the program", { concurrency: 2 }, () => {
  for (const args of [
    ["--help"],
    ["help"],
    ["help", "status"],
    ["inject", "--help"],
    ["explain", "-h"],
    ["status", "--help"],
  ])
    it(`${args.join(" ")} explains, and ends with 0`, async () => {
      const { code, output, remarks } = await run(args);
      assert.deepEqual([code, remarks], [0, ""]);
      assert.match(output, /^Usage: kubectl stellar-peers/m);
    });

  it("says in one sentence which Node it needs, where an older one is in PATH", async () => {
    const directory = await mkdtemp(join(tmpdir(), "old-node-"));
    const start = async (version: string) => {
      await writeFile(join(directory, "node"), `#!/bin/sh\necho ${version}\n`, { mode: 0o755 });
      // kubectl plugins have no file extension, and an older Node can't load such a module.
      const plugin = join(directory, "kubectl-stellar_peers");
      await copyFile(entry, plugin);
      await chmod(plugin, 0o755);
      const child = spawn(plugin, ["--version"], { env: { PATH: directory } });
      const [output, remarks] = await Promise.all([
        text(child.stdout),
        text(child.stderr),
        once(child, "close"),
      ]);
      return [child.exitCode, output, remarks];
    };
    const sentence = "error: stellar-peers needs Node 22.22 or later (https://nodejs.org)\n";
    try {
      for (const old of ["v18.19.0", "v20.20.2", "v22.21.1"])
        assert.deepEqual(await start(old), [2, "", sentence]);
      for (const recent of ["v22.22.0", "v24.1.0", "v26.10.0"])
        assert.deepEqual(await start(recent), [0, `${recent}\n`, ""]);
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  it("inject --help keeps each setting apart from its default", async () => {
    const { output } = await run(["inject", "--help"]);
    for (const name of Object.keys(settingsByVariable(injectionVariables)))
      assert.match(output, new RegExp(`^  ${name}  `, "m"));
  });

  it("--version", async () => {
    assert.deepEqual(await run(["--version"]), { code: 0, output: `${manifest.version}\n`, remarks: "" });
  });

  const wrong: readonly (readonly [readonly string[], RegExp])[] = [
    [[], /no command given; the commands are check, status, dashboard, explain, inject, link, logs/],
    [["uninject"], /no command "uninject"; did you mean inject\?/],
    [["frobnicate"], /no command "frobnicate"; the commands are check, status, dashboard, explain/],
    [["inject", "--nope"], /no option --nope\n/],
    [["status", "--contxt", "a"], /no option --contxt; did you mean --context\?/],
    [["explain"], /either a pod's name or -f FILE/],
    [["explain", "a", "-f", "b"], /either a pod's name or -f FILE/],
    [["explain", "a", "b"], /specify only one pod/],
    [["explain", "a", "-o", "xml"], /-o xml: must be json, yaml or wide/],
    [["explain", "a", "-o=xml"], /-o xml: must be json, yaml or wide/],
    [["-n", "a", "--kubeconfig=no-such-file", "status"], /no-such-file/],
    [["explain", "a"], /there is no kubeconfig; give one with --kubeconfig/],
    [["status", "validators"], /use -n to specify a namespace/],
    [["status", "--kubeconfig", "no-such-file"], /no-such-file/],
  ];
  for (const [args, message] of wrong)
    it(`${["", ...args].join(" ")} is wrong usage: 2, with nothing on standard output`, async () => {
      const { code, output, remarks } = await run(args);
      assert.deepEqual([code, output], [2, ""]);
      assert.match(remarks, message);
    });

  for (const [when, end] of [
    ["its reader has seen enough", (child: ChildProcessWithoutNullStreams) => child.stdout.destroy()],
    ["its terminal hangs up", (child: ChildProcessWithoutNullStreams) => child.kill("SIGHUP")],
  ] as const)
    it(`logs -f ends as after Ctrl-C when ${when}`, async () => {
      const line = JSON.stringify({
        level: "info",
        time: "2026-03-01T00:00:10Z",
        event: "peers.confirmed",
        msg: "x",
      });
      const server = createServer((_request, response) => {
        const timer = setInterval(() => response.write(`${line}\n`), 10);
        response.once("close", () => clearInterval(timer));
      }).listen(0, "127.0.0.1");
      await once(server, "listening");
      const directory = await mkdtemp(join(tmpdir(), "reader-"));
      const KUBECONFIG = join(directory, "kubeconfig");
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
      await writeFile(KUBECONFIG, kubeconfigText({ url, ca: "", token: "a" }));
      const args = [entry, "logs", "stellar/core-0", "-f"];
      const child = spawn(process.execPath, args, { env: { ...environment, KUBECONFIG } });
      const deadline = setTimeout(() => child.kill("SIGKILL"), longPatience);
      try {
        await once(child.stdout, "data");
        end(child);
        assert.deepEqual(await once(child, "exit"), [0, null]);
      } finally {
        clearTimeout(deadline);
        server.close();
        server.closeAllConnections();
        await rm(directory, { recursive: true });
      }
    });

  it("inject reads standard input, and writes nothing but the result to standard output", async () => {
    const manifest = "# a comment\nkind: ConfigMap\n";
    const { code, output, remarks } = await run(["inject", "-f", "-", "--image", "agent:1"], manifest);
    assert.deepEqual([code, output], [0, manifest]);
    assert.match(remarks, /^standard input: no pods or workloads found/);
  });

  it("a broken manifest fails with 1, the line, and what to do", async () => {
    const { code, output, remarks } = await run(["inject", "-f", "-", "--image", "agent:1"], "a: [\n");
    assert.deepEqual([code, output], [1, ""]);
    assert.match(remarks, /^error: standard input, line 2: .*; correct the YAML and try again\n$/);
  });
});
