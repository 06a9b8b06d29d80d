import { type IncomingMessage, request } from "node:http";
import type { CoreInfo } from "../../lib/contract/status/AgentStatus.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import { AnswerTooLargeError } from "../../lib/runtime/AnswerTooLargeError.ts";
import { DeadlineError, withDeadline } from "../../lib/runtime/withDeadline.ts";
import type { CoreApi, CoreFailure, CorePeers, CoreResult, MessageCounts, OwnQuorum } from "./CoreApi.ts";
import { type CoreAnswer, coreFailure, readConfigReload, readConnect, readDropPeer } from "./readAnswer.ts";
import { readInfo } from "./readInfo.ts";
import { readMessageCounts } from "./readMessageCounts.ts";
import { readOwnQuorum } from "./readOwnQuorum.ts";
import { readPeers } from "./readPeers.ts";
import { readRefusedOutbound, refusedOutboundMeter } from "./readRefusedOutbound.ts";

/** `/peers` takes about 60 KB with all default slots in use: 8 + 64 authenticated and 500 pending. */
const maxBytes = 1024 * 1024;

async function readBody(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxBytes) throw new AnswerTooLargeError(`an answer of more than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

/**
 * Sends one GET on a new connection, as Core's HTTP/1.0 server requires. It follows no redirects and uses no proxy.
 * Rejects with an AnswerTooLargeError over 1 MiB, otherwise with the socket's error or the signal's AbortError. The
 * connection is always closed.
 */
async function fetchAnswer(url: URL, signal: AbortSignal): Promise<CoreAnswer> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const call = request(url, { agent: false, signal, headers: { connection: "close" } }, resolve);
    call.once("error", reject);
    call.end();
  });
  try {
    return { status: response.statusCode ?? 0, body: await readBody(response) };
  } finally {
    response.destroy();
  }
}

interface HttpCoreApiOptions {
  /** Base URL of the admin HTTP, without a trailing slash. */
  readonly url: string;
  /** Path and query of config-reload. */
  readonly reloadPath: string;
  readonly clock: Clock;
}

/** In milliseconds. `/info` takes 0.1 ms unless Core is busy, and then a second request does not help. */
const deadlineMs = 5_000;

function failureOf(error: unknown): CoreFailure {
  if (error instanceof DeadlineError) return coreFailure("timeout", error.message);
  if (error instanceof AnswerTooLargeError) return coreFailure("too-large", error.message);
  if (!(error instanceof Error)) return coreFailure("broken", String(error));
  const { code } = error as NodeJS.ErrnoException;
  return coreFailure(code === "ECONNREFUSED" ? "refused" : "broken", code ?? error.message);
}

/** Core's admin HTTP. Concurrent calls wait in order. Each call's deadline of 5 s starts when it is sent. */
export class HttpCoreApi implements CoreApi {
  readonly #options: HttpCoreApiOptions;
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: HttpCoreApiOptions) {
    this.#options = options;
  }

  info(signal: AbortSignal): Promise<CoreResult<CoreInfo>> {
    return this.#call("/info", readInfo, signal);
  }

  peers(signal: AbortSignal): Promise<CoreResult<CorePeers>> {
    // Without `fullkeys`, Core shortens node ids to five characters.
    return this.#call("/peers?fullkeys=true", readPeers, signal);
  }

  connect(ip: string, port: number, signal: AbortSignal): Promise<CoreResult<void>> {
    return this.#call(`/connect?peer=${encodeURIComponent(ip)}&port=${port}`, readConnect, signal);
  }

  dropPeer(id: string, signal: AbortSignal): Promise<CoreResult<void>> {
    return this.#call(`/droppeer?node=${encodeURIComponent(id)}`, readDropPeer, signal);
  }

  quorumSet(signal: AbortSignal): Promise<CoreResult<OwnQuorum>> {
    return this.#call("/quorum?fullkeys=true", readOwnQuorum, signal);
  }

  messageCounts(signal: AbortSignal): Promise<CoreResult<ReadonlyMap<string, MessageCounts>>> {
    return this.#call("/peers?compact=false&fullkeys=true", readMessageCounts, signal);
  }

  refusedOutbound(signal: AbortSignal): Promise<CoreResult<number>> {
    return this.#call(`/metrics?enable=${refusedOutboundMeter}`, readRefusedOutbound, signal);
  }

  configReload(signal: AbortSignal): Promise<CoreResult<void>> {
    return this.#call(this.#options.reloadPath, readConfigReload, signal);
  }

  #call<T>(
    path: string,
    read: (answer: CoreAnswer) => CoreResult<T>,
    signal: AbortSignal,
  ): Promise<CoreResult<T>> {
    const call = this.#last.then(() => this.#send(path, read, signal));
    this.#last = call.catch(() => undefined);
    return call;
  }

  async #send<T>(
    path: string,
    read: (answer: CoreAnswer) => CoreResult<T>,
    signal: AbortSignal,
  ): Promise<CoreResult<T>> {
    const url = new URL(this.#options.url + path);
    try {
      return read(
        await withDeadline(this.#options.clock, deadlineMs, signal, (inner) => fetchAnswer(url, inner)),
      );
    } catch (error) {
      signal.throwIfAborted();
      return failureOf(error);
    }
  }
}
