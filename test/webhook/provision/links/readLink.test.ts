import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { stringify } from "yaml";
import type { LinkFault } from "../../../../webhook/provision/links/LinkFault.ts";
import { type Link, readLink } from "../../../../webhook/provision/links/readLink.ts";

interface Shape {
  readonly cluster?: object;
  readonly user?: object;
  readonly data?: Readonly<Record<string, string>>;
}

function read({ cluster = {}, data = {}, user = {} }: Shape): Link | LinkFault {
  const kubeconfig = stringify({
    clusters: [{ name: "east", cluster: { server: "https://east.example:6443", ...cluster } }],
    users: [{ name: "reader", user: { token: "secret", ...user } }],
    contexts: [{ name: "east", context: { cluster: "east", user: "reader", namespace: "validators" } }],
    "current-context": "east",
  });
  const encoded = Object.entries({ kubeconfig, ...data }).map(([key, value]) => [
    key,
    Buffer.from(value).toString("base64"),
  ]);
  const metadata = { name: "stellar-peers-link-east", namespace: "stellar-system" };
  return readLink({ apiVersion: "v1", kind: "Secret", metadata, data: Object.fromEntries(encoded) });
}

function refusal(shape: Shape): string {
  const link = read(shape);
  assert.ok("problem" in link, "it was accepted");
  assert.equal(link.problem, "bad-secret");
  return link.detail;
}

describe("a link's Secret", () => {
  it("leads to the list in the kubeconfig's namespace", async () => {
    const link = read({ cluster: { "certificate-authority-data": Buffer.from("CA").toString("base64") } });
    assert.ok("connection" in link);
    assert.deepEqual(link.list, { namespace: "validators", name: "stellar-peers" });
    const { headers, tls } = await link.connection.credentials();
    assert.deepEqual([headers, tls], [{ authorization: "Bearer secret" }, { ca: "CA" }]);
  });

  it("can't make the webhook run a program, read a file, use a proxy or skip the certificate", () => {
    const shapes: readonly Shape[] = [
      { user: { exec: { command: "sh" } } },
      { user: { tokenFile: "/var/run/secrets/kubernetes.io/serviceaccount/token" } },
      { cluster: { "certificate-authority": "/etc/passwd" } },
      { cluster: { "proxy-url": "http://proxy.example" } },
      { cluster: { "insecure-skip-tls-verify": true } },
    ];
    for (const { cluster = {}, user = {} } of shapes) {
      const [field = ""] = Object.keys({ ...cluster, ...user });
      assert.match(refusal({ cluster, user }), new RegExp(`must not have ${field}$`));
    }
  });

  it("needs https, a token and a kubeconfig", () => {
    for (const shape of [
      { cluster: { server: "http://east.example" } },
      { user: { token: "" } },
      { data: { kubeconfig: "" } },
      { data: { kubeconfig: "[1" } },
    ])
      assert.match(refusal(shape), /^its Secret can't be used: /);
  });

  it("is never quoted, since it has a token", () => {
    const detail = refusal({ data: { kubeconfig: "users:\n- user: {token: secret\n  x: [" } });
    assert.doesNotMatch(detail, /secret$|secret\n/);
    assert.match(detail, /deficient indentation/);
  });
});
