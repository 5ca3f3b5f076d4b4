/**
 * The members that this node knows only from old bundles, as every member is at first for a newcomer (PROTOCOL 8.22).
 *
 * A calm member promises its next sample within 72 s, but its death is noticed within seconds. So an old bundle that is not
 * overdue says nothing about the present. This node reports no state of such a member, and asks all members for a sample.
 * A peer's opinion is not needed, so no single peer can make a newcomer call a healthy member failed.
 */
import type { NodeId } from '../format/bytes.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import { lostPeersOf } from './lost-peers.ts';

export interface UnheardMembersListener {
  /** Asks every idle member for one sample. */
  ask(): void;
  /** Decides on an unheard member, or gives it time to answer if `canAsk` is true. Returns true if an answer is expected. */
  examine(origin: Origin, canAsk: boolean): boolean;
  /** The record of this reporter names the origin as a lost peer. */
  onReportedLost(origin: Origin, reporter: NodeId): void;
}

/** The bundles of one answer to a digest arrive within this time, and share one request for samples. */
const gatheringMs = 100;

export class UnheardMembers {
  readonly #context: Context;
  readonly #listener: UnheardMembersListener;
  readonly #unexamined = new Set<Origin>();
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: Context, listener: UnheardMembersListener) {
    this.#context = context;
    this.#listener = listener;
  }

  add(origin: Origin): void {
    this.#unexamined.add(origin);
    this.#context.timers.setNoLaterThan('detect', this.#context.nowMs + gatheringMs);
  }

  /** Returns true if this node has not yet decided how to judge the origin. The deadline of such an origin does not count. */
  isUnexamined(origin: Origin): boolean {
    return origin.reportedState === null && this.#unexamined.has(origin);
  }

  /** Call this method before each check of the deadlines. */
  review(): void {
    const { nowMs, origins, catchUpPhase, sequence, isSmallEnoughForIdle } = this.#context;
    // The time for an answer depends on the size of the network, which is unknown until the present is fetched.
    if (this.#unexamined.size === 0 || catchUpPhase.wantsPresent) return;
    if (nowMs < this.#askedAtMs + limits.watchDelayMs) return;
    const unheard = [...this.#unexamined].filter((one) => one.reportedState === null && origins.get(one.id) === one);
    this.#unexamined.clear();
    if (unheard.length === 0) return;
    this.#applyEarlierReports();
    // A request would end the rest of a larger network. There, the many peers of a dead member have reported its loss.
    const canAsk = isSmallEnoughForIdle && sequence > 0;
    const called = unheard.filter((origin) => this.#listener.examine(origin, canAsk));
    if (called.length === 0) return;
    this.#askedAtMs = nowMs;
    this.#listener.ask();
  }

  /** Returns true if every known member has a reported state, or has had the time to answer since `firstPeerAtMs`. */
  haveAnswered(firstPeerAtMs: number, answerMs: number): boolean {
    const { nowMs, origins } = this.#context;
    const unreported = origins.all().filter(({ reportedState }) => reportedState === null);
    if (unreported.some((origin) => origin.isSelf || this.#unexamined.has(origin))) return false;
    return unreported.length === 0 || nowMs >= Math.max(firstPeerAtMs, this.#askedAtMs) + answerMs;
  }

  /** A report of a loss may have arrived before the first bundle of the lost member. */
  #applyEarlierReports(): void {
    const { origins } = this.#context;
    for (const reporter of origins.all())
      for (const { nodeId } of lostPeersOf(reporter)) {
        const lost = origins.get(nodeId);
        if (lost?.reportedState === null && lost !== reporter) this.#listener.onReportedLost(lost, reporter.id);
      }
  }
}
