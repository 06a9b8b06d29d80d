import { version } from "../../lib/runtime/version.ts";
import { skipReasons } from "../../lib/inject/InjectionDecision.ts";
import type { FindingCode } from "./findingCodes.ts";
import { home } from "../help/home.ts";

/** Sections of docs/troubleshooting.md, and the codes that they are about. */
const sections: Readonly<Record<string, readonly FindingCode[]>> = {
  "the-chart-cant-be-installed": ["server-too-old", "install-forbidden", "object-refused", "object-quota"],
  "the-webhook-is-not-ready": [
    "webhook-missing",
    "ca-bundle-empty",
    "webhook-not-running",
    "webhook-not-ready",
    "webhook-degraded",
  ],
  stellarpeerparametermissing: ["policy-not-bound", "policy-parameter-missing", "policy-type-warning"],
  "two-releases-side-by-side": ["several-installations", "installed-already"],
  "a-pod-gets-its-agent-with-a-warning": [
    "annotation-ignored",
    "limit-ignored",
    "health-port-shared",
    "mesh-not-excluded",
  ],
  stellarpeernetworkstopped: ["network-stopped"],
  "a-validator-has-no-pod": ["validator-missing"],
  "core-crashes": ["core-not-running"],
  "core-does-not-answer": ["core-not-answering"],
  "a-core-has-another-passphrase": ["passphrase-differs"],
  "a-validator-cant-be-reached": ["validator-unreachable"],
  "the-agent-does-not-run": ["agent-not-running"],
  "an-agent-cant-be-asked": ["agent-unreachable", "agent-status-invalid", "not-visible"],
  "an-agent-differs-from-the-list": ["agent-differs"],
  "the-agent-cant-reach-the-api": ["agent-cut-off", "egress-limited"],
  stellarpeerlistdiffers: ["mounted-list-differs"],
  "core-does-not-connect": ["core-not-healthy", "peers-unconnected"],
  "outbound-slots-are-full": ["outbound-slots-full"],
  "a-drop-did-not-help": ["drop-did-not-help"],
  "core-cant-reach-an-outside-quorum": ["core-has-no-room", "drop-undone", "quorum-through-siblings"],
  "core-accepts-only-preferred-peers": ["preferred-peers-only"],
  "the-other-core-refuses": ["peer-refuses"],
  "a-validator-returns-after-its-node-was-lost": ["dead-connection"],
  "a-node-drain-is-not-safe": [
    "drain-unsafe",
    "drain-blocked",
    "validators-concentrated",
    "readiness-not-probed",
    "readiness-blocks-start",
    "peer-service-needs-ready",
  ],
  stellarpeerquorumatrisk: ["quorum-at-risk"],
  "the-list-is-not-updated": ["list-missing", "list-invalid", "list-edited"],
  stellarpeernoleader: ["leader-missing", "leader-silent"],
  "a-validator-is-not-listed": ["validator-not-listed", "pod-ipv6-only"],
  "a-link-leaves-validators-out": ["link-truncated"],
  "a-pod-does-not-start": ["image-not-pulled", "pod-unschedulable"],
  "a-core-has-no-label": ["validator-not-labeled"],
  stellarpeernopeers: ["no-peers-planned"],
  stellarpeernodeidshared: ["node-id-shared"],
  stellarpeeraddressshared: ["peers-share-address"],
  stellarpeerunprovisioned: ["provisioning-fails"],
  stellarpeerlinkstale: ["link-failing"],
  "a-namespace-has-no-copy": ["copy-missing", "copy-behind"],
};

/** The page and anchor that document a finding. */
export function pageOf(code: FindingCode): string {
  if (code in skipReasons) return "reference.md#why-a-pod-gets-no-agent";
  if (code === "agent-outdated" || code === "agent-blocked") return "upgrade.md";
  if (code === "drop-peers-unset") return "upgrade.md#pods-that-lack-drop_peers";
  const [section = "a-pod-has-no-agent"] =
    Object.entries(sections).find(([, codes]) => codes.includes(code)) ?? [];
  return `troubleshooting.md#${section}`;
}

/** The URL of this version's documentation for a finding. If the build knows no repository, the page's path in it. */
export function locationOf(code: FindingCode): string {
  const path = `docs/${pageOf(code)}`;
  return home === undefined ? path : `${home}/blob/v${version}/${path}`;
}

/** A link, or without one the command that explains a finding and the page that it prints. */
export function learnMore(code: FindingCode): string {
  return home === undefined ? `kubectl stellar-peers help ${code} (${locationOf(code)})` : locationOf(code);
}
