import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { type IncomingMessage, type Server, type ServerResponse, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Story } from "../page/Fleet.ts";
import { type PageAssets, contentSecurityPolicy, renderPage, renderPageData } from "../report/renderPage.ts";
import type { FleetWatch } from "./FleetWatch.ts";
import type { PodName } from "./observeStory.ts";

interface DashboardServerOptions {
  /** 0 for any free port. */
  readonly port: number;
  readonly assets: PageAssets;
  readonly fleets: Pick<FleetWatch, "watch">;
  /** Reads a pod's recent log lines and Events. */
  readonly readStory: (pod: PodName, signal: AbortSignal) => Promise<Story>;
}

const address = "127.0.0.1";

/** Host names of the local machine. Any other name means that a third party's DNS record points here. */
const ownHosts = new Set(["127.0.0.1", "localhost"]);

const name = "[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?";

const podName = new RegExp(`^(${name})/(${name})$`);

/** Maximum number of bytes buffered for a page. */
const mostUnread = 4 * 2 ** 20;

function newSecret(): string {
  return randomBytes(24).toString("base64url");
}

function isSame(given: string, secret: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(secret)];
  return a.length === b.length && timingSafeEqual(a, b);
}

function refuse(response: ServerResponse, status: number, reason: string): void {
  response.writeHead(status, { "content-type": "text/plain; charset=utf-8" }).end(`${reason}\n`);
}

/**
 * Serves the read-only page to the local user only. It listens on the loopback interface, uses an unguessable URL and
 * checks the Host header. This protects the fleet from other users, other pages and DNS rebinding.
 */
export class DashboardServer {
  readonly #options: DashboardServerOptions;
  readonly #server: Server;
  readonly #secret = newSecret();
  readonly #invitations = new Set<string>();
  readonly #headers: Readonly<Record<string, string>>;

  private constructor(options: DashboardServerOptions) {
    this.#options = options;
    this.#headers = {
      "cache-control": "no-store",
      "content-security-policy": `${contentSecurityPolicy(options.assets, "'self'")}; frame-ancestors 'none'`,
      "cross-origin-opener-policy": "same-origin",
      "cross-origin-resource-policy": "same-origin",
      "referrer-policy": "no-referrer",
      "x-content-type-options": "nosniff",
    };
    this.#server = createServer((request, response) => void this.#answer(request, response));
  }

  /** Resolves once the server is listening. Rejects with Node's error if the port can't be used. */
  static async start(options: DashboardServerOptions): Promise<DashboardServer> {
    const dashboard = new DashboardServer(options);
    dashboard.#server.listen(options.port, address);
    await once(dashboard.#server, "listening");
    return dashboard;
  }

  get #origin(): string {
    return `http://${address}:${(this.#server.address() as AddressInfo).port}`;
  }

  /** The page's secret URL. Show it only to the user. */
  get url(): string {
    return `${this.#origin}/${this.#secret}/`;
  }

  /** A single-use URL that redirects to the page, because all local users can read the browser's arguments. */
  invite(): string {
    const invitation = newSecret();
    this.#invitations.add(invitation);
    return `${this.#origin}/${invitation}`;
  }

  async close(): Promise<void> {
    const closed = once(this.#server, "close");
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    for (const [name, value] of Object.entries(this.#headers)) response.setHeader(name, value);
    const { headers, method, url = "" } = request;
    const [host = ""] = (headers.host ?? "").split(":");
    if (!ownHosts.has(host)) return refuse(response, 421, "this page is only available on localhost");
    if (method !== "GET") return refuse(response, 405, "this page is read-only");
    const { pathname = "", searchParams } = URL.parse(url, this.#origin) ?? {};
    const [, secret = "", path] = pathname.split("/");
    if (path === undefined && this.#invitations.delete(secret))
      return void response.writeHead(303, { location: `/${this.#secret}/` }).end();
    if (!isSame(secret, this.#secret))
      return refuse(response, 404, "use the address that the command printed");
    if (path === "") return this.#page(response);
    if (path === "events") return this.#follow(response);
    if (path === "story") return this.#story(response, searchParams?.get("pod") ?? "");
    return refuse(response, 404, "there is no such page");
  }

  #page(response: ServerResponse): void {
    response.setHeader("content-type", "text/html; charset=utf-8");
    response.end(renderPage(this.#options.assets));
  }

  /** Server-sent events (HTML standard, 9.2). A page that stops reading, such as a frozen tab, misses some. */
  #follow(response: ServerResponse): void {
    response.writeHead(200, { "content-type": "text/event-stream" });
    const send = (event: string, data: unknown): void => {
      if (response.writableLength < mostUnread)
        response.write(`event: ${event}\ndata: ${renderPageData(data)}\n\n`);
    };
    const stop = this.#options.fleets.watch({
      fleet: (fleet) => send("fleet", fleet),
      outage: (outage) => send("outage", outage),
    });
    response.on("close", stop);
  }

  async #story(response: ServerResponse, pod: string): Promise<void> {
    const [, namespace, name] = podName.exec(pod) ?? [];
    if (namespace === undefined || name === undefined)
      return refuse(response, 400, "pod must be NAMESPACE/POD");
    const gone = new AbortController();
    response.on("close", () => gone.abort());
    try {
      const story = await this.#options.readStory({ namespace, name }, gone.signal);
      response.setHeader("content-type", "application/json; charset=utf-8");
      response.end(renderPageData(story));
    } catch (error) {
      if (!gone.signal.aborted) refuse(response, 500, error instanceof Error ? error.message : String(error));
    }
  }
}
