import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { labels } from "../../lib/contract/names.ts";
import type { ConfigMap, KubeObject } from "../../lib/kube/KubeObject.ts";
import { makePeer } from "../fixtures/makePeer.ts";
import { makeStored } from "../fixtures/makeStored.ts";
import type { ControlPlane } from "../api/control-plane/useControlPlane.ts";
import { eventually, longPatience } from "../time/eventually.ts";
import { neverAborted } from "../api/neverAborted.ts";
import { RealPlane } from "../cluster/planes.ts";
import { readWebhookImage } from "./readLimits.ts";
import { WebhookReplica } from "./WebhookReplica.ts";

const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

const call = { signal: neverAborted };

/** The built webhook as a process on a real API server, where it keeps a copy of the list in many namespaces. */
export class WebhookAmongNamespaces {
  /** The most resident memory that the webhook reported while copies were under way, in bytes. */
  mostResident = 0;
  readonly #control: ControlPlane;
  readonly #plane: RealPlane;
  readonly #system: string;
  readonly #count: number;
  readonly #ends: (() => Promise<unknown>)[] = [];
  #probeUrl = "";
  #changes = 0;

  private constructor(control: ControlPlane, system: string, count: number) {
    this.#control = control;
    this.#plane = new RealPlane(control);
    this.#system = system;
    this.#count = count;
  }

  /** Resolves once each of `count` new namespaces has its copy. */
  static async open(control: ControlPlane, count: number): Promise<WebhookAmongNamespaces> {
    const scene = new WebhookAmongNamespaces(control, await control.namespace("system"), count);
    try {
      await scene.#start();
    } catch (error) {
      await scene.close();
      throw error;
    }
    return scene;
  }

  /** Publishes a list of this many validators, and resolves once every copy has it. */
  async publish(validators: number): Promise<void> {
    const revision = `1.${(this.#changes += 1)}`;
    const peers = Array.from({ length: validators }, (_, index) => makePeer(index));
    const { data, metadata } = makeStored(peers, revision);
    const body = { data, metadata: { annotations: metadata.annotations } };
    const list = { apiVersion: "v1", kind: "ConfigMap", namespace: this.#system, name: "stellar-peers" };
    await this.#plane.api.patch(list, { type: "merge", body }, call);
    await eventually("all copies follow", this.#patience, async () => {
      this.mostResident = Math.max(this.mostResident, await this.#resident());
      const copies = await this.#copies();
      return copies.filter((copy) => copy.data?.["revision"] === revision).length === this.#count;
    });
  }

  async close(): Promise<void> {
    for (const end of this.#ends.splice(0).toReversed()) await end();
    await this.#plane.close();
  }

  get #patience(): number {
    return longPatience + this.#count * 1_000;
  }

  async #start(): Promise<void> {
    const { helm, prefix: fullname } = this.#control;
    const [plane, namespace] = [this.#plane, this.#system];
    const directory = await mkdtemp(join(tmpdir(), "footprint-"));
    this.#ends.push(() => rm(directory, { recursive: true, force: true }));
    const chart = folder("../../charts/stellar-peer-discovery");
    const values = `fullnameOverride=${fullname},namespaceSelector.test-run=${fullname},global.imageRegistry=registry.example`;
    await helm(["install", fullname, chart, "-n", namespace, "--set", values]);
    this.#ends.push(() => helm(["uninstall", fullname, "-n", namespace]));
    const own = { "test-run": fullname, [labels.injection]: "enabled" };
    for (let number = 0; number < this.#count; number += 1) {
      const metadata = { name: `${fullname}-n${number}`, labels: own };
      await plane.api.create<KubeObject>({ apiVersion: "v1", kind: "Namespace", metadata }, call);
    }
    const program = folder("../../dist/webhook.js");
    const circumstances = await readWebhookImage();
    const replica = await WebhookReplica.start({
      plane,
      namespace,
      program,
      directory,
      fullname,
      circumstances,
    });
    this.#ends.push(() => replica.process.stop());
    this.#probeUrl = replica.probeUrl;
    await eventually(
      "all have a copy",
      this.#patience,
      async () => (await this.#copies()).length === this.#count,
    );
  }

  async #resident(): Promise<number> {
    const response = await fetch(`${this.#probeUrl}/metrics`, { signal: AbortSignal.timeout(longPatience) });
    const found = /^process_resident_memory_bytes(?:\{[^}]*\})? (\S+)$/m.exec(await response.text());
    return Number(found?.[1] ?? Number.NaN);
  }

  async #copies(): Promise<readonly ConfigMap[]> {
    const labelSelector = `${labels.provisionedFor}=${this.#system}`;
    const collection = { apiVersion: "v1", kind: "ConfigMap", labelSelector };
    const { items } = await this.#plane.api.list<ConfigMap>(collection, call);
    return items.filter(({ metadata }) => metadata.namespace !== this.#system);
  }
}
