import pino from "pino";
import { LogOutput } from "./LogOutput.ts";
import { OperationalError } from "./OperationalError.ts";
import type { EventName, LogFields } from "./Log.ts";

/** Number of causes to log. */
const mostCauses = 5;

/** Logs an OperationalError without a stack, and only those causes that its message does not already contain. */
function serializeError(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  if (!(error instanceof OperationalError)) return pino.stdSerializers.err(error);
  const { message, name, cause } = error;
  const omitted = new Set(["message", "name", "cause", "stack"]);
  const fields = Object.fromEntries(Object.entries(error).filter(([field]) => !omitted.has(field)));
  const causes = causesOf(cause).filter((text) => !message.includes(text));
  return { type: name, message, ...fields, ...(causes.length > 0 && { causes }) };
}

function causesOf(cause: unknown): readonly string[] {
  const found: string[] = [];
  for (let next = cause; next instanceof Error && found.length < mostCauses; next = next.cause)
    found.push(next.message);
  return found;
}

interface LogSettings {
  readonly level: string;
  /** Fields of every line, such as pod and namespace. */
  readonly base: Readonly<Record<string, string>>;
  /** Further fields of every line, read each time, for values known only later, such as the network. */
  readonly context?: (event: EventName) => Readonly<Record<string, string>>;
}

/**
 * A pino logger that writes to the given stream, by default standard output. It writes in the process itself, because
 * a pino transport is a worker thread of 5 to 21 MiB.
 */
export function createLog(settings: LogSettings, stream?: pino.DestinationStream): pino.Logger {
  const output = new LogOutput((count) =>
    log.warn({ event: "log.lost", count }, `could not write ${count} earlier log lines`),
  );
  const log = pino(
    {
      level: settings.level,
      base: settings.base,
      mixin: (fields) => settings.context?.((fields as LogFields).event) ?? {},
      timestamp: pino.stdTimeFunctions.isoTime,
      serializers: { err: serializeError },
      formatters: { level: (label) => ({ level: label }) },
    },
    stream ?? output,
  );
  return log;
}
