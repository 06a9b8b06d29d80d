import assert from "node:assert/strict";
import { it } from "node:test";
import { measureFence } from "../../../../tools/bench/delays/measureFence.ts";
import { renderTable } from "../../../../tools/report/render/renderTable.ts";
import { useControlPlane } from "../../../../testkit/api/control-plane/useControlPlane.ts";

const control = await useControlPlane(import.meta.url);
/** Writes of each kind, with and without the fence. `npm run test:long -- fence` uses more. */
const writes = Number(process.env["FENCE_WRITES"] ?? "3");

it(
  "a leader's renewals and publications are accepted with the fence and without it",
  { skip: control.skip },
  async () => {
    // Rejects at the first write that the server refuses.
    const figures = await measureFence(control, { writes });
    assert.deepEqual(
      figures.map(({ values }) => values.filter(Number.isFinite).length),
      [1, 1, 1, 1],
    );
    console.log(renderTable(figures));
  },
);
