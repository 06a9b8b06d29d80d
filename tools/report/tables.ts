import type { PartResult } from "./Results.ts";
import type { Line, Table } from "./Table.ts";

/** The tables of docs/performance.md. They select figures by the names that the parts give them. */

const program = (of: string, label = of): Line => ({ of, label });

const named = (label: string, what: string): Line => ({ label, what });

const count = (value: number): string => value.toLocaleString("en-US");

/** A row for each number of validators that the part measured. */
function bySize({ figures }: PartResult): readonly Line[] {
  const sizes = [...new Set(figures.flatMap(({ at }) => at ?? []))];
  return sizes.toSorted((a, b) => a - b).map((at) => ({ label: count(at), at }));
}

function connect(result: PartResult): readonly Table[] {
  const what = "until all are connected";
  const faults = ["leader killed", "leader stopped", "list refused"].map((fault) =>
    named(fault, `${what}, ${fault}`),
  );
  const columns = [named("no fault", what), ...faults].map((column) => ({ ...column, of: "agent" }));
  return [{ corner: "agents", columns, rows: bySize(result) }];
}

function agent({ settings }: PartResult): readonly Table[] {
  const columns = [
    program("agent"),
    program("prometheus-config-reloader", "config-reloader"),
    program("bare Node"),
    program("leader", "the agent that leads"),
  ];
  const rows = [
    named("anonymous memory", "anonymous memory"),
    named("resident memory", "resident memory"),
    named(`CPU in ${settings.restSeconds} s at rest`, "processor at rest"),
    named("time from start to ready", "start to ready"),
    named("time from a changed file to a call", "swap to call"),
  ];
  return [{ corner: `${count(settings.validators)} validators`, compares: true, columns, rows }];
}

function growth(result: PartResult): readonly Table[] {
  const columns = [
    named("anonymous memory of an agent", "anonymous memory, follower"),
    named("its CPU at rest", "processor at rest, follower"),
    { ...named("size of the list", "document"), exact: true as const },
  ].map((column) => ({ ...column, of: "agent" }));
  const rows = [
    named("short", "validators in 1 MiB, named as here"),
    named("63 characters", "validators in 1 MiB, longest names"),
  ];
  return [
    { corner: "names", columns: [{ ...program("agent", "validators that fit"), exact: true }], rows },
    { corner: "validators", columns, rows: bySize(result) },
  ];
}

function election(): readonly Table[] {
  const rows = [named("after SIGTERM", "after SIGTERM"), named("after SIGKILL", "after SIGKILL")];
  const columns = [program("agent"), program("client-go")];
  return [{ corner: "time without a leader", compares: true, columns, rows }];
}

function injection(): readonly Table[] {
  const rows = [named("median", "pod created, median"), named("99th percentile", "pod created, p99")];
  const columns = [program("none", "no injection"), program("webhook"), program("policy")];
  return [{ corner: "time to create a pod", columns, rows }];
}

function webhook(): readonly Table[] {
  const columns = [
    program("webhook", "this webhook"),
    program("controller-runtime, direct", "direct Go"),
    program("controller-runtime", "usual Go"),
    program("pepr"),
    program("bare Node"),
  ];
  const rows = [
    named("1,000 reviews of 2 KB, 1 connection", "1,000 calls, 1 connection, 2 KB"),
    ...[2, 10, 100].map((size) =>
      named(`1,000 reviews of ${size} KB`, `1,000 calls, 8 connections, ${size} KB`),
    ),
    named("99th percentile of a review of 10 KB", "p99, 8 connections, 10 KB"),
    named("anonymous memory at rest", "anonymous memory at rest"),
    named("anonymous memory after load", "anonymous memory after load"),
  ];
  return [{ corner: "", compares: true, columns, rows }];
}

function cli({ figures }: PartResult): readonly Table[] {
  const rows = figures.map(({ what, at }): Line =>
    at === undefined ? named(what, what) : { label: `${what}, ${count(at)} validators`, what, at },
  );
  return [{ corner: "", columns: [program("cli", "command line")], rows }];
}

function rollout(result: PartResult): readonly Table[] {
  const columns = ["all trust all", "all trust a top tier"].map((of) => ({
    ...program(of),
    what: "one pass",
  }));
  return [{ corner: "validators", columns, rows: bySize(result) }];
}

/** By part. The other parts only print their figures. */
export const tables: Readonly<Record<string, (result: PartResult) => readonly Table[]>> = {
  connect,
  agent,
  growth,
  election,
  injection,
  webhook,
  cli,
  rollout,
};
