import { annotations } from "../contract/names.ts";
import { agentVariables } from "../contract/settings/agentVariables.ts";
import { readAgentOptions } from "./agentOptions.ts";
import {
  type AgentPod,
  type ChangedSetting,
  changedSettings,
  findAgent,
  unknown,
} from "./changedSettings.ts";
import type { InjectionSettings } from "./injectionSettings.ts";

/** Says how a pod's agent differs from that of a new pod, as the end of a sentence; undefined if it doesn't. */
export function describeOutdatedAgent(pod: AgentPod, settings: InjectionSettings): string | undefined {
  const release = describeRelease(pod, settings);
  const changed = changedSettings(pod, settings).map(describeSetting);
  if (changed.length === 0) return release;
  const others = `has other settings than new pods get: ${changed.join(", ")}`;
  return release === undefined ? others : `${release}, and ${others}`;
}

/** Compares images by tag or digest only, because other webhooks rewrite registry and path. */
function describeRelease(pod: AgentPod, settings: InjectionSettings): string | undefined {
  const { metadata } = pod;
  const version = metadata?.annotations?.[annotations.injectedVersion] ?? unknown;
  if (settings.version !== unknown && version !== settings.version)
    return `was injected by webhook version ${version}, new pods get ${settings.version}`;
  const image = findAgent(pod)?.image ?? "";
  const wanted = readAgentOptions({ metadata }, settings).options.image;
  return image === "" || wanted === unknown || sameImage(image, wanted)
    ? undefined
    : `has the image ${image}, new pods get ${wanted}`;
}

/** Static peers are named without their values: the lists are long, and end up in bug reports. */
function describeSetting({ variable, has, wanted }: ChangedSetting): string {
  const quote = (value: string): string =>
    JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value);
  return variable === agentVariables.staticPeers.variable
    ? variable
    : `${variable} (${quote(has)}, now ${quote(wanted)})`;
}

/** A tag can't be compared with a digest: such images count as the same. */
function sameImage(one: string, other: string): boolean {
  const [a, b] = [readImage(one), readImage(other)];
  if (a.digest !== undefined && b.digest !== undefined) return a.digest === b.digest;
  return a.tag === undefined || b.tag === undefined || a.tag === b.tag;
}

function readImage(image: string): { readonly tag: string | undefined; readonly digest: string | undefined } {
  const [name = "", digest] = image.split("@");
  const tag = /:([\w][\w.-]*)$/.exec(name)?.[1];
  return { tag: tag ?? (digest === undefined ? "latest" : undefined), digest };
}
