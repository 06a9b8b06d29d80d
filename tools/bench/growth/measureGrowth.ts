import { fitList } from "../../../agent/discover/plan/fitList.ts";
import { maxListBytes } from "../../../agent/discover/plan/planPeers.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import type { Figure } from "../../report/Figure.ts";
import { type AgentGrowth, measureAgentGrowth } from "./measureAgentGrowth.ts";
import { type GrowthSettings, measureWebhookGrowth, type WebhookGrowth } from "./measureWebhookGrowth.ts";

/** The most validators of this kind that a list holds. */
export function findMost(make: (index: number) => Peer): number {
  const fits = (count: number): boolean => {
    const peers = Array.from({ length: count }, (_, index) => make(index + 1));
    return fitList(peers, maxListBytes).omissions.length === 0;
  };
  let [least, most] = [1, 100_000];
  while (most - least > 1) {
    const middle = Math.floor((least + most) / 2);
    if (fits(middle)) least = middle;
    else most = middle;
  }
  return least;
}

const part = "growth";

/** The Kubernetes limit on the names of StatefulSet pods and namespaces. */
const longestName = 63;

const testnet = "Test SDF Network ; September 2015";

/** Measures the cost of the agent, the list and, with `all`, the webhook by number of validators. */
export async function measureGrowth(
  settings: GrowthSettings & { readonly rounds: number; readonly all: boolean },
  controlPlane: string,
  say: (line: string) => void,
): Promise<readonly Figure[]> {
  const agents = await measureAgentGrowth(settings, controlPlane, say);
  const webhooks = settings.all ? await measureWebhookGrowth(settings, controlPlane, say) : [];
  const most = (what: string, make: Parameters<typeof findMost>[0]): Figure => {
    return { part, what: `validators in 1 MiB, ${what}`, of: "agent", unit: "", values: [findMost(make)] };
  };
  return [
    ...agents.flatMap((growth) => agentFigures(growth)),
    ...webhooks.flatMap((growth) => webhookFigures(growth)),
    most("named as here", (index) => makeValidator(index, { networkPassphrase: testnet })),
    most("longest names", longNamed),
  ];
}

function longNamed(index: number): ReturnType<typeof makeValidator> {
  const name = `v${index}`.padEnd(longestName, "x");
  return makeValidator(index, { name, pod: name, namespace: name, networkPassphrase: testnet });
}

/** Makes the figures of some samples at one number of validators. */
function figures<T>(of: string, at: number, ...samples: readonly T[]) {
  return (what: string, unit: string, read: (measured: T) => number): Figure => {
    return { part, what, of, at, unit, values: samples.map(read) };
  };
}

function agentFigures({ validators, leader, followers, document }: AgentGrowth): Figure[] {
  const each = { leader: [leader], follower: followers };
  return [
    figures("agent", validators, document)("document", "bytes", (bytes) => bytes),
    ...Object.entries(each).flatMap(([who, rests]) => {
      const figure = figures("agent", validators, ...rests);
      return [
        figure(`resident memory, ${who}`, "MB", ({ resident }) => resident),
        figure(`anonymous memory, ${who}`, "MB", ({ anonymous }) => anonymous),
        figure(`processor at rest, ${who}`, "millicores", ({ millicores }) => millicores),
        figure(`start to ready, ${who}`, "s", ({ ready }) => ready),
      ];
    }),
  ];
}

function webhookFigures({ validators, load, memory }: WebhookGrowth): Figure[] {
  const figure = figures("webhook", validators, load);
  return [
    figure("review of 10 KB, p50", "ms", ({ p50 }) => p50),
    figure("review of 10 KB, p99", "ms", ({ p99 }) => p99),
    figures("webhook", validators, memory)("resident memory, webhook", "MB", ({ resident }) => resident),
  ];
}
