/**
 * Knows which incidents may still change. An incident is final once none of its entries has been open for `settlingMs`. It
 * then keeps its title, members and times, and a finding that returns begins another incident.
 */
import type { LoggedIncident } from './incident.ts';

/** A finding can vanish for a moment while the records of several nodes arrive. Such a gap is no end. */
const settlingMs = 15_000;

export class LiveIncidents {
  /** When each entry and each incident was last open, on the monotonic clock. */
  readonly #openAtMs = new Map<string, number>();

  /** Call this method before each change of the log, with the entries that are open. */
  update(open: readonly LoggedIncident[], nowMs: number): void {
    for (const entry of open) for (const key of keysOf(entry)) this.#openAtMs.set(key, nowMs);
    for (const [key, atMs] of this.#openAtMs) if (nowMs - atMs > settlingMs) this.#openAtMs.delete(key);
  }

  /** An entry with the outcome `unknown` is never final, because nobody has seen its end. */
  isFinal(entry: LoggedIncident): boolean {
    const { outcome } = entry;
    if (outcome === 'open' || outcome === 'unknown') return false;
    return !keysOf(entry).some((key) => this.#openAtMs.has(key));
  }
}

/** An ended incident can have the id of a former victim whose entry is still open, so the two kinds of ids stay apart. */
function keysOf({ id, finding }: LoggedIncident): string[] {
  return [`entry ${id}`, `incident ${finding.incident ?? id}`];
}
