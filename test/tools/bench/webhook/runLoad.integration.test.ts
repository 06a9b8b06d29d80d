import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "node:test";
import { runLoad } from "../../../../tools/bench/webhook/runLoad.ts";
import { issueAuthority, issueLeaf } from "../../../../webhook/tls/CertificateAuthority.ts";

it("the load goes on over a new connection if the server closes one", async (test) => {
  const directory = await mkdtemp(join(tmpdir(), "load-"));
  test.after(() => rm(directory, { recursive: true, force: true }));
  const authority = await issueAuthority(Date.now());
  const leaf = await issueLeaf(authority, ["127.0.0.1"]);
  const [ca, body] = [join(directory, "ca"), join(directory, "body")];
  await writeFile(ca, authority.certificate);
  await writeFile(body, "{}");
  let requests = 0;
  const server = createServer({ cert: leaf.certificate, key: leaf.privateKey }, (request, response) => {
    requests += 1;
    if (requests === 2) request.socket.destroy();
    else response.end('{"patch":""}');
  }).listen(0, "127.0.0.1");
  test.after(() => server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const { allCalls } = await runLoad({ port, path: "/", ca, body, connections: 1, warm: 0, seconds: 1 });
  assert.equal(allCalls, requests - 2);
});
