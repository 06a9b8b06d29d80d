import { readRecord } from "../readFields.ts";
import { type Kind, setting } from "./readSettings.ts";

type Strings = Readonly<Record<string, string>>;

function parseStrings(text: string): Strings | undefined {
  try {
    const record = readRecord(JSON.parse(text));
    const isValid = record && Object.values(record).every((value) => typeof value === "string");
    return isValid ? (record as Strings) : undefined;
  } catch {
    return undefined;
  }
}

const strings: Kind<Strings> = {
  allowed: 'a JSON object of strings, such as {"team":"core"}',
  parse: parseStrings,
};

/** The webhook's variables for the chart's commonLabels and commonAnnotations. */
export const commonVariables = {
  labels: setting("COMMON_LABELS", strings, "labels for the objects that the webhook creates, as JSON", "{}"),
  annotations: setting("COMMON_ANNOTATIONS", strings, "annotations for the same objects, as JSON", "{}"),
};
