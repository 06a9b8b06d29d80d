import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import { createInterface } from "node:readline";
import { ApiError } from "../../lib/kube/ApiError.ts";
import { asKind, partialMetadata } from "../../lib/kube/http/asKind.ts";
import { type AnswerBounds, readBody } from "../../lib/kube/http/readBody.ts";
import { resourcePath, selectorQuery } from "../../lib/kube/http/resourcePath.ts";
import { statusError, transportError } from "../../lib/kube/http/statusError.ts";
import type { TransportResponse } from "../../lib/kube/http/Transport.ts";
import type {
  CallOptions,
  Collection,
  KubeList,
  ListOptions,
  ObjectReference,
  ReadOptions,
} from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { version } from "../../lib/runtime/runProgram.ts";
import { withDeadline } from "../../lib/runtime/withDeadline.ts";
import type { ClusterAccess } from "./readKubeconfig.ts";

interface ClientRequest {
  readonly path: string;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly accept?: string;
  /** Makes it a POST, or a server-side apply. */
  readonly body?: unknown;
  readonly applies?: boolean;
  /** Size limits for the response. The defaults suit responses from the API server itself. */
  readonly bounds?: AnswerBounds;
}

const usualDeadline = 10_000;

const usualBounds: AnswerBounds = { bytes: 256 * 1024 * 1024, values: Infinity };

/**
 * Limits for responses from pods, which can return anything. An agent whose Core reaches none of 4,120 validators, the
 * most that a list holds, returns 1.4 MiB with 33,000 values.
 */
const podBounds: AnswerBounds = { bytes: 2 * 1024 * 1024, values: 50_000 };

const pageSize = "500";

interface ResourceAttributes {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly namespace?: string;
}

export interface PodPort {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
}

/**
 * The commands' API client. It uses client-node's connection, including its proxies, certificates and plugins. Only
 * apply() writes. Each call stops at its signal or its deadline. Failed calls reject with an ApiError.
 */
export class ClusterClient {
  readonly #access: ClusterAccess;
  #agent: http.Agent | undefined;

  constructor(access: ClusterAccess) {
    this.#access = access;
  }

  async get<T extends KubeObject>(reference: ObjectReference, options: ReadOptions): Promise<T> {
    const accept = options.metadataOnly ? { accept: partialMetadata.object } : {};
    return asKind(await this.json({ path: resourcePath(reference), ...accept }, options), reference) as T;
  }

  async list<T extends KubeObject>(
    collection: Collection & { readonly fieldSelector?: string },
    options: ListOptions,
  ): Promise<KubeList<T>> {
    const path = resourcePath({ ...collection, name: undefined });
    const accept = options.metadataOnly ? { accept: partialMetadata.list } : {};
    const { fieldSelector } = collection;
    const selectors = { ...selectorQuery(collection), ...(fieldSelector !== undefined && { fieldSelector }) };
    const items: T[] = [];
    for (let token: string | undefined; ;) {
      const query = { ...selectors, limit: pageSize, continue: token };
      const page = (await this.json({ path, query, ...accept }, options)) as {
        readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
        readonly items: readonly unknown[] | null;
      };
      for (const item of page.items ?? []) items.push(asKind(item, collection) as T);
      token = page.metadata.continue;
      if (!token) return { resourceVersion: page.metadata.resourceVersion, items };
    }
  }

  /** Gets a path from a pod's HTTP server through the API server, and resolves with the JSON. */
  async proxyPod({ namespace, name, port }: PodPort, path: string, options: CallOptions): Promise<unknown> {
    const pod = { apiVersion: "v1", kind: "Pod", namespace, name: `${name}:${port}`, subresource: "proxy" };
    return this.json({ path: `${resourcePath(pod)}${path}`, bounds: podBounds }, options);
  }

  /** The API server's minor version: 37 for 1.37, even if the server reports `37+`. */
  async minorVersion(options: CallOptions): Promise<number> {
    const { minor = "" } = (await this.json({ path: "/version" }, options)) as { readonly minor?: string };
    const number = Number.parseInt(minor, 10);
    if (!Number.isNaN(number)) return number;
    throw new ApiError({ status: 0, reason: "InvalidAnswer", message: "/version has no minor version" });
  }

  /** Whether the user has a permission (authorization.k8s.io/v1 SelfSubjectAccessReview). */
  async may(resourceAttributes: ResourceAttributes, options: CallOptions): Promise<boolean> {
    const apiVersion = "authorization.k8s.io/v1";
    const body = { apiVersion, kind: "SelfSubjectAccessReview", spec: { resourceAttributes } };
    const path = `/apis/${apiVersion}/selfsubjectaccessreviews`;
    const { status } = (await this.json({ path, body }, options)) as {
      readonly status: { readonly allowed: boolean };
    };
    return status.allowed;
  }

