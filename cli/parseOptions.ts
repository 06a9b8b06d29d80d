import { parseArgs, type ParseArgsOptionsConfig } from "node:util";
import { UsageError } from "./Command.ts";

/** The edit distance: how many characters must be inserted, deleted or replaced. */
function distance(from: string, to: string): number {
  let previous = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (const [row, character] of Array.from(from).entries()) {
    const current = [row + 1];
    for (const [column, other] of Array.from(to).entries()) {
      const replaced = (previous[column] ?? 0) + (character === other ? 0 : 1);
      current.push(Math.min(replaced, (current[column] ?? 0) + 1, (previous[column + 1] ?? 0) + 1));
    }
    previous = current;
  }
  return previous.at(-1) ?? 0;
}

/** `; did you mean WORD?` for the closest known word, if it is close enough. */
export function suggest(word: string, known: readonly string[]): string {
  const [closest] = known
    .map((one) => ({ one, far: one.startsWith(word) && word !== "" ? 1 : distance(word, one) }))
    .toSorted((a, b) => a.far - b.far);
  return closest && closest.far <= 2 ? `; did you mean ${closest.one}?` : "";
}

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

/** A pod as a user names it. */
export interface PodReference {
  /** If absent, the kubeconfig's namespace applies. */
  readonly namespace?: string;
  readonly name: string;
}

/**
 * Reads POD, pod/POD as kubectl prints it, or NAMESPACE/POD as `status` prints it. `namespace` is the value of `-n`.
 * @throws UsageError if the two namespaces differ
 */
export function readPodReference(text: string, namespace: string | undefined): PodReference {
  const [name = "", before, ...others] = text
    .replace(/^(pods?|po)\//, "")
    .split("/")
    .toReversed();
  if (name === "" || before === "" || others.length > 0)
    throw new UsageError(`${text}: name a pod as POD or as NAMESPACE/POD`);
  if (before !== undefined && namespace !== undefined && before !== namespace)
    throw new UsageError(`${text} is in namespace ${before}, but -n specifies ${namespace}`);
  const own = before ?? namespace;
  return own === undefined ? { name } : { namespace: own, name };
}
