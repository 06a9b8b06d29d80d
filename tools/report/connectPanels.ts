import type { Figure } from "./Figure.ts";
import { summarize } from "./summarize.ts";
import type { LinePanel } from "./render/drawLines.ts";

/** What happens in each stage, for a reader who does not know the agent. */
const stageLabels: Readonly<Record<string, string>> = {
  "slice to picture": "agent sees change",
  "picture to plan": "agent picks peers",
  "plan to call": "agent calls Core",
  "call to authenticated": "Cores shake hands",
};

/** The panels of the plot, by number of validators: how long it takes, and where the time goes. */
export function connectPanels(figures: readonly Figure[]): readonly LinePanel[] {
  const own = figures.filter(({ of }) => of === "agent").toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0));
  const line = (name: string, what: string, pick: "median" | "p99" = "median") => ({
    name,
    points: own
      .filter((figure) => figure.what === what)
      .map(({ at = 0, values }) => ({ x: at, y: summarize(values)[pick] })),
  });
  const whole = "change to connected";
  const leaderless = `${whole}, leader killed`;
  return [
    {
      title: "Seconds until a Core is connected",
      lines: [
        line("median", whole),
        line("99th percentile", whole, "p99"),
        line("median, leader killed", leaderless),
      ],
    },
    {
      title: "Seconds for each step, median",
      lines: Object.entries(stageLabels).map(([stage, label]) => line(label, stage)),
    },
  ];
}
