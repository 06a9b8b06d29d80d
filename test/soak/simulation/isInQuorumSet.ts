import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";

/** True if `other` is a member of the Core's quorum set, or was one until it was deleted. */
export function isInQuorumSet({ options: { quorumSet } }: CoreModel, { options }: CoreModel): boolean {
  return quorumSet ? quorumSet.members.includes(options.name) : options.quorumMember !== false;
}
