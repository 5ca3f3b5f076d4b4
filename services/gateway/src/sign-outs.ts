/**
 * The sessions that have ended before their time. The nodes store and spread this list, so that a sign-out outlasts a
 * restart of the gateway, and holds at every replica.
 */
import { json } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { apiRoutes, compileValidator, type Problem, ProblemError, type SignOutsResponse } from '@starling/contract';
import type { Failover } from './failover.ts';
import { gatewayLimits } from './gateway-limits.ts';
import { sampleOf } from './sample-of.ts';
import { connectionErrorReason, type Target } from './target.ts';
import type { Targets } from './targets.ts';
import type { SignedSession } from './token.ts';

const maxIdLength = 32;
const isSignOutsResponse = compileValidator(apiRoutes.listSignOuts.response);

export interface SignOutsOptions {
  readonly targets: Pick<Targets, 'all'>;
  readonly failover: Pick<Failover, 'shown' | 'check'>;
  /** Uniform in [0, 1). */
  readonly random: () => number;
}

/** `partial`: the node is still catching up. */
type Answer = 'complete' | 'partial' | 'none';

export class SignOuts {
  readonly #options: SignOutsOptions;
  /** The ids of the ended sessions, oldest first. */
  readonly #ended = new Set<string>();
  /** The session of each open stream, by the function that closes the stream. */
  readonly #streams = new Map<() => void, SignedSession>();
  /** When the last answered reading began, on the clock of `performance.now()`. */
  #readAtMs = Number.NEGATIVE_INFINITY;
  #reading: Promise<boolean> | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: SignOutsOptions) {
    this.#options = options;
  }

  /** Answers from memory. Call `update` first if the answer decides about access. */
  has({ id }: SignedSession): boolean {
    return this.#ended.has(id);
  }

  /**
   * Reads the list unless the last reading is recent.
   * @throws ProblemError if no node answers, since the session of a request may then have ended
   */
  async update(): Promise<void> {
    if (performance.now() - this.#readAtMs < gatewayLimits.signOutsMaxAgeMs || (await this.#read())) return;
    const { name, upstream } = this.#options.failover.shown;
    throw new ProblemError('node-unreachable', upstream.detail ?? `${name} does not say which sessions have ended.`);
  }

  /** Ends a session here at once. Resolves to null when a node has stored the end, or to the reason why none has. */
  async add({ id, expiresAtMs }: SignedSession): Promise<string | null> {
    this.#note([id]);
    const { failover } = this.#options;
    await failover.check();
    const { shown } = failover;
    const query = new URLSearchParams({ session: id, expires: new Date(expiresAtMs).toISOString() });
    try {
      const answer = await shown.request(`${apiRoutes.addSignOut.path}?${query.toString()}`, 'POST');
      const { detail } = (await json(answer)) as Partial<Problem>;
      if (answer.statusCode === 200) return null;
      return detail ?? `${shown.name} answered with status ${answer.statusCode}.`;
    } catch (error) {
      return `${shown.name}: ${connectionErrorReason(error as Error)}`;
    }
  }

  /** Calls `close` when the session ends or expires. Returns a function that stops watching. */
  watch(session: SignedSession, close: () => void): () => void {
    this.#streams.set(close, session);
    this.#timer ??= setInterval(() => void this.#read(), gatewayLimits.signOutsIntervalMs).unref();
    this.#closeEndedStreams();
    return () => {
      this.#streams.delete(close);
      if (this.#streams.size > 0) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
    };
  }

  /** Resolves to true if a node has answered. */
  #read(): Promise<boolean> {
    const startMs = performance.now();
    this.#reading ??= this.#askTargets().then((hasAnswer) => {
      this.#reading = null;
      if (hasAnswer) this.#readAtMs = startMs;
      return hasAnswer;
    });
    return this.#reading;
  }

  /** Asks the node that is shown. Asks other targets too if that node is late, or lacks the complete list. */
  async #askTargets(): Promise<boolean> {
    const { targets, failover, random } = this.#options;
    const { shown } = failover;
    const first = this.#ask(shown, gatewayLimits.answerTimeoutMs);
    if ((await Promise.race([first, delay(gatewayLimits.lateAnswerMs)])) === 'complete') return true;
    const others = targets.all.filter((target) => target !== shown);
    const asked = sampleOf(others, gatewayLimits.maxAskedTargets, random);
    const answers = [first, ...asked.map((target) => this.#ask(target, gatewayLimits.checkTimeoutMs))];
    return new Promise((resolve) => {
      for (const answer of answers) void answer.then((result) => result === 'complete' && resolve(true));
      void Promise.all(answers).then((results) => resolve(results.some((result) => result !== 'none')));
    });
  }

  async #ask(target: Target, timeoutMs: number): Promise<Answer> {
    const answer = await target.read(apiRoutes.listSignOuts.path, timeoutMs);
    if (!isSignOutsResponse(answer)) return 'none';
    const { asOf, signOuts } = answer as SignOutsResponse;
    this.#note(signOuts.map(({ session }) => session).filter((id) => id.length <= maxIdLength));
    return asOf.catchingUpSince === undefined ? 'complete' : 'partial';
  }

  #note(ids: readonly string[]): void {
    for (const id of ids) {
      // An id that a node still lists becomes the newest, so that only other ids are dropped below.
      this.#ended.delete(id);
      this.#ended.add(id);
    }
    for (const id of this.#ended) if (this.#ended.size > gatewayLimits.maxSignOuts) this.#ended.delete(id);
    this.#closeEndedStreams();
  }

  #closeEndedStreams(): void {
    for (const [close, session] of this.#streams) if (this.has(session) || session.expiresAtMs <= Date.now()) close();
  }
}
