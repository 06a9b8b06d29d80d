import type { Collection, KubeList } from "../../../lib/kube/KubeApi.ts";
import { type KubeObject, objectKey } from "../../../lib/kube/KubeObject.ts";
import type { ApiAnswer, ApiRequest } from "./ApiRequest.ts";
import { discoveryDocument } from "./discoveryDocument.ts";
import type { MemoryApi } from "./MemoryApi.ts";
import type { PodAccess } from "./PodAccess.ts";
import { refusals } from "./refusals.ts";
import { parseResourcePath, type ResourcePath } from "./resourceTypes.ts";
import { parseFieldSelector, parseLabelSelector } from "./selectors.ts";
import { watchLines } from "./watchLines.ts";
import { writeObject } from "./writeObject.ts";

/** A page starts after this key, in the collection at this version. */
interface PageStart {
  readonly version: number;
  readonly after: string;
}

interface Page {
  readonly items: readonly KubeObject[];
  /** The continue token for the next page. Absent on the last page. */
  readonly token?: string;
}

/** Returns up to `limit` objects (0 means all) after the key `after`, and the token for the next page. */
function pageOfList(list: KubeList<KubeObject>, limit: number, after?: string): Page {
  const rest = after === undefined ? list.items : list.items.filter((item) => objectKey(item) > after);
  if (limit <= 0 || rest.length <= limit) return { items: rest };
  const items = rest.slice(0, limit);
  const last = items.at(-1);
  const start: PageStart = { version: Number(list.resourceVersion), after: last ? objectKey(last) : "" };
  return { items, token: Buffer.from(JSON.stringify(start)).toString("base64url") };
}

/** Parses a token from pageOfList. Throws the server's 400 if it is invalid. */
function parsePageToken(token: string): PageStart {
  try {
    return JSON.parse(Buffer.from(token, "base64url").toString("utf8")) as PageStart;
  } catch {
    throw refusals.badRequest("continue key is not valid");
  }
}

const partial = { apiVersion: "meta.k8s.io/v1", kind: "PartialObjectMetadata" } as const;

/** Whether the client requests only metadata, as lib/kube/partialMetadata does. */
function wantsMetadata(accept: unknown): boolean {
  return typeof accept === "string" && /as=PartialObjectMetadata/.test(accept);
}

/** An object in the format that the client accepts. Tables are unsupported, so clients fall back to the object. */
function shownDocument(object: KubeObject, accept: unknown): unknown {
  return wantsMetadata(accept) ? { ...partial, metadata: object.metadata } : object;
}

const version = {
  major: "1",
  minor: "37",
  gitVersion: "v1.37.0-memory",
  gitCommit: "",
  gitTreeState: "clean",
  buildDate: "2026-01-01T00:00:00Z",
  goVersion: "none",
  compiler: "none",
  platform: "memory/node",
};

const podProxyPath =
  /^\/api\/v1\/namespaces\/(?<namespace>[^/]+)\/pods\/(?<name>[^/:%]+)(?::|%3A)(?<port>\d+)\/proxy(?<rest>\/.*)$/;

const accessReviewPath = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

/** The default watch timeout, in seconds. */
const usualTimeout = 1800;

/** Handles authenticated requests to the API server. */
export class ApiRoutes {
  readonly #api: MemoryApi;
  readonly #pods: PodAccess | undefined;

  constructor(api: MemoryApi, pods?: PodAccess) {
    this.#api = api;
    this.#pods = pods;
  }

