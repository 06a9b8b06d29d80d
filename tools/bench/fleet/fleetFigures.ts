import type { Figure } from "../../report/Figure.ts";
import type { Change, Crowd } from "./measureCrowd.ts";
import type { Plain } from "./measurePlain.ts";
import type { Rates } from "./ServerMeter.ts";

/** The cost of one validator's change, and of a failover. */
export function changeFigures(size: number, { changes, takeOvers }: Crowd): Figure[] {
  const figure = (what: string, unit: string, values: readonly number[]): Figure => {
    return { part: "fleet", what: `fleet of ${size}, ${what}`, of: "agent", unit, values };
  };
  const change = (what: string, unit: string, read: (one: Change) => number): Figure =>
    figure(`a change, ${what}`, unit, changes.map(read));
  return [
    change("bytes to each", "B", ({ bytes }) => bytes),
    change("list requests", "", ({ requests }) => requests),
    change("seen by all", "s", ({ seconds }) => seconds),
    change("processor time of each", "ms", ({ agentTime }) => agentTime),
    change("processor time of the API server", "ms", ({ serverTime }) => serverTime),
    figure(
      "next leader after SIGKILL",
      "s",
      takeOvers.map(({ seconds }) => seconds),
    ),
    figure(
      "requests meanwhile",
      "/s",
      takeOvers.map(({ requests }) => requests),
    ),
  ];
}

/** The cost of agents at rest, and of the same number of polling pods. */
export function restFigures(size: number, { rest, agentRest }: Crowd, plain: Plain): Figure[] {
  const pair = (what: string, unit: string, of: (rates: Rates) => number): Figure[] => {
    const figure = { part: "fleet", what: `fleet of ${size}, ${what}`, unit };
    return [
      { ...figure, of: "agent", values: rest.map(of) },
      { ...figure, of: "plain", values: plain.rest.map(of) },
    ];
  };
  return [
    ...pair("requests", "/s", ({ requests }) => requests),
    ...pair("bytes", "KB/s", ({ bytes }) => bytes / 1000),
    ...pair("API server", "cores", ({ millicores }) => millicores / 1000),
    {
      part: "fleet",
      what: `fleet of ${size}, processor of each`,
      of: "agent",
      unit: "millicores",
      values: agentRest,
    },
  ];
}
