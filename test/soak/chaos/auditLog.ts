import { readFile } from "node:fs/promises";
import { names } from "../../../lib/contract/names.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";

/** The fields that the checks read, for any kind of object. */
interface AuditedObject extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: { readonly suspended?: boolean };
}

/** A successful write in the audit log. */
export interface AuditedWrite {
  readonly verb: string;
  /** `configmaps`, `leases` or `stellarnodes`. */
  readonly resource: string;
  readonly namespace: string;
  /** UID of the pod that the token was bound to, if any. */
  readonly pod: string | undefined;
  readonly user: string;
  /** Time of the request, in milliseconds since 1970. */
  readonly at: number;
  /** Time of the response, in milliseconds since 1970. */
  readonly answered: number;
  /** The stored object; undefined for a deletion. */
  readonly object: AuditedObject | undefined;
}

const audited = ["stellar-peers"];

/** Logs each write of the list, its copies, the Lease and StellarNodes, with its outcome. */
export const auditPolicy = {
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["RequestReceived", "ResponseStarted"],
  rules: [
    {
      level: "RequestResponse",
      verbs: ["create", "update", "patch", "delete"],
      resources: [
        { group: "", resources: ["configmaps"], resourceNames: audited },
        { group: "coordination.k8s.io", resources: ["leases"], resourceNames: audited },
        { group: "stellar.org", resources: ["stellarnodes"] },
      ],
    },
    { level: "RequestResponse", verbs: ["create"], resources: [{ group: "", resources: ["configmaps"] }] },
    { level: "None" },
  ],
} as const;

/** The name of the list, its copies and the Lease. */
const shared = names.configMap;

interface AuditEvent {
  readonly stage: string;
  readonly verb: string;
  readonly requestReceivedTimestamp: string;
  readonly stageTimestamp: string;
  readonly user: { readonly username: string; readonly extra?: Readonly<Record<string, readonly string[]>> };
  readonly objectRef?: { readonly resource: string; readonly namespace?: string; readonly name?: string };
  readonly responseStatus?: { readonly code: number };
  readonly requestURI: string;
  readonly responseObject?: AuditedWrite["object"];
}

function versionOf({ object }: AuditedWrite): number {
  return Number(object?.metadata.resourceVersion ?? 0);
}

function parseEvent(line: string): AuditEvent | undefined {
  try {
    return JSON.parse(line) as AuditEvent;
  } catch {
    // The server was killed while it wrote this line.
    return undefined;
  }
}

/** Returns the successful writes of the list, its copies, the Lease and StellarNodes, in etcd's order. */
export async function readAuditLog(path: string): Promise<readonly AuditedWrite[]> {
  const events = (await readFile(path, "utf8"))
    .split("\n")
    .filter(Boolean)
    .flatMap((line) => parseEvent(line) ?? []);
  return events
    .filter(({ stage, responseStatus, requestURI }) => {
      const done = stage === "ResponseComplete" && Math.floor((responseStatus?.code ?? 0) / 100) === 2;
      return done && !requestURI.includes("dryRun=");
    })
    .map((event): AuditedWrite => {
      const { kind, metadata } = event.responseObject ?? {};
      const deleted = event.verb === "delete" || kind === "Status";
      return {
        verb: event.verb,
        resource: event.objectRef?.resource ?? "",
        namespace: metadata?.namespace ?? event.objectRef?.namespace ?? "",
        pod: event.user.extra?.["authentication.kubernetes.io/pod-uid"]?.[0],
        user: event.user.username,
        at: Date.parse(event.requestReceivedTimestamp),
        answered: Date.parse(event.stageTimestamp),
        object: deleted ? undefined : event.responseObject,
      };
    })
    .filter(
      ({ object, resource }) => resource === "stellarnodes" || (object?.metadata.name ?? shared) === shared,
    )
    .sort((one, other) => versionOf(one) - versionOf(other));
}
