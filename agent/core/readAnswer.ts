import { isRecord } from "../../lib/contract/readFields.ts";
import type { CoreFailure, CoreResult } from "./CoreApi.ts";

/** An HTTP answer. */
export interface CoreAnswer {
  readonly status: number;
  readonly body: string;
}

const maxDetail = 200;

/** A CoreFailure. `detail` may quote a long body, so it is cut to 200 characters. */
export function coreFailure(reason: CoreFailure["reason"], detail: string): CoreFailure {
  const line = detail.replaceAll(/\s+/g, " ").trim();
  return { ok: false, reason, detail: line.length > maxDetail ? `${line.slice(0, maxDetail)}…` : line };
}

/** Core's answer to every known command while it starts (recorded, 27.1.0). */
const booting = /^\s*\{\s*"error"\s*:\s*"Core is booting/;

/**
 * Returns the body of an answer, or the reason why it is unusable. Core answers known commands with status 200 even
 * if they fail, with `{"error": …}` or `{"exception": …}` in the body. Exceptions are not escaped, so such a body may
 * be invalid JSON and is recognized by its start. Source: CommandHandler::safeRouter in src/main/CommandHandler.cpp,
 * v27.1.0.
 */
export function readAnswer({ status, body }: CoreAnswer): CoreResult<string> {
  if (status === 404) return coreFailure("unknown-command", "404: Core has no such command");
  if (status !== 200) return coreFailure("status", `status ${status}`);
  if (booting.test(body)) return coreFailure("booting", "Core is booting");
  if (/^\s*\{\s*"(error|exception)"\s*:/.test(body)) return coreFailure("error-answer", body);
  if (/^\s*</.test(body)) return coreFailure("unreadable", `HTML instead of an answer: ${body}`);
  return { ok: true, value: body };
}

type JsonRecord = Readonly<Record<string, unknown>>;

/** Parses an answer as a JSON object. Never throws. */
export function readJson(answer: CoreAnswer): CoreResult<JsonRecord> {
  const body = readAnswer(answer);
  if (!body.ok) return body;
  try {
    const value = JSON.parse(body.value) as unknown;
    return isRecord(value) ? { ok: true, value } : coreFailure("unreadable", "JSON, but not an object");
  } catch (error) {
    return coreFailure(
      "unreadable",
      `invalid JSON: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
}

/** Parses the answer to `/connect`. It confirms the request, not the connection. */
export function readConnect(answer: CoreAnswer): CoreResult<void> {
  const body = readAnswer(answer);
  if (!body.ok) return body;
  if (body.value.trimStart().startsWith("Connect to:")) return { ok: true, value: undefined };
  return coreFailure("unreadable", `/connect answered ${JSON.stringify(body.value)}`);
}

/** Parses the answer to `/droppeer`. Source: CommandHandler::dropPeer in src/main/CommandHandler.cpp, v27.1.0. */
export function readDropPeer(answer: CoreAnswer): CoreResult<void> {
  const body = readAnswer(answer);
  if (!body.ok) return body;
  if (body.value.trimStart().startsWith("Drop peer:")) return { ok: true, value: undefined };
  return coreFailure("unreadable", `/droppeer answered ${JSON.stringify(body.value)}`);
}

/**
 * Parses the answer to config-reload. No released Core has the command, so its format is open: any answer with status
 * 200 counts, except HTML, errors and truncated JSON.
 */
export function readConfigReload(answer: CoreAnswer): CoreResult<void> {
  const body = readAnswer(answer);
  if (!body.ok) return body;
  if (!body.value.trimStart().startsWith("{")) return { ok: true, value: undefined };
  const json = readJson(answer);
  return json.ok ? { ok: true, value: undefined } : json;
}
