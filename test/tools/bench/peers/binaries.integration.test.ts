import assert from "node:assert/strict";
import { it } from "node:test";
import { clientGo, configReloader, controllerRuntime } from "../../../../tools/bench/peers/binaries.ts";
import { binaryCache } from "../../../../testkit/api/control-plane/binaries.ts";

it("finds the pinned modules of every program that the bench builds", async () => {
  for (const set of [clientGo, configReloader, controllerRuntime])
    assert.match(await binaryCache({ XDG_CACHE_HOME: "/cache" }, set), /^\/cache\//);
});
