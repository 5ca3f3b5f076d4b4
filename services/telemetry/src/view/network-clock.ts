/**
 * Tells how far the clock of this machine is from the clocks of most other machines. Silences and maintenance windows
 * follow the majority, so that one wrong clock neither ends them early nor starts them late (PROTOCOL 4.15).
 */
import type { NodeId, Now } from '@starling/gossip';

/** A smaller error is not corrected, because the delay of a record could explain it. */
const minErrorMs = 60_000;
/** The clocks of the other nodes are sorted at most this often. */
const sortIntervalMs = 2_000;
/**
 * A clock that jumps beyond the end of the certificate costs the node its peers, so the last majority outlasts them. The
 * time is limited, because a suspended machine that wakes without a network looks the same.
 */
const memoryMs = 3_600_000;

export class NetworkClock {
  readonly #isAlive: (id: NodeId) => boolean;
  /**
   * The Unix time that each other node would have shown when the monotonic clock of this process was 0. A step of this
   * machine's wall clock does not change these values, so the step is known at once.
   */
  readonly #epochsMs = new Map<NodeId, number>();
  /** The epochs of the two middle clocks of the other nodes; null if no majority is known. */
  #middle: { readonly lowerMs: number; readonly upperMs: number } | null = null;
  #sortedAtMs = Number.NEGATIVE_INFINITY;
  #majorityAtMs = Number.NEGATIVE_INFINITY;

  constructor(isAlive: (id: NodeId) => boolean) {
    this.#isAlive = isAlive;
  }

  /** Notes that the clock of another node shows `wallMs` now. */
  measure(id: NodeId, wallMs: number, now: Now): void {
    this.#epochsMs.set(id, wallMs - now.monotonicMs);
  }

  forget(id: NodeId): void {
    this.#epochsMs.delete(id);
  }

  /** Returns how far this machine's clock is ahead of the majority, or 0 if the clock is right or there is no majority. */
  errorMs({ wallMs, monotonicMs }: Now): number {
    if (monotonicMs - this.#sortedAtMs >= sortIntervalMs) this.#sort(monotonicMs);
    if (this.#middle === null) return 0;
    const ownMs = wallMs - monotonicMs;
    const errorMs = ownMs - Math.min(this.#middle.upperMs, Math.max(this.#middle.lowerMs, ownMs));
    return Math.abs(errorMs) < minErrorMs ? 0 : Math.round(errorMs);
  }

  /** The bounds are chosen so that a clock outside them has more than half of all clocks, its own included, on one side. */
  #sort(nowMs: number): void {
    this.#sortedAtMs = nowMs;
    const sorted = [...this.#epochsMs].flatMap(([id, ms]) => (this.#isAlive(id) ? ms : [])).sort((a, b) => a - b);
    const majority = Math.floor((sorted.length + 1) / 2) + 1;
    const lowerMs = sorted[sorted.length - majority];
    const upperMs = sorted[majority - 1];
    if (lowerMs !== undefined && upperMs !== undefined) {
      this.#middle = { lowerMs, upperMs };
      this.#majorityAtMs = nowMs;
      return;
    }
    const { lowerMs: knownMs = Number.NaN } = this.#middle ?? {};
    const isContradicted = sorted.some((ms) => Math.abs(ms - knownMs) >= minErrorMs);
    if (isContradicted || nowMs - this.#majorityAtMs >= memoryMs) this.#middle = null;
  }
}
