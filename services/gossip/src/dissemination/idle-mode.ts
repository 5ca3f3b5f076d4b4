/**
 * Decides how active this node is (PROTOCOL 8.15). An idle node measures itself every 15 s, and its periodic work
 * slows down. Neither an event nor a reader ends that state, because the cost of all nodes would multiply:
 *
 * - While nothing happens, the node is calm: it works only when it measures, and publishes what has changed (8.18).
 * - After an event, such as an urgent record or a lost peer, the node is vigilant: it reviews its view more often.
 * - A roll call gets one sample as its answer (PROTOCOL 8.16).
 * - While somebody reads the network, or after its own conditions have changed, the node is live: it measures often,
 *   and sends these samples only to the readers (live-samples.ts).
 */
import { kinds } from '../format/bundle.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import { isProgramData } from '../format/events.ts';
import { limits } from '../limits.ts';
import type { MemberState } from '../output.ts';
import type { Context } from '../state/context.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import type { LiveSamples } from './live-samples.ts';

export class IdleMode {
  readonly #context: Context;
  readonly #liveSamples: LiveSamples;
  #awakeUntilMs = Number.NEGATIVE_INFINITY;
  #liveUntilMs = Number.NEGATIVE_INFINITY;

  constructor(context: Context, liveSamples: LiveSamples) {
    this.#context = context;
    this.#liveSamples = liveSamples;
  }

  /** Only urgent records and the data of programs travel without a sample. `previousState` is null when the origin was unknown. */
  onMerged({ bundle, createdAtMs }: StoredBundle, previousState: MemberState | null): void {
    if (previousState === 'alive' && (bundle.has(kinds.sample) || isProgramData(bundle))) return;
    // The renewal of a lease changes nothing in the view, so it needs no review.
    if (previousState === 'alive' && bundle.has(kinds.watched)) this.#speedUp();
    else this.onEvent(createdAtMs);
  }

  /** Makes this node vigilant, because something happened at this time. */
  onEvent(atMs: number = this.#context.nowMs): void {
    const { timers, nowMs } = this.#context;
    this.#context.vigilantUntilMs = Math.max(this.#context.vigilantUntilMs, atMs + limits.vigilanceMs);
    this.#speedUp();
    if (this.#context.isVigilant) this.#endCalm();
    if (this.#context.isIdle && this.#context.isVigilant) timers.setNoLaterThan('detect', nowMs + limits.reviewDelayMs);
  }

  /** Call it when this node starts, gets its first peer or loses its last peer. Its broadcast tree must then be built anew. */
  onJoining(): void {
    this.#awakeUntilMs = this.#context.nowMs + limits.joiningMs;
    this.#context.rest.interrupt(this.#context.nowMs, limits.joiningMs);
    this.attend();
  }

  /** Lets this node measure itself often for a while, for its own rules and history. */
  attend(): void {
    this.#liveUntilMs = this.#context.nowMs + limits.watchMs;
    this.#speedUp();
  }

  /** Call it with each measurement, before the sample is published. Only then can a node promise a longer interval. */
  update(): void {
    if (this.#mayBeIdle()) this.#context.isIdle = true;
    else this.#wake();
    this.#context.isLive = this.#context.isIdle && this.#shouldBeLive();
    if (this.#mayBeCalm()) this.#context.isCalm = true;
    else this.#endCalm();
    this.#context.rest.update(this.#context.nowMs, this.#mayRest());
  }

  #mayRest(): boolean {
    const { maySaveWork, isSmallEnoughForIdle, catchUpPhase, peers, scrapePace } = this.#context;
    if (!maySaveWork || isSmallEnoughForIdle || catchUpPhase.isActive || peers.connected().length === 0) return false;
    return scrapePace.ofNetwork(protocolCapabilities.rests) > 0;
  }

  /** A recent failure may be a partition, which the frequent checks of the connections heal sooner. */
  #mayBeCalm(): boolean {
    const { isIdle, isVigilant, peers, origins } = this.#context;
    if (!isIdle || isVigilant || peers.connected().length === 0) return false;
    return origins
      .all()
      .every(({ state, isArchived }) => state === 'alive' || state === 'left' || (state === 'failed' && isArchived));
  }

  #endCalm(): void {
    const { isCalm, timers, nowMs } = this.#context;
    if (!isCalm) return;
    this.#context.isCalm = false;
    timers.setNoLaterThan('overlay', nowMs + this.#context.untilIdleCheckMs);
    timers.setNoLaterThan('anti-entropy', nowMs + limits.idleIntervalMs);
  }

  /** Makes an idle node awake or live at once, if it should be. */
  #speedUp(): void {
    const { isIdle, isLive, sampleRoundMs } = this.#context;
    if (!isIdle) return;
    if (!this.#mayBeIdle()) return this.#wake();
    if (isLive || !this.#shouldBeLive()) return;
    this.#context.isLive = true;
    this.#context.emit({ type: 'measure', withinMs: sampleRoundMs });
  }

  #mayBeIdle(): boolean {
    const { nowMs, mayBecomeIdle, catchUpPhase } = this.#context;
    if (!mayBecomeIdle || catchUpPhase.isActive || nowMs < this.#awakeUntilMs) return false;
    // With many readers, one broadcast costs less than a copy for each reader.
    return this.#liveSamples.readers().length <= limits.maxReaders;
  }

  #shouldBeLive(): boolean {
    return this.#context.nowMs < this.#liveUntilMs || this.#liveSamples.readers().length > 0;
  }

  #wake(): void {
    const { isIdle, timers, nowMs, sampleRoundMs } = this.#context;
    if (!isIdle) return;
    this.#context.isIdle = false;
    this.#context.isLive = false;
    this.#context.isCalm = false;
    for (const timer of ['detect', 'overlay', 'anti-entropy'] as const)
      timers.setNoLaterThan(timer, nowMs + this.#context.protocolPeriodMs / 2);
    // All nodes may wake together, and must stay within the rate of samples.
    this.#context.emit({ type: 'measure', withinMs: sampleRoundMs });
  }
}
