import { Program } from "../measure/Program.ts";

/** The candidates that one process runs, and their Lease. */
export interface Candidacy {
  readonly kubeconfig: string;
  /** Name of the Lease. */
  readonly lease: string;
  /** The prefix of the candidates' names. */
  readonly identity: string;
  readonly candidates: number;
}

/** An election that is measured. */
export interface Contender {
  readonly start: (stand: Candidacy) => Program;
}

/** The product's election, and client-go's, as built at `binary`. */
export function contenders(binary: string): { readonly agent: Contender; readonly peer: Contender } {
  return {
    agent: contender(process.execPath, ["tools/bench/candidates/main.ts"]),
    peer: contender(binary, []),
  };
}

/** Both programs take the same flags. */
function contender(command: string, before: readonly string[]): Contender {
  return {
    start: ({ kubeconfig, lease, identity, candidates }) => {
      const flags = {
        kubeconfig,
        namespace: "default",
        name: lease,
        identity,
        candidates: String(candidates),
      };
      const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
      return new Program(command, [...before, ...args], {});
    },
  };
}
