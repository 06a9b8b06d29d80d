import type { PartResult } from "./Results.ts";
import type { Line, Table } from "./Table.ts";

/** The tables of docs/performance.md. They select figures by the names that the parts give them. */

const program = (of: string, label = of): Line => ({ of, label });

const row = (label: string, what: string, chart?: string): Line => ({ label, what, ...(chart && { chart }) });

const count = (value: number): string => value.toLocaleString("en-US");

const median = [{ label: "median" }];

/** A row for each number of validators that the part measured. */
function bySize({ figures }: PartResult): readonly Line[] {
  const sizes = [...new Set(figures.flatMap(({ at }) => at ?? []))];
  return sizes.toSorted((a, b) => a - b).map((at) => ({ label: count(at), at }));
}

/** Lists figures under their own names. */
function listed(figures: PartResult["figures"], named = false): Table {
  const rows = figures.map(({ what, of, at }): Line => {
    const label = `${named ? `${of}: ` : ""}${what}${at === undefined ? "" : `, ${count(at)} validators`}`;
    return { label, what, of, ...(at !== undefined && { at }) };
  });
  return { corner: "", rows, columns: median };
}

function agent({ settings }: PartResult): readonly Table[] {
  const cost = [
    row(
      "anonymous memory",
      "anonymous memory",
      "Memory that the process shares with no other (less is better)",
    ),
    row("resident memory", "resident memory"),
    row("CPU at rest", "processor at rest"),
  ];
  return [
    {
      corner: `${count(settings.validators)} validators, ${settings.restSeconds} s at rest`,
      compares: true,
      columns: [
        program("agent"),
        program("bare Node"),
        program("prometheus-config-reloader", "config-reloader"),
      ],
      rows: [
        row("time from start to ready", "start to ready", "Time from start to ready (less is better)"),
        ...cost,
        row("time from a changed file to a call", "swap to call"),
      ],
    },
    { corner: "", columns: [program("leader", "the agent that leads")], rows: cost },
  ];
}

function webhook(): readonly Table[] {
  const columns = [
    program("webhook", "this webhook"),
    program("bare Node"),
    program("controller-runtime"),
    program("controller-runtime, direct"),
    program("pepr"),
  ];
  const rows = [
    row("reviews of 2 KB pods, 1 connection", "calls, 1 connection, 2 KB"),
    row("reviews of 2 KB pods", "calls, 8 connections, 2 KB"),
    row("reviews of 10 KB pods", "calls, 8 connections, 10 KB", "Pods of 10 KB reviewed (more is better)"),
    row("reviews of 100 KB pods", "calls, 8 connections, 100 KB"),
    row("p99, 10 KB pods", "p99, 8 connections, 10 KB"),
    row("p99, 10 KB pods, 64 connections", "p99, 64 connections, 10 KB"),
    row("resident memory at rest", "resident memory at rest", "Resident memory at rest (less is better)"),
    row("resident memory after load", "resident memory after load"),
  ];
  return [{ corner: "8 connections, unless stated", compares: true, columns, rows }];
}

function scale(result: PartResult): readonly Table[] {
  const rate = result.figures.find(({ of }) => of === "server")?.values[0] ?? Number.NaN;
  const what = "processor time for one change";
  return [
    {
      corner: `${rate.toFixed(1)} unrelated changes a second`,
      compares: true,
      columns: [
        program("agent beside 150,000 endpoints", "beside 150,000 endpoints"),
        program("agent in an empty cluster", "in an empty cluster"),
      ],
      rows: [
        row("resident memory", "memory since the start"),
        row("CPU time since the start", "processor time since the start"),
        row("bytes from the API server", "API bytes since the start"),
      ],
    },
    {
      corner: "CPU time when one validator moves",
      compares: true,
      columns: [1_000, 10].map((at) => ({ label: `${count(at)} validators`, what, at })),
      rows: ["labeled pods", "StellarNodes"].map((fleet) => program(`agent, ${fleet}`, fleet)),
    },
  ];
}

function injection(): readonly Table[] {
  const rows = [row("median", "pod created, median"), row("p99", "pod created, p99")];
  const columns = [
    program("webhook", "with the webhook"),
    program("none", "no injection"),
    program("policy", "the policy"),
  ];
  return [{ corner: "time to create a pod", compares: true, columns, rows }];
}

function connect(result: PartResult): readonly Table[] {
  const what = "change to connected";
  const faults = ["leader killed", "leader stopped", "list refused"].map((fault) =>
    row(fault, `${what}, ${fault}`),
  );
  const columns = [row("no fault", what), ...faults].map((column) => ({ ...column, of: "agent" }));
  return [{ corner: "validators", columns, rows: bySize(result) }];
}

function election(): readonly Table[] {
  const rows = [
    row(
      "next leader after SIGTERM",
      "after SIGTERM",
      "Time without a leader after a shutdown (less is better)",
    ),
    row("next leader after SIGKILL", "after SIGKILL", "Time without a leader after a crash (less is better)"),
    row("requests, 3 candidates", "3 candidates, requests"),
    row(
      "requests, 100 candidates",
      "100 candidates, requests",
      "API requests of 100 candidates (less is better)",
    ),
    row("bytes, 100 candidates", "100 candidates, bytes"),
  ];
  return [{ corner: "", compares: true, columns: [program("agent"), program("client-go")], rows }];
}

function growth(result: PartResult): readonly Table[] {
  const columns = [
    row("leader's resident memory", "resident memory, leader"),
    row("other agent's resident memory", "resident memory, follower"),
    row("size of the list", "document"),
  ].map((column) => ({ ...column, of: "agent" }));
  const rows = [
    row("with short names", "validators in 1 MiB, named as here"),
    row("with the longest names", "validators in 1 MiB, longest names"),
  ];
  return [
    { corner: "validators", columns, rows: bySize(result) },
    { corner: "", columns: [program("agent", "validators that fit into the list")], rows },
  ];
}

function fleet({ settings }: PartResult): readonly Table[] {
  return settings.fleets.flatMap((size): readonly Table[] => {
    const own = (label: string, what: string): Line => row(label, `fleet of ${size}, ${what}`);
    return [
      {
        corner: `${count(size)} validators at rest`,
        compares: true,
        columns: [program("plain", "pods that poll"), program("agent", "agents")],
        rows: [own("requests", "requests"), own("bytes from the API server", "bytes")],
      },
      {
        corner: "",
        columns: [program("agent", `${count(size)} agents`)],
        rows: [
          own("one change: bytes to each agent", "a change, bytes to each"),
          own("one change: CPU time of each agent", "a change, processor time of each"),
          own("one change: time until all have seen it", "a change, seen by all"),
          own("next leader after SIGKILL", "next leader after SIGKILL"),
        ],
      },
    ];
  });
}

/** By part. `allocations` and `inputs` are for maintainers, and have no table on the page. */
export const tables: Readonly<Record<string, (result: PartResult) => readonly Table[]>> = {
  agent,
  webhook,
  injection,
  election,
  connect,
  delays: ({ figures }) => [listed(figures)],
  namespaces: ({ figures }) => [listed(figures)],
  fence: ({ figures }) => [listed(figures)],
  scale,
  growth,
  fleet,
  cli: ({ figures }) => [listed(figures)],
  rollout: ({ figures }) => [listed(figures, true)],
  bundles: ({ figures }) => [
    listed(
      figures.filter(({ what }) => what === "size"),
      true,
    ),
  ],
};
