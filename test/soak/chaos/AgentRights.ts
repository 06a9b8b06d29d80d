import { names } from "../../../lib/contract/names.ts";
import type { CallOptions, KubeApi, ObjectReference } from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";

interface Role extends KubeObject {
  readonly rules: readonly unknown[];
}

const apiVersion = "rbac.authorization.k8s.io/v1";

const name = "stellar-peer-discovery-agent";

const roles = {
  "discovery rights": { apiVersion, kind: "ClusterRole", name },
  "publishing rights": { apiVersion, kind: "Role", namespace: names.namespace, name },
} as const satisfies Readonly<Record<string, ObjectReference>>;

export type AgentRight = keyof typeof roles;

export const agentRights = Object.keys(roles) as readonly AgentRight[];

/** Revokes and restores the permissions that the chart grants to agents. */
export class AgentRights {
  readonly #api: KubeApi;
  readonly #whole = new Map<AgentRight, readonly unknown[]>();
  readonly #takers = new Map<AgentRight, number>();

  constructor(api: KubeApi) {
    this.#api = api;
  }

  async take(right: AgentRight, options: CallOptions): Promise<void> {
    this.#takers.set(right, (this.#takers.get(right) ?? 0) + 1);
    const { rules } = await this.#api.get<Role>(roles[right], options);
    if (!this.#whole.has(right)) this.#whole.set(right, rules);
    await this.#write(right, [], options);
  }

  /** Restores the permission once every `take` has a matching `give`. */
  async give(right: AgentRight, options: CallOptions): Promise<void> {
    const takers = (this.#takers.get(right) ?? 1) - 1;
    this.#takers.set(right, takers);
    if (takers === 0) await this.#write(right, this.#whole.get(right) ?? [], options);
  }

  async #write(right: AgentRight, rules: readonly unknown[], options: CallOptions): Promise<void> {
    await this.#api.patch(roles[right], { type: "merge", body: { rules } }, options);
  }
}
