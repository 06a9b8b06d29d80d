import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:https";
import { it } from "node:test";
import { forwardPort, portClosed } from "../../../cli/cluster/forwardPort.ts";
import { causeOf, PodAsker } from "../../../cli/cluster/PodAsker.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { issueAuthority, issueLeaf } from "../../../webhook/tls/CertificateAuthority.ts";
import type { AddressInfo } from "node:net";
import type { PodPort } from "../../../cli/cluster/ClusterClient.ts";

const { signal } = new AbortController();
const failure = (status: number, reason: string) => new ApiError({ status, reason, message: reason });
const timeout = failure(0, "Timeout");

/** An asker whose routes fail as `faults` says, by `ROUTE` or by `ROUTE NAMESPACE`. */
function setUp(faults: Record<string, ApiError>) {
  const calls: string[] = [];
  const route = (way: string) => async (pod: PodPort) => {
    calls.push(`${way} ${pod.name}`);
    const fault = faults[way] ?? faults[`${way} ${pod.namespace}`];
    if (fault) throw fault;
    return pod.name;
  };
  const asker = new PodAsker({ proxyPod: route("proxy"), forwardPod: route("forward") });
  const ask = (name: string, namespace = "one") => asker.ask({ namespace, name, port: 1 }, "/", { signal });
  return { ask, calls };
}

it("the proxy is enough where it works", async () => {
  const { ask, calls } = setUp({});
  assert.deepEqual(await ask("a"), { state: "answered", route: "proxy", value: "a" });
  assert.deepEqual(calls, ["proxy a"]);
});

for (const proxy of [timeout, failure(503, "ServiceUnavailable"), failure(403, "Forbidden")])
  it(`a fleet meets the proxy's ${proxy.reason} once, and is then asked through port-forward`, async () => {
    const { ask, calls } = setUp({ proxy });
    assert.deepEqual(await ask("a"), { state: "answered", route: "port-forward", value: "a" });
    await ask("b");
    await ask("c", "two");
    assert.deepEqual(calls, ["proxy a", "forward a", "forward b", "forward c"]);
  });

it("each namespace keeps the route that works in it", async () => {
  const { ask, calls } = setUp({ "proxy one": timeout, "forward two": failure(403, "Forbidden") });
  for (const namespace of ["one", "two"]) await ask("first", namespace);
  calls.length = 0;
  for (const namespace of ["one", "two"]) await ask(namespace, namespace);
  assert.deepEqual(calls, ["forward one", "proxy two"]);
});

it("a pod that restarts behind a firewall does not cost the proxy's timeout again", async () => {
  const faults: Record<string, ApiError> = { proxy: timeout };
  const { ask, calls } = setUp(faults);
  await ask("a");
  faults["forward"] = failure(0, portClosed);
  assert.equal((await ask("a")).state, "failed");
  assert.deepEqual(calls, ["proxy a", "forward a", "forward a"]);
});

it("a pod that is gone is asked once", async () => {
  const { ask, calls } = setUp({ proxy: failure(404, "NotFound") });
  assert.equal((await ask("a")).state, "failed");
  assert.deepEqual(calls, ["proxy a"]);
});

it("if neither route works, the answer says why for each", async () => {
  const answer = await setUp({ proxy: timeout, forward: failure(403, "Forbidden") }).ask("a");
  assert.ok(answer.state === "failed");
  assert.deepEqual(
    answer.failures.map(({ cause, route }) => `${route} ${cause}`),
    ["proxy unreachable", "port-forward forbidden"],
  );
  assert.equal(answer.detail, "through the API server's pod proxy: Timeout; through port-forward: Forbidden");
});

const authority = await issueAuthority(Date.now());
const { certificate: cert, privateKey: key } = await issueLeaf(authority, ["127.0.0.1"]);
const status = (message: string) => JSON.stringify({ kind: "Status", message });

for (const [who, code, body, cause, words] of [
  [
    "a gateway that drops the Upgrade header",
    400,
    status("Upgrade request required"),
    "noWebSockets",
    /gateway/,
  ],
  ["a gateway that forbids WebSockets", 403, "<h1>Denied</h1>", "noWebSockets", /gateway.*WebSockets/],
  ["a gateway that does not know them", 501, "", "noWebSockets", /HTTP 501/],
  ["a gateway with a sign-in page", 200, "<html>", "noWebSockets", /HTTP 200/],
  ["the API server, for a missing right", 403, status("no"), "forbidden", /get and create pods\/portforward/],
  ["the API server, for a pod without a node", 400, status("no host assigned"), "unreachable", /no host/],
  ["a gateway whose API server is down", 503, "no upstream", "unreachable", /HTTP 503: no upstream/],
] as const)
  it(`port-forward names a refusal by ${who}`, async (t) => {
    const server = createServer({ cert, key }, (_request, response) => response.writeHead(code).end(body));
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(() => server.close());
    const address = new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}`);
    const credentials = { headers: {}, tls: { ca: authority.certificate } };
    const pod = { namespace: "one", name: "a", port: 1 };
    await assert.rejects(forwardPort(address, credentials, pod, signal), (error: ApiError) => {
      assert.equal(causeOf(error), cause);
      assert.match(error.message, words);
      return true;
    });
  });