  /** Creates an object in a dry run, which stores nothing. Rejects with the server's error. */
  async tryCreate(object: KubeObject, options: CallOptions): Promise<void> {
    const { apiVersion, kind, metadata } = object;
    const path = resourcePath({ apiVersion, kind, namespace: metadata.namespace });
    await this.json({ path, query: { dryRun: "All" }, body: object }, options);
  }

  /** Creates the object or updates the given fields (server-side apply). */
  async apply(object: KubeObject, options: CallOptions): Promise<void> {
    const { apiVersion, kind, metadata } = object;
    const path = resourcePath({ apiVersion, kind, namespace: metadata.namespace, name: metadata.name });
    const query = { fieldManager: "kubectl-stellar-peers", force: "true" };
    await this.json({ path, query, body: object, applies: true }, options);
  }

  async json(request: ClientRequest, { signal, deadline = usualDeadline }: CallOptions): Promise<unknown> {
    const connection = await this.#connect();
    return this.#guard(signal, () =>
      withDeadline(systemClock, deadline, signal, async (ended) => {
        const { status, headers, body } = await this.#exchange(request, {
          ...connection,
          headers: Object.assign({}, connection.headers, { "accept-encoding": "gzip" }),
          signal: ended,
        });
        const json = await readBody({ status, headers, body }, request.bounds ?? usualBounds);
        return JSON.parse(json.toString("utf8")) as unknown;
      }),
    );
  }

  /** Yields the lines of a streaming response until it ends or the signal aborts. */
  async *lines(request: ClientRequest, signal: AbortSignal): AsyncGenerator<string> {
    const connection = await this.#connect();
    const { body } = await this.#guard(signal, () => this.#exchange(request, { ...connection, signal }));
    try {
      yield* createInterface({ input: body });
    } catch (error) {
      signal.throwIfAborted();
      throw transportError(error);
    }
  }

  /** Closes the connections. */
  close(): void {
    this.#agent?.destroy();
  }

  /** Does not count toward any deadline, because a credential plugin may wait for the user to sign in. */
  async #connect(): Promise<https.RequestOptions> {
    const connection: https.RequestOptions = {};
    const { config, headers } = this.#access;
    await config.applyToHTTPSOptions(connection);
    // A token file may end with a newline, which client-node does not trim.
    const all = Object.entries({ ...(connection.headers as typeof headers), ...headers });
    connection.headers = Object.fromEntries(
      all.map(([name, value]) => [name, typeof value === "string" ? value.trim() : [...value]]),
    );
    const agent = connection.agent as https.Agent;
    const { cert, key } = connection;
    // client-node keeps the agent with its first certificate, and plugins issue short-lived ones.
    if (cert !== undefined) Object.assign(agent.options, { cert, key });
    this.#agent = Object.assign(agent, { keepAlive: true, maxSockets: 16 });
    return connection;
  }

  async #guard<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      signal.throwIfAborted();
      throw transportError(error);
    }
  }

  async #exchange(request: ClientRequest, connection: https.RequestOptions): Promise<TransportResponse> {
    const url = this.#address(request);
    const { applies = false, body: sent } = request;
    const contentType = applies ? "application/apply-patch+yaml" : "application/json";
    const headers = Object.assign({}, connection.headers, {
      accept: request.accept ?? "application/json",
      "user-agent": `kubectl-stellar-peers/${version}`,
      ...(sent === undefined ? {} : { "content-type": contentType }),
    });
    const start = url.protocol === "http:" ? http.request : https.request;
    const method = sent === undefined ? "GET" : applies ? "PATCH" : "POST";
    const outgoing = start(url, { ...connection, headers, method });
    outgoing.end(sent === undefined ? undefined : JSON.stringify(sent));
    const [body] = (await once(outgoing, "response")) as [http.IncomingMessage];
    outgoing.on("error", () => undefined);
    const response = { status: body.statusCode ?? 0, headers: body.headers, body };
    if (response.status >= 200 && response.status <= 299) return response;
    if (response.status === 401) this.#access.renew();
    const refusal = (await readBody(response, request.bounds ?? usualBounds)).toString("utf8");
    throw statusError(response.status, refusal, body.headers["retry-after"]);
  }

  #address({ path, query = {} }: ClientRequest): URL {
    const url = new URL(this.#access.config.getCurrentCluster()?.server ?? "");
    url.pathname = `${url.pathname.replace(/\/$/, "")}${path}`;
    for (const [name, value] of Object.entries(query))
      if (value !== undefined) url.searchParams.set(name, value);
    return url;
  }
}
