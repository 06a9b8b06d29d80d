import { isDeepStrictEqual } from "node:util";
import { addressFault, isIpv4 } from "../../lib/contract/ipv4.ts";
import { backoffDelay } from "../../lib/runtime/backoffDelay.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { withDeadline } from "../../lib/runtime/withDeadline.ts";
import { OtherNetworkError } from "./askNodeId.ts";
import type { PeerProbe } from "./PeerProbe.ts";

/** Asks whether the Core at an address is on one of some networks. */
export interface NetworkQuestion {
  /** `host:port`. */
  readonly address: string;
  /** In the order in which they are tried. */
  readonly passphrases: readonly string[];
  /** The answer is kept, but the question is not repeated for now. */
  readonly isSettled?: boolean;
}

/** `slow` and `silent` say nothing about the network, so they never replace `on` or `elsewhere`. */
export type NetworkAnswer =
  | { readonly is: "on"; readonly passphrase: string }
  | { readonly is: "elsewhere" }
  /** The first attempt is still running. */
  | { readonly is: "slow" }
  | { readonly is: "silent"; readonly detail: string };

interface NetworkProbesOptions {
  readonly probe: PeerProbe;
  readonly clock: Clock;
  readonly random: Random;
  readonly settings: { readonly loopbackPeers: boolean };
  /** Called when an answer changes. */
  readonly onChange: () => void;
}

interface Inquiry {
  question: NetworkQuestion;
  answer: NetworkAnswer | undefined;
  /** Whether the last attempt got no answer, and how many attempts before it had the same result. */
  streak: { readonly isSilent: boolean; readonly count: number } | undefined;
  /** In monotonic milliseconds; infinite during an attempt. */
  nextAt: number;
}

/** Milliseconds for one passphrase. A Core of another network takes twice 5 s to say so; see askNodeId. */
const deadline = 15_000;

/** Milliseconds after which a first attempt counts as slow. A Core on the network answers in one round trip. */
const slowAfter = 1_000;

/** In milliseconds. A silent Core is probably starting; one that answered changes its network only with a restart. */
const retry = {
  silent: { initial: 1_000, maximum: 30_000 },
  answered: { initial: 30_000, maximum: 600_000 },
};

/** Maximum number of open sockets. */
const concurrency = 64;

/** Milliseconds to wait while nothing is due. */
const idle = 3_600_000;

function isConclusive(answer: NetworkAnswer | undefined): boolean {
  return answer?.is === "on" || answer?.is === "elsewhere";
}

/**
 * Finds out which network other Cores are on, without involving this agent's Core. A Core answers only a HELLO for its
 * own network, so this can confirm a passphrase but never discover one. No question waits for another's answer.
 */
export class NetworkProbes {
  readonly #options: NetworkProbesOptions;
  readonly #inquiries = new Map<string, Inquiry>();
  readonly #changed = new Notifier();
  readonly #attempts = new Set<Promise<void>>();

  constructor(options: NetworkProbesOptions) {
    this.#options = options;
  }

  /** Sets the questions to ask, and forgets all others. */
  want(questions: ReadonlyMap<string, NetworkQuestion>): void {
    if (questions.size + this.#inquiries.size === 0) return;
    for (const key of this.#inquiries.keys()) if (!questions.has(key)) this.#inquiries.delete(key);
    for (const [key, question] of questions) {
      const known = this.#inquiries.get(key);
      if (known) known.question = question;
      else this.#inquiries.set(key, { question, answer: undefined, streak: undefined, nextAt: -Infinity });
    }
    this.#changed.notify();
  }

  get(key: string): NetworkAnswer | undefined {
    return this.#inquiries.get(key)?.answer;
  }

  /** Records that a wanted question's Core is known to be on this network. */
  confirm(key: string, passphrase: string): void {
    const inquiry = this.#inquiries.get(key);
    if (inquiry) this.#store(inquiry, { is: "on", passphrase });
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    for (;;) {
      const open = [...this.#inquiries.values()].filter(({ question }) => question.isSettled !== true);
      const due = open.filter(({ nextAt }) => nextAt <= clock.monotonic());
      // First attempts go first, because dials wait for them.
      due.sort((a, b) => Number(a.streak !== undefined) - Number(b.streak !== undefined));
      for (const inquiry of due.slice(0, concurrency - this.#attempts.size)) this.#start(inquiry, signal);
      const next = open.reduce((first, { nextAt }) => Math.min(first, nextAt - clock.monotonic()), idle);
      await this.#changed.wait(clock, this.#attempts.size < concurrency ? Math.max(0, next) : idle, signal);
    }
  }

  #start(inquiry: Inquiry, signal: AbortSignal): void {
    inquiry.nextAt = Infinity;
    const attempt = this.#attempt(inquiry, signal).then(() => {
      this.#attempts.delete(attempt);
      this.#changed.notify();
    });
    this.#attempts.add(attempt);
  }

  /** Never rejects. */
  async #attempt(inquiry: Inquiry, signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#options;
    const asking = this.#ask(inquiry.question, signal);
    if (!inquiry.answer)
      await withDeadline(clock, slowAfter, signal, () => asking).catch(() => {
        if (!signal.aborted) this.#store(inquiry, { is: "slow" });
      });
    const answer = await asking;
    if (signal.aborted) return;
    const isSilent = answer.is === "silent";
    const count = inquiry.streak?.isSilent === isSilent ? inquiry.streak.count + 1 : 0;
    inquiry.streak = { isSilent, count };
    inquiry.nextAt =
      clock.monotonic() + backoffDelay(isSilent ? retry.silent : retry.answered, count, random);
    this.#store(inquiry, answer);
  }

  async #ask({ address, passphrases }: NetworkQuestion, signal: AbortSignal): Promise<NetworkAnswer> {
    const { clock, probe } = this.#options;
    for (const passphrase of passphrases) {
      try {
        await withDeadline(clock, deadline, signal, async (inner) =>
          probe.identify(await this.#resolve(address, inner), passphrase, inner),
        );
        return { is: "on", passphrase };
      } catch (error) {
        if (error instanceof OtherNetworkError) continue;
        return { is: "silent", detail: error instanceof Error ? error.message : String(error) };
      }
    }
    return { is: "elsewhere" };
  }

  async #resolve(address: string, signal: AbortSignal): Promise<string> {
    const { probe, settings } = this.#options;
    const [host = "", port = ""] = address.split(":");
    const found = isIpv4(host) ? [host] : await probe.resolve(host, signal);
    const ip = found.find((each) => addressFault(each, settings.loopbackPeers) === undefined);
    if (ip === undefined) throw new Error(`${host} has no address that another host can have`);
    return `${ip}:${port}`;
  }

  #store(inquiry: Inquiry, answer: NetworkAnswer): void {
    if (isConclusive(inquiry.answer) && !isConclusive(answer)) return;
    if (isDeepStrictEqual(inquiry.answer, answer)) return;
    inquiry.answer = answer;
    this.#options.onChange();
  }
}
