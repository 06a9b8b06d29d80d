/** What a folder holds, and what its files may import besides each other. */
export interface Folder {
  /** A file belongs to the longest of these paths that it is under. */
  readonly path: string;
  readonly holds: string;
  /** Paths of other folders; `lib/*` matches every folder with that prefix. */
  readonly mayImport: readonly string[];
}

/** The folders of the programs, in the order in which ARCHITECTURE.md lists them. */
export const folders: readonly Folder[] = [
  { path: "lib/memo", holds: "memoization", mayImport: [] },
  {
    path: "lib/contract",
    holds: "names, settings, status codes, the peer document",
    mayImport: ["lib/memo"],
  },
  { path: "lib/runtime", holds: "clock, deadlines, backoff, tasks, log", mayImport: [] },
  {
    path: "lib/kube",
    holds: "API client, reflector, leader election",
    mayImport: ["lib/contract", "lib/runtime"],
  },
  { path: "lib/inject", holds: "a pod to a patch, pure", mayImport: ["lib/contract"] },
  {
    path: "lib/policy",
    holds: "the same injection as an admission policy, pure",
    mayImport: ["lib/contract", "lib/inject"],
  },
  {
    path: "agent",
    holds: "settings and wiring",
    mayImport: ["lib/memo", "lib/contract", "lib/runtime", "lib/kube", "agent/*"],
  },
  {
    path: "agent/discover",
    holds: "API objects to a picture of the validators",
    mayImport: ["lib/memo", "lib/contract", "lib/runtime", "lib/kube", "agent"],
  },
  {
    path: "agent/publish",
    holds: "the leader's picture to the list",
    mayImport: ["lib/contract", "lib/runtime", "lib/kube", "agent", "agent/core"],
  },
  { path: "agent/files", holds: "the mounted list", mayImport: ["lib/contract", "lib/runtime", "agent"] },
  {
    path: "agent/apply",
    holds: "which peers Core gets, and when",
    mayImport: ["lib/memo", "lib/contract", "lib/runtime", "agent", "agent/core", "agent/files"],
  },
  {
    path: "agent/core",
    holds: "Core's admin HTTP, and the handshake at its peer port",
    mayImport: ["lib/contract", "lib/runtime"],
  },
  {
    path: "agent/status",
    holds: "health, metrics, `/status`",
    mayImport: [
      "lib/contract",
      "lib/runtime",
      "agent/apply",
      "agent/core",
      "agent/discover",
      "agent/files",
      "agent/publish",
    ],
  },
  { path: "webhook", holds: "settings, wiring, the namespaces' limits", mayImport: ["lib/*", "webhook/*"] },
  { path: "webhook/admission", holds: "admission reviews", mayImport: ["lib/*"] },
  { path: "webhook/tls", holds: "CA, certificates, caBundle", mayImport: ["lib/*", "webhook"] },
  {
    path: "webhook/provision",
    holds: "the provisioner: copies of the list, rights, Services, links",
    mayImport: ["lib/*", "webhook", "webhook/provision/survey"],
  },
  {
    path: "webhook/provision/survey",
    holds: "its survey: pods without an agent, or not in the list",
    mayImport: ["lib/*", "webhook/provision"],
  },
  {
    path: "cli",
    holds:
      "`inject`, `explain`, `status`, `check`, `rollout`, `link`, `dashboard`, `bug-report`, and smaller commands",
    mayImport: ["lib/*", "webhook", "webhook/provision", "webhook/provision/survey", "cli/page"],
  },
  { path: "cli/page", holds: "the dashboard in the browser", mayImport: ["lib/contract"] },
];
