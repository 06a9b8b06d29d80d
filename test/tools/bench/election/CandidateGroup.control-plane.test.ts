import assert from "node:assert/strict";
import { it } from "node:test";
import { CandidateGroup } from "../../../../tools/bench/election/CandidateGroup.ts";
import { contenders } from "../../../../tools/bench/election/Contender.ts";
import { useControlPlane } from "../../../../testkit/api/control-plane/useControlPlane.ts";

const control = await useControlPlane(import.meta.url);

it(
  "of three candidates in processes of their own another one leads after the leader was told to end",
  { skip: control.skip },
  async () => {
    const lease = `${control.prefix}-lease`;
    const { agent } = contenders("not needed");
    const group = new CandidateGroup(agent, { kubeconfig: control.kubeconfig, lease });
    try {
      await group.fill();
      const seconds = await group.takeOver("SIGTERM");
      assert.ok(seconds > 0 && Number.isFinite(seconds), `${seconds} s`);
      await group.fill();
    } finally {
      await group.close();
    }
  },
);