  /** Rejects with the server's refusal. */
  async answer(request: ApiRequest): Promise<ApiAnswer> {
    const { pathname } = request.url;
    if (pathname === "/version") return { status: 200, document: version };
    if (["/readyz", "/livez", "/healthz"].includes(pathname)) return { status: 200, document: "ok" };
    // There is no RBAC here.
    if (pathname === accessReviewPath) return { status: 201, document: { status: { allowed: true } } };
    const discovery = discoveryDocument(pathname);
    if (discovery !== undefined) return { status: 200, document: discovery };
    const proxied = podProxyPath.exec(pathname)?.groups;
    if (proxied && this.#pods && request.method === "GET") return this.#proxy(proxied, this.#pods, request);
    const path = parseResourcePath(pathname);
    if (!path) throw refusals.notServed();
    if (request.method !== "GET") return writeObject(this.#api, path, request);
    if (path.type.kind === "Pod" && path.subresource === "log" && this.#pods)
      return this.#log(path, this.#pods, request);
    return path.name === undefined ? this.#collection(path, request) : this.#object(path, request);
  }

  async #proxy(
    { namespace = "", name = "", port = "", rest = "/" }: Readonly<Record<string, string>>,
    pods: PodAccess,
    request: ApiRequest,
  ): Promise<ApiAnswer> {
    await this.#api.get<KubeObject>({ apiVersion: "v1", kind: "Pod", namespace, name }, request);
    return pods.proxy(
      { namespace, name, port: Number(port) },
      `${rest}${request.url.search}`,
      request.signal,
    );
  }

  async #log(
    { namespace = "", name = "" }: ResourcePath,
    pods: PodAccess,
    request: ApiRequest,
  ): Promise<ApiAnswer> {
    await this.#api.get<KubeObject>({ apiVersion: "v1", kind: "Pod", namespace, name }, request);
    const { container, follow, tailLines } = Object.fromEntries(request.url.searchParams);
    const query = { follow: follow === "true", ...(tailLines && { tailLines: Number(tailLines) }) };
    if (!pods.log) throw refusals.notServed();
    return { status: 200, lines: pods.log({ namespace, name }, container, query, request.signal) };
  }

  async #object(
    { type, namespace, name = "", subresource }: ResourcePath,
    request: ApiRequest,
  ): Promise<ApiAnswer> {
    if (subresource !== undefined && !(subresource === "status" && type.hasStatus))
      throw refusals.notServed();
    const { apiVersion, kind } = type;
    const reference = { apiVersion, kind, name, ...(namespace !== undefined && { namespace }) };
    const object = await this.#api.get<KubeObject>(reference, request);
    return { status: 200, document: shownDocument(object, request.headers["accept"]) };
  }

  async #collection({ type, namespace }: ResourcePath, request: ApiRequest): Promise<ApiAnswer> {
    const query = request.url.searchParams;
    const { apiVersion, kind } = type;
    const labelSelector = query.get("labelSelector") ?? "";
    const { name, fits } = parseFieldSelector(query.get("fieldSelector") ?? "");
    const collection = {
      apiVersion,
      kind,
      labelSelector,
      ...(namespace !== undefined && { namespace }),
      ...(name !== undefined && { name }),
    };
    const resourceVersion = query.get("resourceVersion") ?? "";
    const show = (object: KubeObject): unknown => shownDocument(object, request.headers["accept"]);
    if (!["true", "1"].includes(query.get("watch") ?? "")) {
      const { page, listed } = await this.#page(collection, fits, request);
      const metadata = { resourceVersion: listed, ...(page.token !== undefined && { continue: page.token }) };
      return {
        status: 200,
        document: { apiVersion, kind: `${kind}List`, metadata, items: page.items.map(show) },
      };
    }
    if (query.has("sendInitialEvents"))
      throw refusals.invalid(
        "ListOptions",
        "",
        "sendInitialEvents is forbidden for watch: not supported here",
      );
    // Throws before any of the response is sent.
    parseLabelSelector(labelSelector);
    const lines = watchLines(this.#api, {
      collection,
      resourceVersion,
      timeoutSeconds: Number(query.get("timeoutSeconds") ?? usualTimeout),
      bookmarks: query.get("allowWatchBookmarks") === "true",
      fits,
      show,
      signal: request.signal,
    });
    return { status: 200, lines };
  }

  /** Returns one page. Later pages use the first page's version, as long as the history has it. */
  async #page(
    collection: Collection,
    fits: (object: KubeObject) => boolean,
    { url, signal }: ApiRequest,
  ): Promise<{ readonly page: Page; readonly listed: string }> {
    const query = url.searchParams;
    const resourceVersion = query.get("resourceVersion") ?? "";
    const token = query.get("continue") ?? "";
    // A list from the watch cache is not paginated.
    const limit = resourceVersion === "0" ? 0 : Number(query.get("limit") ?? 0);
    if (token !== "" && resourceVersion !== "")
      throw refusals.badRequest("specifying resource version is not allowed when using continue");
    const start = token === "" ? undefined : parsePageToken(token);
    if (start && start.version < this.#api.oldest)
      throw refusals.expired(String(start.version), this.#api.oldest);
    const list = start
      ? await this.#api.asOf(start.version).list(collection, { signal })
      : await this.#api.list(collection, { signal, resourceVersion });
    const fitting = { ...list, items: list.items.filter(fits) };
    return { page: pageOfList(fitting, limit, start?.after), listed: list.resourceVersion };
  }
}
