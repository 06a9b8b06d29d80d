import assert from "node:assert/strict";
import { it } from "node:test";
import { AgentCrowd } from "../../../../tools/bench/fleet/AgentCrowd.ts";
import { ServerMeter } from "../../../../tools/bench/fleet/ServerMeter.ts";
import { openServer } from "../../../../tools/bench/server/openServer.ts";
import { AuditLog } from "../../../../testkit/api/control-plane/AuditLog.ts";
import { findBinaries } from "../../../../testkit/api/control-plane/binaries.ts";
import { useControlPlane } from "../../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience } from "../../../../testkit/time/eventually.ts";

const control = await useControlPlane(import.meta.url);

it(
  "three agents are known to have their picture and to see a change, and what they asked is counted",
  { skip: control.skip },
  async () => {
    const binaries = (await findBinaries(process.env)) ?? "";
    // Of its own: it is the traffic of all that ask that is counted.
    const server = await openServer(binaries, 3, { auditPolicy: AuditLog.policy });
    const meter = new ServerMeter(server);
    const before = await meter.read();
    const crowd = new AgentCrowd(server.kubeconfig, ["v0-0", "v1-0", "v2-0"]);
    try {
      await crowd.started();
      crowd.expectChange();
      await server.fleet.move(0, 1);
      await eventually("all have seen the change", longPatience, () => crowd.allChanged());
      // Of each: lists and watches of StellarNodes, slices and namespaces, a list and a watch of the Lease. An agent that
      // has seen the change may still be about to open the last of them.
      await eventually("24 requests are counted", longPatience, async () => {
        const { requests } = await meter.read();
        return requests - before.requests >= 3 * 8;
      });
      const after = await meter.read();
      assert.ok(after.otherBytes > before.otherBytes);
    } finally {
      await crowd.stop();
      await server.close();
    }
  },
);
