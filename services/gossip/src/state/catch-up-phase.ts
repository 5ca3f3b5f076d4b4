/**
 * The time in which a node that has just started fetches a large network (PROTOCOL 9.8). What it knows of the others is
 * incomplete and partly old, so it does not judge them meanwhile. A process has this phase at most once.
 */
import { limits } from '../limits.ts';
import type { Output } from '../output.ts';

export class CatchUpPhase {
  readonly #emit: (output: Output) => void;
  #state: 'ahead' | 'active' | 'over' = 'ahead';
  #firstPeerAtMs = Number.POSITIVE_INFINITY;
  #startedAtMs = 0;
  /** The most bundles that were stored, and since when. */
  #progress = { bundles: 0, atMs: 0 };
  #hasPresent = false;

  constructor(emit: (output: Output) => void) {
    this.#emit = emit;
  }

  get isActive(): boolean {
    return this.#state === 'active';
  }

  /** Whether this node asks its peers only for the present state of the members (PROTOCOL 9.10). */
  get wantsPresent(): boolean {
    return this.isActive && !this.#hasPresent;
  }

  /**
   * Whether this node has left the broadcast trees. On a slow machine, the samples of a large network would otherwise take
   * the CPU time that the download needs. A short phase is not worth rebuilding the trees.
   */
  isWithdrawn(nowMs: number): boolean {
    return this.isActive && nowMs - this.#startedAtMs >= limits.catchUpRelayMs;
  }

  onPeerUp(nowMs: number): void {
    this.#firstPeerAtMs = Math.min(this.#firstPeerAtMs, nowMs);
  }

  /** A new peer has more to send than fits in one answer. */
  onBacklog(nowMs: number): void {
    if (this.#state !== 'ahead' || nowMs - this.#firstPeerAtMs > limits.catchUpStartMs) return;
    this.#state = 'active';
    this.#startedAtMs = nowMs;
    this.#progress = { bundles: 0, atMs: nowMs };
    this.#emit({ type: 'catch-up-changed', isActive: true });
  }

  onPresentFetched(): void {
    this.#hasPresent = true;
    this.#emit({ type: 'catch-up-changed', isActive: true, hasPresent: true });
  }

  /** Ends the phase at its time limits. Only admitted bundles count as progress, so no peer can prolong it by words. */
  checkProgress(storedBundles: number, nowMs: number): void {
    if (storedBundles > this.#progress.bundles) this.#progress = { bundles: storedBundles, atMs: nowMs };
    const isStalled = nowMs - this.#progress.atMs > limits.catchUpStallMs;
    if (isStalled || nowMs - this.#firstPeerAtMs > limits.maxCatchUpMs) this.end();
  }

  end(): void {
    if (!this.isActive) return;
    this.#state = 'over';
    this.#emit({ type: 'catch-up-changed', isActive: false });
  }
}
