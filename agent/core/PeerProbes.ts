import { isDeepStrictEqual } from "node:util";
import { backoffDelay } from "../../lib/runtime/backoffDelay.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { withDeadline } from "../../lib/runtime/withDeadline.ts";
import { OtherNetworkError } from "./askNodeId.ts";
import { type AskOptions, askQuestion } from "./askQuestion.ts";
import { type Answer, type Finding, policyOf, type Question, type Topic } from "./Question.ts";

interface PeerProbesOptions extends AskOptions {
  readonly random: Random;
  /** Called when an answer changes. It must not throw. */
  readonly onChange: () => void;
}

/** Times are in monotonic milliseconds. */
interface Inquiry {
  question: Question;
  answer: Answer;
  isRunning: boolean;
  /** Whether the last attempt got no answer, and how many attempts before it had the same result. */
  streak: { readonly isSilent: boolean; readonly count: number } | undefined;
  nextAtMs: number;
  /** When the last attempt began, if it failed. */
  failedAtMs: number | undefined;
}

interface TopicState {
  readonly inquiries: Map<string, Inquiry>;
  running: number;
  /** Failures from before this time are repeated at once. */
  failuresValidFromMs: number;
}

/** Maximum number of open sockets for one topic. */
const concurrency = 64;

/** An eager question is repeated about once a second for a minute and a half. */
const eagerAttempts = 120;

/** The wait while nothing is due. */
const idleMs = 3_600_000;

const unknown: Answer = {};

function keyOf({ address, connection, passphrases, validator }: Question): string {
  return JSON.stringify([address, passphrases, validator, connection?.id, connection?.seenAtMs]);
}

function withFinding({ failure, hasRecovered, sinceMs }: Answer, finding: Finding, nowMs: number): Answer {
  const isRecovery = failure !== undefined || hasRecovered === true;
  return { ...finding, sinceMs: sinceMs ?? nowMs, ...(isRecovery && { hasRecovered: true }) };
}

function withFailure(answer: Answer, error: unknown): Answer {
  const failure = error instanceof Error ? error.message : String(error);
  if (error instanceof OtherNetworkError) return { isElsewhere: true, failure };
  const { hasRecovered: _recovered, isSlow: _slow, sinceMs: _since, ...kept } = answer;
  return { ...kept, failure };
}

function isExpired({ failedAtMs = Infinity }: Inquiry, { failuresValidFromMs }: TopicState): boolean {
  return failedAtMs < failuresValidFromMs;
}

/**
 * Asks DNS and other Cores who is at an address, without involving the agent's own Core, and keeps the answers. Callers
 * say which questions they want, and read whatever is known. No question waits for another's answer.
 */
export class PeerProbes {
  readonly #options: PeerProbesOptions;
  readonly #topics = new Map<Topic, TopicState>();
  readonly #changed = new Notifier();

  constructor(options: PeerProbesOptions) {
    this.#options = options;
  }

