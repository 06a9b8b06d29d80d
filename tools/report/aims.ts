import { markdownTable } from "./render/markdownTable.ts";
import type { Results } from "./Results.ts";
import { describeMedian, findMedian, ratioOf, type Selector } from "./findMedian.ts";

/** A figure, or the ratio of two, for which the project has an aim. */
interface Aim {
  readonly part: string;
  readonly label: string;
  readonly aim: string;
  readonly figure: Selector;
  readonly over?: Selector;
}

function againstBareNode(part: string, what: string, label: string, aim: string): Aim {
  return {
    part,
    label: `${label} ÷ bare Node`,
    aim,
    figure: { what, of: part },
    over: { what, of: "bare Node" },
  };
}

const change = "processor time for one change";

const aims: readonly Aim[] = [
  againstBareNode("agent", "start to ready", "agent: time until ready", "at most 2"),
  againstBareNode("agent", "anonymous memory", "agent: anonymous memory", "at most 2"),
  ...["1 connection", "8 connections"].flatMap((load) => {
    const [what, label] = [`calls, ${load}, 2 KB`, `webhook: reviews a second of 2 KB pods, ${load}`];
    const bare = againstBareNode("webhook", what, label, "at least 0.7");
    const over = { what, of: "controller-runtime, direct" };
    return [bare, { ...bare, label: `${label} ÷ direct Go`, aim: "above 1", over }];
  }),
  {
    part: "scale",
    label: "rate at which the unrelated endpoints changed",
    aim: "50 a second",
    figure: { what: "changes of unrelated slices", of: "server" },
  },
  ...["memory", "processor time", "API bytes"].map((cost) => ({
    part: "scale",
    label: `agent: ${cost} beside 150,000 unrelated endpoints ÷ in an empty cluster`,
    aim: "at most 1.1",
    figure: { what: `${cost} since the start`, of: "agent beside 150,000 endpoints" },
    over: { what: `${cost} since the start`, of: "agent in an empty cluster" },
  })),
  ...["labeled pods", "StellarNodes"].map((fleet) => ({
    part: "scale",
    label: `agent: ${change} among 1,000 ${fleet} ÷ among 10`,
    aim: "at most 5",
    figure: { what: change, of: `agent, ${fleet}`, at: 1_000 },
    over: { what: change, of: `agent, ${fleet}`, at: 10 },
  })),
  {
    part: "rollout",
    label: "rollout: one pass over 100 validators that all trust each other",
    aim: "under 1,000 ms",
    figure: { what: "one pass", of: "all trust all", at: 100 },
  },
  {
    part: "rollout",
    label: "rollout: time for each connection among 1,000 validators ÷ among 100",
    aim: "about 1",
    figure: { what: "for each connection", of: "all trust a top tier", at: 1_000 },
    over: { what: "for each connection", of: "all trust a top tier", at: 100 },
  },
];

/** The aims of these parts beside what was measured, as a table. Empty if the parts have no aims. */
export function renderAims(results: Results): string {
  const rows = aims.flatMap(({ part, label, aim, figure, over }) => {
    const result = results[part];
    if (!result) return [];
    const median = findMedian(result, figure);
    const text = over ? ratioOf(median, findMedian(result, over)) : median && describeMedian(median);
    return [[label, text ?? "not measured", aim]];
  });
  return rows.length === 0 ? "" : markdownTable([["", "this run", "aim"], ...rows]);
}
