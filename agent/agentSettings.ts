import { agentVariables } from "../lib/contract/settings/agentVariables.ts";
import { readSettings, type SettingsOf } from "../lib/contract/settings/readSettings.ts";
import { staticPeers } from "../lib/contract/settings/staticPeers.ts";
import { ConfigurationError } from "../lib/runtime/ConfigurationError.ts";

/** The agent's settings, checked and complete; durations in milliseconds. */
export type AgentSettings = SettingsOf<typeof agentVariables>;

/**
 * Reads the agent's environment (`agentVariables`) into frozen settings.
 * @throws ConfigurationError with every problem
 */
export function parseAgentSettings(environment: Readonly<Record<string, string | undefined>>): AgentSettings {
  const kind = staticPeers(environment["LOOPBACK_PEERS"]?.trim() === "true");
  const table = { ...agentVariables, staticPeers: { ...agentVariables.staticPeers, kind } };
  const { settings, problems } = readSettings(table, environment);
  if (problems.length > 0) throw new ConfigurationError(problems);
  return settings;
}

const { coreUrl, health, logLevel, peersNamespace, reloadPath } = agentVariables;

const servingVariables = { coreUrl, health, logLevel, peersNamespace, reloadPath };

/** The settings with which an agent reports that its other settings are invalid. An invalid one is undefined. */
export function readServingSettings(
  environment: Readonly<Record<string, string | undefined>>,
): Partial<SettingsOf<typeof servingVariables>> {
  return readSettings(servingVariables, environment).settings;
}
