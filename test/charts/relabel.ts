/** A relabeling rule of the Prometheus operator, limited to the actions that the chart uses. */
export interface Relabeling {
  readonly sourceLabels?: readonly string[];
  readonly action?: string;
  readonly regex?: string;
  readonly targetLabel?: string;
  readonly replacement?: string;
}

/**
 * Returns the labels of a target or sample after relabeling, or undefined if it is dropped. Follows Prometheus
 * (model/relabel, relabel.go): the separator is `;`, the regex is anchored, and a missing label is an empty string.
 */
export function relabel(
  target: Readonly<Record<string, string>>,
  rules: readonly Relabeling[],
): Readonly<Record<string, string>> | undefined {
  const labels: Record<string, string> = { ...target };
  for (const {
    sourceLabels = [],
    action = "replace",
    regex = "(.*)",
    targetLabel = "",
    replacement = "$1",
  } of rules) {
    const value = sourceLabels.map((name) => labels[name] ?? "").join(";");
    const match = new RegExp(`^(?:${regex})$`).exec(value);
    if (action === "keep" && !match) return undefined;
    if (action === "replace" && match)
      labels[targetLabel] = replacement.replaceAll(
        /\$(\d)/g,
        (_all, index: string) => match[Number(index)] ?? "",
      );
    if (labels[targetLabel] === "") delete labels[targetLabel];
    if (action === "labeldrop")
      for (const name of Object.keys(labels))
        if (new RegExp(`^(?:${regex})$`).test(name)) delete labels[name];
    if (!["keep", "labeldrop", "replace"].includes(action))
      throw new Error(`the action ${action} is not known here`);
  }
  return labels;
}
