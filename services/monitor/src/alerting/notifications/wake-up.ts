/** Holds notifications back after a start or a suspend, until this node's outdated picture of the network has been refreshed. */
import type { AsOf, NodeStatus } from '@starling/contract';
import { limits, type NodeId, type Now } from '@starling/gossip';
import type { MessageItem } from './message.ts';
import type { SenderView } from './sender-view.ts';

export const wakeUpLimits = {
  /** A process that did not run for this time was suspended or stalled. */
  minPauseMs: 10_000,
  /**
   * After the machine was suspended, notifications are held back for at most this long while the node waits to hear
   * from the other nodes. The limit lets a node that hears nothing report that it is cut off.
   */
  maxWaitMs: 120_000,
  /** A node that stalls again within this time is starved. It is never up to date, so it does not wait to be. */
  starvedMs: 5 * 60_000,
  /** A stalling node trusts the news that another node runs for this long. */
  freshMs: 5_000,
} as const;

type Member = Pick<NodeStatus, 'id' | 'state' | 'ageSeconds'>;

export class WakeUp {
  #lastRun: Now;
  /** The end of the latest pause, on the monotonic clock. */
  #pausedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * Set while the node waits to hear from the other nodes after a suspend; otherwise null. Holds the time of waking up
   * and the deadline of the wait, both on the monotonic clock.
   */
  #waiting: { readonly wokeAtMs: number; readonly untilMs: number } | null;

  constructor(now: Now) {
    this.#lastRun = now;
    // After a power cut of a whole site, the first sender that has booted waits for the machines that are still booting.
    this.#waiting = { wokeAtMs: Number.NEGATIVE_INFINITY, untilMs: now.monotonicMs + wakeUpLimits.maxWaitMs };
  }

  /**
   * Takes the longest stall since the previous call. A jump of the wall clock counts as a pause too, since the monotonic
   * clock stops in a paused virtual machine, which therefore measures no stall.
   */
  onRunning(now: Now, stallMs: number, keepsStalling: boolean): void {
    const { monotonicMs, wallMs } = now;
    const clockJumpMs = wallMs - this.#lastRun.wallMs - (monotonicMs - this.#lastRun.monotonicMs);
    const pauseMs = Math.max(stallMs, clockJumpMs);
    this.#lastRun = now;
    if (pauseMs < wakeUpLimits.minPauseMs) return;
    const isRepeated = keepsStalling || monotonicMs - this.#pausedAtMs < wakeUpLimits.starvedMs;
    const isStarved = pauseMs < wakeUpLimits.maxWaitMs && isRepeated;
    this.#pausedAtMs = monotonicMs;
    this.#waiting = isStarved ? null : { wokeAtMs: monotonicMs, untilMs: monotonicMs + wakeUpLimits.maxWaitMs };
  }

  hasPausedSince(monotonicMs: number): boolean {
    return this.#pausedAtMs >= monotonicMs;
  }

  /**
   * Returns true if a message must not call a machine back yet. A stalling sender notices a death late, so it calls a machine
   * back only just after it has heard that machine.
   */
  doubtsReturn(
    { finding, status, note }: MessageItem,
    self: NodeId,
    view: SenderView | undefined,
    nowMs: number,
  ): boolean {
    if (status !== 'ended' || note !== undefined || finding.cause !== 'missing' || finding.node === self) return false;
    const node = view?.nodeOf(finding.node);
    if (node === undefined || node.state === 'left' || view?.stallMsOf(self) === 0) return false;
    const ageMs = 1_000 * node.ageSeconds;
    // News that has waited in a socket during a pause merely looks new.
    const hasWaited = this.hasPausedSince(nowMs - ageMs - limits.readAfterStallMs);
    return node.state !== 'alive' || ageMs > wakeUpLimits.freshMs || hasWaited;
  }

  /** Returns true after a suspend, until fresh news has arrived from every node that is believed to be running. */
  isViewStale(self: AsOf['node'], members: () => readonly Member[], nowMs: number): boolean {
    if (this.#waiting === null) return false;
    const { wokeAtMs, untilMs } = this.#waiting;
    const isStale = ({ id, state, ageSeconds }: Member): boolean =>
      id !== self && (state === 'suspect' || (state === 'alive' && nowMs - 1_000 * ageSeconds < wokeAtMs));
    if (nowMs === wokeAtMs || (nowMs < untilMs && members().some(isStale))) return true;
    this.#waiting = null;
    return false;
  }
}
