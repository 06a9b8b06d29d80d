import { open } from "node:fs/promises";

/** Logs each request once, on arrival, including long-running watches. */
const policy = {
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["ResponseStarted", "ResponseComplete", "Panic"],
  rules: [{ level: "Metadata" }],
};

interface AuditEvent {
  readonly verb: string;
  readonly requestReceivedTimestamp: string;
  readonly user: { readonly username?: string; readonly extra?: Readonly<Record<string, readonly string[]>> };
  readonly objectRef?: { readonly resource?: string; readonly name?: string };
}

/** A request in the API server's audit log. */
export interface AuditedRequest {
  /** When the server received it, in milliseconds since 1970. */
  readonly at: number;
  readonly verb: string;
  readonly resource: string;
  /** The object's name. For a list or watch, the name that it selects. */
  readonly name: string;
  readonly user: string;
  /** The pod that the token is bound to, if any. */
  readonly pod: string | undefined;
}

/** Reads the audit log of an API server that was started with `AuditLog.policy`. */
export class AuditLog {
  static readonly policy = policy;
  readonly #path: string;
  #offset = 0;

  constructor(directory: string) {
    this.#path = `${directory}/audit.log`;
  }

  /** The requests since the last call, or since the beginning. */
  async read(): Promise<readonly AuditedRequest[]> {
    const file = await open(this.#path);
    try {
      const { size } = await file.stat();
      const { buffer } = await file.read({
        buffer: Buffer.alloc(size - this.#offset),
        position: this.#offset,
      });
      const end = buffer.lastIndexOf("\n") + 1;
      this.#offset += end;
      const lines = buffer.subarray(0, end).toString("utf8").split("\n").filter(Boolean);
      return lines.map((line) => requestOf(JSON.parse(line) as AuditEvent));
    } finally {
      await file.close();
    }
  }
}

function requestOf({ verb, user, objectRef, requestReceivedTimestamp }: AuditEvent): AuditedRequest {
  return {
    at: Date.parse(requestReceivedTimestamp),
    verb,
    resource: objectRef?.resource ?? "",
    name: objectRef?.name ?? "",
    user: user.username ?? "",
    pod: user.extra?.["authentication.kubernetes.io/pod-name"]?.[0],
  };
}
