/** The changes that a set of values makes throughout the default rendering. Its golden diff has only the rest. */

type Change = (text: string) => string;

const replace =
  (pattern: RegExp, replacement: string): Change =>
  (text) =>
    text.replaceAll(pattern, replacement);

/** The labels and the path of the chart keep its name. */
const fullname = (name: string): Change =>
  replace(/(?<!(?:io\/name|io\/instance|sh\/chart|# Source): )stellar-peer-discovery(?!\/)/g, name);

const without =
  (kind: string): Change =>
  (text) =>
    text
      .split(/^(?=---\n)/m)
      .filter((document) => !document.includes(`\nkind: ${kind}\n`))
      .join("");

const changes: Readonly<Record<string, readonly Change[]>> = {
  everything: [fullname("peers"), replace(/^( +)helm\.sh\/chart: .*\n/gm, "$&$1team: core\n")],
  "injection-policy": [fullname("peers"), without("MutatingWebhookConfiguration")],
  "without-fencing": [without("ValidatingAdmissionPolicy"), without("ValidatingAdmissionPolicyBinding")],
  "other-names": [
    fullname("stellar-peer-discovery-peers"),
    replace(/io\/name: stellar-peer-discovery/g, "io/name: peers"),
    replace(/(?<!kubectl )stellar-peers/g, "list"),
  ],
};

export function applySweepingChanges(name: string, text: string): string {
  return (changes[name] ?? []).reduce((changed, change) => change(changed), text);
}
