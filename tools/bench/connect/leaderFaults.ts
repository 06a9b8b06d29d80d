import type { MovingValidators, Validator } from "./MovingValidators.ts";

export interface Disturbance {
  /** A validator whose Core is not expected to get the new address. */
  readonly except?: Validator;
  readonly end?: () => Promise<void> | void;
}

/** Disrupts the leader right before a validator's address changes. */
export type LeaderFault = (scene: MovingValidators) => Promise<Disturbance>;

export const leaderFaults = {
  undisturbed: () => Promise.resolve({}),
  "leader killed": async (scene) => {
    const leader = await scene.leader();
    await leader.agent.stop("SIGKILL");
    return { except: leader, end: () => scene.restart(leader) };
  },
  "leader stopped": async (scene) => {
    const leader = await scene.leader();
    leader.agent.signal("SIGSTOP");
    return { except: leader, end: () => leader.agent.signal("SIGCONT") };
  },
  /** Must be last, because it can't be undone. */
  "list refused": async (scene) => {
    await scene.freezeList();
    return {};
  },
} as const satisfies Readonly<Record<string, LeaderFault>>;
