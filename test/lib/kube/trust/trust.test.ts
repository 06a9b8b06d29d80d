import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, beforeEach, describe, it } from "node:test";
import { openCluster } from "../../../../cli/cluster/openCluster.ts";
import { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import { loadKubeConnection } from "../../../../lib/kube/loadKubeConnection.ts";
import { systemClock as clock } from "../../../../lib/runtime/Clock.ts";
import { readLink } from "../../../../webhook/provision/links/readLink.ts";
import { ConnectProxy } from "../../../../testkit/network/ConnectProxy.ts";
import { RecordedTerminal } from "../../../../testkit/programs/RecordedTerminal.ts";
import { type ClusterForm, clusterForms, TrustServer } from "../../../../testkit/network/TrustServer.ts";

const { signal } = new AbortController();
const directory = await mkdtemp(join(tmpdir(), "trust-"));
after(() => rm(directory, { recursive: true }));

async function write(text: string): Promise<string> {
  const path = join(directory, "kubeconfig");
  await writeFile(path, text);
  return path;
}

for (const protocol of ["HTTP/2", "HTTP/1.1"] as const)
  describe(`a server that speaks ${protocol}`, async () => {
    const server = await TrustServer.start(protocol);
    const proxy = await ConnectProxy.start(new URL(server.url));
    beforeEach(() => void server.paths.splice(0));
    after(() => {
      proxy.close();
      server.close();
    });

    const program = async (text: string) =>
      new HttpKubeApi({ clock, connection: loadKubeConnection({ clock, kubeconfig: await write(text) }) });
    const command = async (text: string) =>
      openCluster({ kubeconfig: await write(text) }, new RecordedTerminal()).api;
    const link = async (text: string) => {
      const data = { kubeconfig: Buffer.from(text).toString("base64") };
      const read = readLink({ apiVersion: "v1", kind: "Secret", metadata: {}, data });
      assert.ok("connection" in read);
      return new HttpKubeApi({ clock, connection: read.connection });
    };
    const clients = {
      "agent and webhook": (form: ClusterForm) => program(server.kubeconfig(form)),
      "a link": (form: ClusterForm) => link(server.kubeconfig(form)),
      "a command": (form: ClusterForm) => command(server.kubeconfig(form)),
      "a command behind a proxy": (form: ClusterForm) =>
        command(server.kubeconfig(form, { "proxy-url": proxy.url })),
    };

    for (const [what, form] of Object.entries(clusterForms))
      it(`is ${form.isRefused ? "refused" : "reached"} with ${what}`, async (t) => {
        for (const [who, open] of Object.entries(clients)) {
          const api = await open(form);
          t.after(() => api.close());
          const asking = api.minorVersion({ signal });
          if (form.isRefused) await assert.rejects(asking, /certificate/, who);
          else assert.equal(await asking.catch(String), 37, who);
          const expected = form.isRefused ? [] : [`${form.path?.replace(/\/$/, "") ?? ""}/version`];
          assert.deepEqual(server.paths.splice(0), expected, who);
        }
      });

    it("is reached by a kubeconfig that names it without https://", async (t) => {
      const form = clusterForms["the root CA"] ?? assert.fail();
      for (const open of [program, command]) {
        const api = await open(server.kubeconfig(form, { server: new URL(server.url).host }));
        t.after(() => api.close());
        assert.equal(await api.minorVersion({ signal }), 37);
      }
    });
  });
