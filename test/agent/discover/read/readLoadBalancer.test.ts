import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { keptFields } from "../../../../agent/keptFields.ts";
import { keepFields } from "../../../../lib/kube/keepFields.ts";
import { readLoadBalancer } from "../../../../agent/discover/read/readLoadBalancer.ts";
import { objects } from "../../../../testkit/fixtures/objects.ts";

function read(ingress: readonly unknown[]): string | undefined {
  const found = readLoadBalancer(objects.balancer("a", { port: 21_625, ingress }));
  return found && `${found.namespace}/${found.service} ${found.host}:${found.port}`;
}

describe("a Service's load balancer", () => {
  it("has an IPv4 address or else a hostname, and the Service's own port", () => {
    assert.equal(read([{ hostname: "lb.example" }, { ip: "203.0.113.1" }]), "val/a 203.0.113.1:21625");
    assert.equal(read([{ ip: "2001:db8::1" }, { hostname: "lb.example" }]), "val/a lb.example:21625");
  });

  it("does not exist without either, or without a port for peers", () => {
    for (const ingress of [[], [{ ip: "2001:db8::1" }], [{ hostname: "not a name" }], ["x"]])
      assert.equal(read(ingress), undefined);
    const { spec: _spec, ...service } = objects.balancer("a", { ingress: [{ ip: "203.0.113.1" }] });
    assert.equal(readLoadBalancer(service), undefined);
  });

  it("may have one port without a name, as kubectl expose makes it, but not two", () => {
    const { spec: _spec, ...service } = objects.balancer("a", { ingress: [{ ip: "203.0.113.1" }] });
    // Use only the fields that an agent keeps.
    const portOf = (...ports: readonly object[]) =>
      readLoadBalancer(keepFields({ ...service, spec: { ports } }, keptFields["Service"]?.fields ?? {}))
        ?.port;
    assert.equal(portOf({ port: 11_625, protocol: "TCP" }), 11_625);
    assert.equal(portOf({ port: 21_625, targetPort: 11_625 }), 21_625);
    assert.equal(portOf({ port: 80, targetPort: 8080 }), undefined, "it serves something else");
    assert.equal(portOf({ port: 11_625, protocol: "UDP" }), undefined);
    assert.equal(portOf({ port: 11_626, name: "http" }), undefined);
    assert.equal(portOf({ port: 11_625 }, { port: 11_626 }), undefined);
  });

  it("is read from anything without an exception", () => {
    fc.assert(fc.property(fc.anything(), (object) => void readLoadBalancer(object)));
  });
});
