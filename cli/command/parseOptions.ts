import { parseArgs, type ParseArgsOptionsConfig } from "node:util";
import { suggest } from "./suggest.ts";
import { UsageError } from "./UsageError.ts";

/**
 * Splits `-o=json` into `-o json`. kubectl accepts both (parseSingleShortArg in spf13/pflag), but Node would read
 * `=json`.
 */
function splitValues(args: readonly string[], options: ParseArgsOptionsConfig): string[] {
  const short = new Set(
    Object.values(options).flatMap(({ short: letter, type }) => (type === "string" ? [letter] : [])),
  );
  const last = args.includes("--") ? args.indexOf("--") : args.length;
  return args.flatMap((arg, index) =>
    index < last && arg[0] === "-" && arg[2] === "=" && short.has(arg[1])
      ? [arg.slice(0, 2), arg.slice(3)]
      : [arg],
  );
}

/** The first unknown option, if it is a long one. */
function findUnknown(args: readonly string[], options: ParseArgsOptionsConfig): string | undefined {
  const { tokens } = parseArgs({ args: splitValues(args, options), options, strict: false, tokens: true });
  const first = tokens
    .filter((token) => token.kind === "option")
    .find(({ name }) => !Object.hasOwn(options, name));
  return first?.rawName.startsWith("--") ? first.rawName : undefined;
}

/** Parses arguments with Node's rules, and short options with kubectl's. @throws UsageError */
export function parseOptions<const O extends ParseArgsOptionsConfig>(args: readonly string[], options: O) {
  try {
    return parseArgs({ args: splitValues(args, options), options, strict: true, allowPositionals: true });
  } catch (error) {
    if (!(error instanceof TypeError) || !("code" in error)) throw error;
    const unknown = error.code === "ERR_PARSE_ARGS_UNKNOWN_OPTION" ? findUnknown(args, options) : undefined;
    if (unknown === undefined) throw new UsageError(error.message);
    const known = Object.keys(options).map((name) => `--${name}`);
    throw new UsageError(`there is no option ${unknown}${suggest(unknown, known)}`);
  }
}
