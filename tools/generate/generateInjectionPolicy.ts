import { stringify } from "yaml";
import { injectionPolicy } from "../../lib/policy/injectionPolicy.ts";
import { policySettings } from "../../lib/policy/policySettings.ts";
import type { GeneratedFile } from "./GeneratedFile.ts";

const path = "charts/stellar-peer-discovery/templates/_injection-policy.generated.tpl";

/** Generates the rules and parameter keys of the chart's injection policies from the webhook's code. */
export async function generateInjectionPolicy(): Promise<readonly GeneratedFile[]> {
  const { mutations, validations, ...decision } = injectionPolicy();
  const keys = Object.values(policySettings).map(({ key }) => key);
  const parts = {
    injectionDecision: decision,
    injectionMutations: { mutations },
    injectionWarnings: { validations },
    injectionKeys: keys,
  };
  const content = Object.entries(parts).map(([name, part]) => {
    const text = stringify(part, { lineWidth: 120 });
    if (text.includes("{{")) throw new Error(`${name} has a text that Helm would read as a template`);
    return `{{- define "spd.${name}" -}}\n${text}{{- end -}}\n`;
  });
  return [
    {
      path,
      source: "lib/policy",
      content: ["{{/* Written by `npm run generate` from lib/policy. */}}\n", ...content].join(""),
    },
  ];
}
