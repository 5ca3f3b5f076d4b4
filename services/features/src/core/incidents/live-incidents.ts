/**
 * Knows which incidents may still change. An incident is final once none of its entries has been open for `settlingMs`. It
 * then keeps its title, members and times, and a finding that returns begins another incident.
 */
import type { LoggedIncident } from './incident.js';

/** A finding can vanish for a moment while the records of several nodes arrive. Such a gap is no end. */
const settlingMs = 15_000;

export class LiveIncidents {
  /** When each incident last had an open entry, on the monotonic clock. */
  readonly #openAtMs = new Map<string, number>();

  /** Call this method before each change of the log, with the entries that are open. */
  update(open: readonly LoggedIncident[], nowMs: number): void {
    for (const entry of open) this.#openAtMs.set(entry.id, nowMs).set(entry.finding.incident ?? entry.id, nowMs);
    for (const [id, atMs] of this.#openAtMs) if (nowMs - atMs > settlingMs) this.#openAtMs.delete(id);
  }

  /** An entry with the outcome `unknown` is never final, because nobody has seen its end. */
  isFinal({ id, outcome, finding }: LoggedIncident): boolean {
    if (outcome === 'open' || outcome === 'unknown') return false;
    return !this.#openAtMs.has(id) && !this.#openAtMs.has(finding.incident ?? id);
  }
}
