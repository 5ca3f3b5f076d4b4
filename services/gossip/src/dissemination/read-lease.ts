/**
 * Decides for how long this node asks for live samples when its API is read (PROTOCOL 8.17). A single read, such as
 * `starling status` in a cron job, gets a lease of seconds. The lease grows while the reads continue, so that an open
 * web UI renews it rarely.
 */
import { limits } from '../limits.ts';

export class ReadLease {
  #readingSinceMs = 0;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #untilMs = Number.NEGATIVE_INFINITY;

  /** Counts a read. Returns true if the lease was extended, and must be published. */
  onRead(nowMs: number): boolean {
    if (nowMs - this.#readAtMs > limits.maxReadGapMs) this.#readingSinceMs = nowMs;
    this.#readAtMs = nowMs;
    const leaseMs = Math.min(limits.maxLeaseMs, Math.max(limits.minLeaseMs, 2 * (nowMs - this.#readingSinceMs)));
    if (this.remainingMs(nowMs) > leaseMs / 2) return false;
    this.#untilMs = nowMs + leaseMs;
    return true;
  }

  remainingMs(nowMs: number): number {
    return Math.max(0, Math.round(this.#untilMs - nowMs));
  }
}
