import { setTimeout as pass } from "node:timers/promises";
import { eventually } from "../../../testkit/time/eventually.ts";
import type { Program } from "../measure/Program.ts";
import type { Contender, Candidacy } from "./Contender.ts";

interface Announcement {
  readonly leads: boolean;
  readonly follows?: string;
}

/** One candidate in its own process, and what it reports. */
class Candidate {
  readonly #program: Program;
  readonly #identity: string;
  #ledAt: number | undefined;
  #follows: string | undefined;

  constructor(contender: Contender, stand: Omit<Candidacy, "candidates">) {
    this.#identity = stand.identity;
    this.#program = contender.start({ ...stand, candidates: 1 });
    this.#program.onLine((line) => this.#hear(JSON.parse(line) as Announcement));
  }

  /** `performance.now()` when it reported becoming leader; undefined if it is not the leader. */
  ledAt(): number | undefined {
    return this.#ledAt;
  }

  follows(leader: Candidate): boolean {
    return this.#follows?.startsWith(`${leader.#identity}-`) === true;
  }

  /** Sends the signal, and resolves once the process has ended. */
  async end(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    await this.#program.stop(signal);
  }

  #hear({ leads, follows }: Announcement): void {
    this.#ledAt = leads ? performance.now() : undefined;
    if (follows) this.#follows = follows;
  }
}

/** Longer than either election's renewal period, so that a leader can be stopped at any point in it. */
const anyMoment = 5_000;

/** Three candidates for a dedicated Lease, each in its own process. */
export class CandidateGroup {
  readonly #contender: Contender;
  readonly #place: { readonly kubeconfig: string; readonly lease: string };
  readonly #candidates: Candidate[] = [];
  #made = 0;

  constructor(contender: Contender, place: { readonly kubeconfig: string; readonly lease: string }) {
    this.#contender = contender;
    this.#place = place;
  }

  /** Starts the missing candidates; resolves once one leads and the others follow it. */
  async fill(): Promise<void> {
    while (this.#candidates.length < 3) {
      const identity = `${this.#place.lease}-${(this.#made += 1)}`;
      this.#candidates.push(new Candidate(this.#contender, { ...this.#place, identity }));
    }
    await eventually(`${this.#place.lease} has a leader that the others follow`, 60_000, () => {
      const leader = this.#leader();
      return leader && this.#candidates.every((other) => other === leader || other.follows(leader));
    });
  }

  /** Stops the leader at a random moment and returns the seconds until another candidate reports that it leads. */
  async takeOver(signal: "SIGTERM" | "SIGKILL"): Promise<number> {
    await pass(Math.random() * anyMoment);
    const leader = this.#leader();
    if (!leader) throw new Error(`${this.#place.lease} has lost its leader by itself`);
    this.#candidates.splice(this.#candidates.indexOf(leader), 1);
    const sentAt = performance.now();
    const ended = leader.end(signal);
    const next = await eventually("another one leads", 60_000, () => this.#leader());
    await ended;
    return ((next.ledAt() ?? Infinity) - sentAt) / 1000;
  }

  async close(): Promise<void> {
    await Promise.all(this.#candidates.map((candidate) => candidate.end("SIGTERM")));
  }

  #leader(): Candidate | undefined {
    return this.#candidates.find((candidate) => candidate.ledAt() !== undefined);
  }
}
