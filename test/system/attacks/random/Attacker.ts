import { annotations } from "../../../../lib/contract/names.ts";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import type { Lease } from "../../../../lib/kube/election/Lease.ts";
import type { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import type { ObjectReference } from "../../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { makePeer } from "../../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../../testkit/fixtures/makeStored.ts";
import type { SeededRandom } from "../../../../testkit/time/SeededRandom.ts";
import { type Aims, type Attack, attackedObject, drawAttack } from "./drawAttack.ts";

export interface AttackerOptions {
  readonly name: string;
  readonly api: HttpKubeApi;
  /** Reads stored objects, so that requests don't fail merely because the attacker lacks the current state. */
  readonly reader: HttpKubeApi;
  readonly random: SeededRandom;
  readonly aims: Aims;
  /** NAMESPACE/POD/UID of the compromised pod; undefined if the attacker is not a pod. */
  readonly identity?: string;
  /** Minimum and maximum delay between requests, in milliseconds. */
  readonly pause: readonly [number, number];
}

/** Outcome counts for one kind of request. */
export interface Tally {
  accepted: number;
  refused: number;
}

function leasesOf({ peers: namespace }: Aims): ObjectReference {
  return { apiVersion: "coordination.k8s.io/v1", kind: "Lease", namespace, name: "stellar-peers" };
}

/** Sends a series of random requests, and occasionally a targeted attack. */
export class Attacker {
  readonly tally = new Map<string, Tally>();
  /** Failures that give no clear reason. */
  readonly unreadable: string[] = [];
  readonly #options: AttackerOptions;

  constructor(options: AttackerOptions) {
    this.#options = options;
  }

  get name(): string {
    return this.#options.name;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { identity, pause, random } = this.#options;
    while (!signal.aborted) {
      if (identity !== undefined && random.chance(0.2)) await this.#takeLease(identity);
      else await this.#send(drawAttack(random, this.#options.aims));
      await systemClock.sleep(random.integer(...pause), signal).catch(() => undefined);
    }
  }

  /** Releases the Lease if the attacker holds it, so that honest agents need not wait for it to expire. */
  async retire(): Promise<void> {
    const { aims, api, identity } = this.#options;
    const stored = await this.#stored<Lease>(leasesOf(aims));
    if (identity === undefined || stored?.spec?.holderIdentity !== identity) return;
    const handed = { ...stored, spec: { ...stored.spec, holderIdentity: "", leaseDurationSeconds: 1 } };
    await api.update(handed, { signal: AbortSignal.timeout(20_000) });
  }

  async #send(attack: Attack): Promise<void> {
    const stored = await this.#stored<KubeObject>(attack.reference);
    // Most verbs need an existing object.
    const verb = stored ? attack.verb : "create";
    await this.#count(`${verb} ${attack.reference.kind}`, () => this.#perform({ ...attack, verb }, stored));
  }

  async #perform(attack: Attack, stored: KubeObject | undefined): Promise<unknown> {
    const { api } = this.#options;
    const { fields, reference, verb } = attack;
    const call = { signal: AbortSignal.timeout(20_000) };
    if (verb === "create") return api.create(attackedObject(attack), call);
    if (verb === "delete") return api.delete(reference, call);
    if (verb === "update") return api.update(attackedObject(attack, stored), call);
    if (verb === "apply") {
      const {
        metadata: { managedFields: _, ...metadata },
        ...rest
      } = attackedObject(attack) as KubeObject & { metadata: { managedFields?: unknown } };
      return api.patch(
        reference,
        { type: "apply", body: { ...rest, metadata }, fieldManager: "attack", force: true },
        call,
      );
    }
    if (verb !== "json") return api.patch(reference, { type: verb, body: fields }, call);
    const operations = Object.entries(fields).map(([key, value]) => ({
      op: "add",
      path: `/${key}`,
      value: key === "metadata" ? { ...stored?.metadata, ...(value as object) } : value,
    }));
    return api.patch(reference, { type: "json", body: operations }, call);
  }

  /** Acquires the Lease by the rules, and publishes a list that contains only a bogus peer. */
  async #takeLease(identity: string): Promise<void> {
    const { aims, api } = this.#options;
    const { longestLease, peers: namespace } = aims;
    const leases = leasesOf(aims);
    const lists = { apiVersion: "v1", kind: "ConfigMap", namespace, name: "stellar-peers" };
    const stored = await this.#stored<Lease>(leases);
    const before = stored?.spec?.holderIdentity;
    const epoch = (stored?.spec?.leaseTransitions ?? 0) + (before === identity ? 0 : 1);
    const now = new Date().toISOString().replace("Z", "000Z");
    const spec = {
      holderIdentity: identity,
      leaseTransitions: epoch,
      leaseDurationSeconds: longestLease,
      renewTime: now,
      acquireTime: now,
    };
    const call = { signal: AbortSignal.timeout(20_000) };
    const taken = {
      ...stored,
      metadata: { ...stored?.metadata },
      spec: { ...stored?.spec, ...spec },
    } as Lease;
    await this.#count("take the Lease in order", () => api.update(taken, call));
    const revision = `${epoch}.${this.#options.random.integer(1, 9)}`;
    const { data, metadata } = makeStored([makePeer(250)], revision);
    const own = { [annotations.holder]: identity, [annotations.revision]: revision };
    const body = { data, metadata: { annotations: { ...metadata.annotations, ...own } } };
    await this.#count("write the list in order", () => api.patch(lists, { type: "merge", body }, call));
  }

  async #stored<T extends KubeObject>(reference: ObjectReference): Promise<T | undefined> {
    const call = { signal: AbortSignal.timeout(20_000) };
    return this.#options.reader.get<T>(reference, call).catch(() => undefined);
  }

  async #count(kind: string, act: () => Promise<unknown>): Promise<void> {
    const tally = this.tally.get(kind) ?? { accepted: 0, refused: 0 };
    this.tally.set(kind, tally);
    try {
      await act();
      tally.accepted += 1;
    } catch (error) {
      tally.refused += 1;
      // The server itself returns 500 for an apply with a field of the wrong type (seen on 1.37).
      const isReadable =
        error instanceof ApiError &&
        ((error.status >= 400 && error.status < 500 && error.message !== "") ||
          error.message.startsWith("failed to create typed patch object"));
      if (!isReadable) this.unreadable.push(`${this.name}: ${kind}: ${String(error)}`);
    }
  }
}