  /** Sets the questions of a topic, and forgets its others. */
  want(topic: Topic, questions: readonly Question[]): void {
    if (questions.length === 0 && !this.isAsking(topic)) return;
    const state = this.#topics.get(topic) ?? {
      inquiries: new Map<string, Inquiry>(),
      running: 0,
      failuresValidFromMs: -Infinity,
    };
    this.#topics.set(topic, state);
    const wanted = new Map(questions.map((question) => [keyOf(question), question]));
    for (const key of state.inquiries.keys()) if (!wanted.has(key)) state.inquiries.delete(key);
    for (const [key, question] of wanted) {
      const known = state.inquiries.get(key);
      if (!known || known.question.isSettled !== question.isSettled) this.#changed.notify();
      if (known) known.question = question;
      else {
        const unasked = { isRunning: false, streak: undefined, nextAtMs: -Infinity, failedAtMs: undefined };
        state.inquiries.set(key, { question, answer: unknown, ...unasked });
      }
    }
  }

  isAsking(topic: Topic): boolean {
    return (this.#topics.get(topic)?.inquiries.size ?? 0) > 0;
  }

  get(topic: Topic, question: Question): Answer {
    return this.#find(topic, question)?.answer ?? unknown;
  }

  /** Records a finding for a wanted question that another source has proven. */
  confirm(topic: Topic, question: Question, finding: Finding): void {
    const inquiry = this.#find(topic, question);
    if (inquiry) this.#store(inquiry, withFinding(inquiry.answer, finding, this.#options.clock.monotonic()));
  }

  /** Repeats the failed attempts that began before this monotonic time, without waiting for their backoff. */
  expireFailures(topic: Topic, beforeMs: number): void {
    const state = this.#topics.get(topic);
    if (!state || beforeMs <= state.failuresValidFromMs) return;
    state.failuresValidFromMs = beforeMs;
    this.#changed.notify();
  }

  /** True from the expiry of the question's failure until a later attempt has ended. */
  isExpired(topic: Topic, question: Question): boolean {
    const state = this.#topics.get(topic);
    const inquiry = this.#find(topic, question);
    return state !== undefined && inquiry !== undefined && isExpired(inquiry, state);
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      const waitsMs = [...this.#topics].map(([topic, state]) => this.#startDue(topic, state, signal));
      await this.#changed.wait(this.#options.clock, Math.min(idleMs, ...waitsMs), signal);
    }
  }

  #find(topic: Topic, question: Question): Inquiry | undefined {
    return this.isAsking(topic) ? this.#topics.get(topic)?.inquiries.get(keyOf(question)) : undefined;
  }

  /** Returns the milliseconds until the topic's next attempt is due. */
  #startDue(topic: Topic, state: TopicState, signal: AbortSignal): number {
    const nowMs = this.#options.clock.monotonic();
    const open = [...state.inquiries.values()].filter(
      ({ isRunning, question }) => !isRunning && question.isSettled !== true,
    );
    const { due = [], later = [] } = Object.groupBy(open, (inquiry) =>
      inquiry.nextAtMs <= nowMs || isExpired(inquiry, state) ? "due" : "later",
    );
    // First attempts go first, because dials wait for them.
    due.sort((a, b) => Number(a.streak !== undefined) - Number(b.streak !== undefined));
    for (const inquiry of due.slice(0, concurrency - state.running)) {
      inquiry.isRunning = true;
      state.running += 1;
      void this.#attempt(topic, inquiry, signal).then(() => {
        inquiry.isRunning = false;
        state.running -= 1;
        this.#changed.notify();
      });
    }
    return later.reduce((first, { nextAtMs }) => Math.min(first, nextAtMs - nowMs), idleMs);
  }

  /** Never rejects. */
  async #attempt(topic: Topic, inquiry: Inquiry, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const { slowAfterMs } = policyOf(topic);
    const startedAtMs = clock.monotonic();
    const asking = askQuestion(topic, inquiry.question, this.#options, signal).then(
      (finding) => ({ finding }),
      (error: unknown) => ({ error }),
    );
    if (slowAfterMs !== undefined && inquiry.answer === unknown)
      await withDeadline(clock, slowAfterMs, signal, () => asking).catch(() => {
        if (!signal.aborted && inquiry.answer === unknown) this.#store(inquiry, { isSlow: true });
      });
    const result = await asking;
    if (signal.aborted) return;
    const isSilent = "error" in result && !(result.error instanceof OtherNetworkError);
    // An early attempt that fails again leaves the backoff as it is.
    if (!isSilent || startedAtMs >= inquiry.nextAtMs) this.#schedule(topic, inquiry, isSilent);
    inquiry.failedAtMs = "error" in result ? startedAtMs : undefined;
    this.#store(
      inquiry,
      "error" in result
        ? withFailure(inquiry.answer, result.error)
        : withFinding(inquiry.answer, result.finding, clock.monotonic()),
    );
  }

  #schedule(topic: Topic, inquiry: Inquiry, isSilent: boolean): void {
    const { clock, random } = this.#options;
    const count = inquiry.streak?.isSilent === isSilent ? inquiry.streak.count + 1 : 0;
    const policy = policyOf(topic)[isSilent ? "retry" : "refresh"];
    const attempt =
      isSilent && inquiry.question.isEager === true ? Math.max(0, count - eagerAttempts) : count;
    inquiry.streak = { isSilent, count };
    inquiry.nextAtMs =
      clock.monotonic() + (typeof policy === "number" ? policy : backoffDelay(policy, attempt, random));
  }

  #store(inquiry: Inquiry, answer: Answer): void {
    if (isDeepStrictEqual(inquiry.answer, answer)) return;
    inquiry.answer = answer;
    this.#options.onChange();
  }
}
