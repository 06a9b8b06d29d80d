import type { CoreModel } from "./CoreModel.ts";
import { renderStyled } from "./renderStyled.ts";

/** The last ledger about which the Core heard from a validator, if that was one of the last two. */
function heardFrom(core: CoreModel, key: string): number | undefined {
  return core.tracking?.votes.find(({ voters }) => voters.includes(key))?.ledger;
}

function valueOf(core: CoreModel): { readonly t: number; readonly v: readonly string[] } {
  const { keys, threshold } = core.options.network.quorumSetOf(core);
  return { t: threshold, v: keys };
}

function renderTransitive(core: CoreModel): string {
  const { key: own, ledger, options } = core;
  if (core.tracking?.knowsQuorum === false)
    return renderStyled({ nodes: [{ distance: 0, node: own, status: "unknown" }] });
  const { keys, members } = options.network.quorumSetOf(core);
  const byKey = new Map([...members, core].map((each) => [each.key, each]));
  const nodes = [...new Set([own, ...keys])].map((node) => {
    const heard = heardFrom(core, node);
    const status = heard === undefined ? "missing" : heard < ledger ? "behind" : "tracking";
    const qset = valueOf(byKey.get(node) ?? core);
    return { node, distance: node === own ? 0 : 1, qset, status, ...(heard && { heard }) };
  });
  return renderStyled({ nodes });
}

/**
 * Renders `/quorum`, with keys and without timings and costs. `transitive` goes no further than the Core's own members.
 * A stopped validator counts as agreeing until two ledgers have closed without it (SCP::getState, v27.1.0). Core shows
 * no set while SCP has no slot (SCP::getJsonQuorumInfo), and no transitive one before it has heard a member (both seen
 * on 27.1.0).
 */
export function renderQuorum(core: CoreModel, transitive: boolean): string {
  if (transitive) return renderTransitive(core);
  const { key: own, ledger } = core;
  if (core.tracking?.hasSlot === false)
    return renderStyled({ node: own, qset: { cost: null, lag_ms: null } });
  const value = valueOf(core);
  const agree = value.v.filter((key) => key === own || heardFrom(core, key) !== undefined);
  const missing = value.v.filter((key) => !agree.includes(key));
  const lists = { agree, missing: missing.length > 0 ? missing : null, delayed: null, disagree: null };
  const phase = core.tracking?.closes === true ? "EXTERNALIZE" : "unknown";
  return renderStyled({ node: own, qset: { ...lists, ledger, phase, value } });
}
