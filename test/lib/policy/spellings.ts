import { prefix } from "../../../lib/contract/names.ts";

export interface Spelling {
  /** The name after our prefix. `injection` is a label, all others are annotations. */
  readonly name: string;
  readonly typed: string;
  /** The agent's variable or amount, `no agent`, or `disabled` for no agent and no warning. */
  readonly result: string;
  readonly warning?: string | undefined;
}

const rows: [name: string, typed: string, result: string, warning?: string][] = [
  ["injection", "Enabled", "CANDIDATE=auto"],
  ["injection", "ENABLED", "CANDIDATE=auto"],
  ["injection", "Disabled", "disabled"],
  ["injection", "DISABLED", "disabled"],
  ["injection", "true", "no agent", "disabled"],
  ["log-level", "DEBUG", "LOG_LEVEL=debug"],
  ["log-level", "Warn", "LOG_LEVEL=warn"],
  ["log-level", "debug\n", "LOG_LEVEL=debug"],
  ["log-level", "verbose", "no agent", "must be fatal, error, warn, info, debug"],
  ["loglevel", "debug", "no agent", "there can be"],
  ["reload", "Auto", "RELOAD=auto"],
  ["reload", "OFF", "RELOAD=off"],
  ["reload", " HTTP ", "RELOAD=http"],
  ["reload", "false", "no agent", "must be auto, http, connect or off"],
  ["reload-path", " /Reload ", "RELOAD_PATH=/Reload"],
  ["reload-path", "reload", "no agent", "must be a path that starts with /"],
  ["drop-peers", " Dead ", "DROP_PEERS=dead"],
  ["drop-peers", "NEVER", "DROP_PEERS=never"],
  ["drop-peers", "false", "no agent", "must be never, dead or auto"],
  ["readiness", "yes", "no agent", "must be true or false"],
  ["candidate", "True", "CANDIDATE=true"],
  ["candidate", " FALSE", "CANDIDATE=false"],
  ["candidate", "yes", "no agent", "must be true or false"],
  ["core-http-port", " 11626", "CORE_URL=http://127.0.0.1:11626"],
  ["core-http-port", "11726\n", "CORE_URL=http://127.0.0.1:11726"],
  ["core-http-port", "11,626", "no agent", "must be a port from 1 to 65535"],
  ["core-http-port", " 11625", "no agent", "must differ from the other ports"],
  ["core-peer-port", "11725 ", "CORE_PEER_PORT=11725"],
  ["core-peer-port", "", "no agent", "must be a port from 1 to 65535"],
  ["health-port", "\t12000", "HEALTH_ADDRESS=[::]:12000"],
  ["health-port", "80", "no agent", "must be a port from 1024 to 65535"],
  ["agent-image", " r.example/agent:RC1 ", "image=r.example/agent:RC1"],
  ["agent-image", "https://r.example/agent", "no agent", "must be an image reference"],
  ["agent-cpu-request", " 50m", "requests.cpu=50m"],
  ["agent-cpu-request", "0.1", "requests.cpu=100m"],
  ["agent-cpu-request", "4", "requests.cpu=4"],
  ["agent-cpu-request", "100", "requests.cpu=10m", "did you mean 100m?"],
  ["agent-cpu-request", "100M", "requests.cpu=10m", "did you mean 100m?"],
  ["agent-cpu-request", "1e3", "requests.cpu=10m", "must be at most 4."],
  ["agent-memory-limit", "256M", "limits.memory=256M"],
  ["agent-memory-limit", "256mi", "limits.memory=256Mi"],
  ["agent-memory-limit", "1GI", "limits.memory=1Gi"],
  ["agent-memory-limit", "16Mi", "limits.memory=16Mi"],
  ["agent-memory-limit", "128m", "limits.memory=128Mi", "did you mean 128Mi?"],
  ["agent-memory-limit", "256", "limits.memory=128Mi", "did you mean 256Mi?"],
  ["agent-memory-limit", "1", "limits.memory=128Mi", "did you mean 1Gi?"],
  ["agent-memory-limit", "64Gi", "limits.memory=64Gi"],
  ["agent-memory-limit", "256Gi", "limits.memory=256Gi"],
  ["agent-memory-limit", "128MB", "no agent", "must be a positive quantity such as"],
  ["agent-memory-request", "32m", "requests.memory=64Mi", "did you mean 32Mi?"],
  ["agent-memory-request", "64Gi", "requests.memory=64Mi", "did you mean 64Mi?"],
];

/** What people type, and what they must get in the webhook and in the policy. */
export const spellings: readonly Spelling[] = rows.map(([name, typed, result, warning]) => ({
  name,
  typed,
  result,
  warning,
}));

/** A Burstable pod with this spelling. It is a validator, unless the label has to enable injection. */
export function podWith({ name, typed }: Pick<Spelling, "name" | "typed">) {
  const own = { [prefix + name]: typed };
  const validator = /^enabled$/i.test(typed) ? {} : { "stellar.org/node-type": "Validator" };
  const marks =
    name === "injection" ? { labels: { ...validator, ...own } } : { labels: validator, annotations: own };
  const resources = { requests: { cpu: "500m", memory: "1Gi" } };
  return {
    metadata: { name: "typed", ...marks },
    spec: { containers: [{ name: "core", image: "core", resources }] },
  };
}
