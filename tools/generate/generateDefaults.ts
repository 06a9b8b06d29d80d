import { readFile } from "node:fs/promises";
import { parse, stringify } from "yaml";
import type { GeneratedFile } from "./GeneratedFile.ts";

const source = "charts/stellar-peer-discovery/values.yaml";

const path = "charts/stellar-peer-discovery/templates/_defaults.generated.tpl";

/** The chart's defaults as a named template, because Helm does not let templates read the file values.yaml. */
export async function generateDefaults(): Promise<readonly GeneratedFile[]> {
  // Helm reads YAML 1.1, in which a bare `off` is false.
  const defaults = stringify(parse(await readFile(source, "utf8")), { lineWidth: 0, version: "1.1" });
  const content = `{{/* Written by \`npm run generate\` from values.yaml. */}}\n{{- define "spd.defaults" -}}\n${defaults}{{- end -}}\n`;
  return [{ path, source, content }];
}
