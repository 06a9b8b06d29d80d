import { birth, outageOfAll } from "./scenarios/growth.ts";
import { restart, standstill } from "./scenarios/interruptions.ts";
import { lateJoiner, stuckJoiner } from "./scenarios/joiners.ts";
import { unlistedCore } from "./scenarios/unlistedCore.ts";
import { rolloutOfAll, rolloutRefused, rolloutWithOneDown } from "./scenarios/rollouts.ts";
import { silentPeers, wrongPassphrase } from "./scenarios/strangers.ts";
import type { Scenario } from "./ScenarioRun.ts";

/** All scenarios, in the order in which they run. */
export const scenarios: readonly Scenario[] = [
  birth,
  outageOfAll,
  silentPeers,
  lateJoiner,
  stuckJoiner,
  wrongPassphrase,
  unlistedCore,
  standstill,
  restart,
  rolloutOfAll,
  rolloutWithOneDown,
  rolloutRefused,
];
