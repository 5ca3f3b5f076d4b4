/**
 * Limits how many entrances one node probes at the raised rate. An overload makes single probes of all entrances fail, and
 * twelve times as many probes of each entrance would feed that overload.
 */
import type { Suspicion } from './pace.ts';

/** Suspicions of other probers have further places, so that a majority can agree on the same entrances. */
const maxRaised = { own: 2, followed: 4 } as const;
/** A place is free again when its entrance has had no extra probe for this time. */
const holdMs = 30_000;

export class RaisedRates {
  readonly #takenAtMs = new Map<string, number>();

  /** Returns true if the entrance has or gets a place, and may therefore get an extra probe. */
  take(name: string, suspicion: Suspicion, monotonicMs: number): boolean {
    for (const [holder, atMs] of this.#takenAtMs) if (monotonicMs - atMs > holdMs) this.#takenAtMs.delete(holder);
    if (!this.#takenAtMs.has(name) && this.#takenAtMs.size >= maxRaised[suspicion]) return false;
    this.#takenAtMs.set(name, monotonicMs);
    return true;
  }
}
