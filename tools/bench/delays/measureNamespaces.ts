import { WebhookAmongNamespaces } from "../../../testkit/programs/WebhookAmongNamespaces.ts";
import type { Figure } from "../../report/Figure.ts";
import { timeOf } from "../measure/timeOf.ts";
import { onControlPlane } from "../server/onControlPlane.ts";

interface NamespaceSettings {
  readonly namespaces: number;
  readonly changes: number;
}

/** How long a list of 20 validators takes to reach its copies. The webhook's limit on writes sets it for many. */
export async function measureNamespaces(
  binaries: string,
  { namespaces, changes }: NamespaceSettings,
  say: (line: string) => void,
): Promise<readonly Figure[]> {
  const measure = (count: number): Promise<{ readonly seconds: number[]; readonly resident: number }> =>
    onControlPlane(binaries, async (control) => {
      say(`copies in ${count} of the namespaces`);
      const webhook = await WebhookAmongNamespaces.open(control, count);
      try {
        const seconds: number[] = [];
        for (let change = 0; change < changes; change += 1)
          seconds.push((await timeOf(() => webhook.publish(20 + change))) / 1_000);
        return { seconds, resident: webhook.mostResident };
      } finally {
        await webhook.close();
      }
    });
  const one = await measure(1);
  const many = await measure(namespaces);
  const common = { part: "namespaces", of: "webhook" };
  return [
    { ...common, what: "from a change to the only copy", unit: "s", values: one.seconds },
    {
      ...common,
      what: `from a change to all ${namespaces} copies`,
      unit: "s",
      values: many.seconds,
    },
    { ...common, what: "resident memory meanwhile", unit: "MB", values: [many.resident / 1e6] },
  ];
}
