/** Measures for how long items stay in a table of the kernel that has no times. */
import type { Scheduler } from '@starling/runtime';
import { known, type Result } from '@starling/telemetry/machine';

/** A wait counts from 1 s on, so a table with items is read again after this time. */
const secondLookMs = 1_100;
/** Nobody knows what has happened to an item between two samples that are further apart, so its age begins anew. */
const maxPauseMs = 15_000;

export class Lasting {
  readonly #scheduler: Scheduler;
  /** The Unix time at which each item of the latest read was first seen. */
  #sinceMs = new Map<string, number>();
  #sampledAtMs = Number.NEGATIVE_INFINITY;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  /** Reads a table, and returns the table together with the age of each item that `idsOf` finds there. */
  async sample<Table>(
    nowMs: number,
    read: () => Promise<Result<Table>>,
    idsOf: (table: Table) => readonly string[],
  ): Promise<Result<{ readonly table: Table; readonly agesMs: ReadonlyMap<string, number> }>> {
    if (nowMs - this.#sampledAtMs > maxPauseMs) this.#sinceMs.clear();
    this.#sampledAtMs = nowMs;
    let atMs = nowMs;
    let result = await read();
    if (result.ok) this.#note(idsOf(result.value), atMs);
    if (result.ok && this.#sinceMs.size > 0) {
      await new Promise<void>((resolve) => this.#scheduler.after(secondLookMs, resolve));
      atMs += secondLookMs;
      result = await read();
      if (result.ok) this.#note(idsOf(result.value), atMs);
    }
    if (!result.ok) return result;
    const agesMs = new Map([...this.#sinceMs].map(([id, sinceMs]) => [id, atMs - sinceMs]));
    return known({ table: result.value, agesMs });
  }

  #note(ids: readonly string[], atMs: number): void {
    const previous = this.#sinceMs;
    this.#sinceMs = new Map(ids.map((id) => [id, previous.get(id) ?? atMs]));
  }
}
