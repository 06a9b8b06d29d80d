import { labels } from "../../../lib/contract/names.ts";
import type { InjectionContext } from "../../../webhook/inject/InjectionDecision.ts";
import { type InjectionSettings, parseInjectionSettings } from "../../../webhook/inject/injectionSettings.ts";
import type { NamespaceLimits } from "../../../webhook/inject/resources/findObstacles.ts";

export interface ContextChanges {
  readonly settings?: Partial<InjectionSettings>;
  readonly server?: { readonly minor: number };
  readonly limits?: NamespaceLimits;
  readonly namespace?: InjectionContext["namespace"];
}

/** A context with default settings, a 1.37 server and an enabled namespace, unless `changes` overrides them. */
export function injectionContext(changes: ContextChanges = {}): InjectionContext {
  const { settings } = parseInjectionSettings(
    { AGENT_IMAGE: "registry.example/stellar-peer-agent:1.2.3" },
    "1.2.3",
  );
  return {
    settings: { ...settings, ...changes.settings },
    server: changes.server ?? { minor: 37 },
    ...(changes.limits ? { limits: changes.limits } : {}),
    namespace: changes.namespace ?? { name: "validators", labels: { [labels.injection]: "enabled" } },
  };
}
