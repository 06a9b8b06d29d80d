import type { KeptValue } from "../../../lib/kube/keepFields.ts";

/** True if the field at this path (in the format of recordReads) is kept. */
export function isKept(path: string, tree: KeptValue | undefined): boolean {
  let kept = tree;
  for (let rest = path.replaceAll("[]", ""); rest !== "" && kept !== undefined;) {
    // A label name contains dots, and is the last element of the path.
    if (kept === true || typeof kept === "function" || Object.hasOwn(kept, rest)) return true;
    const [field = ""] = rest.split(".");
    kept = kept[field];
    rest = rest.slice(field.length + 1);
  }
  return kept !== undefined;
}
