/** The readings that a rule selects in one measurement. Rules with the same metric and filters share one such object. */
import { metricId } from '@starling/gossip';
import type { Reading } from '@starling/telemetry/feature';

export class SelectedReadings {
  static readonly none: SelectedReadings = new SelectedReadings([]);
  readonly all: readonly Reading[];
  /** The first reading of each series. */
  readonly byId: ReadonlyMap<string, Reading>;
  /** The first readings without the series that cannot be measured, which count only for a rule that has known them. */
  readonly measurable: ReadonlyMap<string, Reading>;
  /** The last answer of `vanishedSince`. The earlier readings must not stay in memory for it. */
  #vanished: { readonly since: object; readonly readings: readonly Reading[] } | undefined;
  readonly #token = {};

  constructor(readings: readonly Reading[]) {
    const byId = new Map<string, Reading>();
    for (const reading of readings) byId.getOrInsert(metricId(reading.metric), reading);
    const isMeasurable = ({ isUnmeasurable }: Reading): boolean => isUnmeasurable !== true;
    this.all = readings;
    this.byId = byId;
    this.measurable = readings.every(isMeasurable) ? byId : new Map([...byId].filter(([, one]) => isMeasurable(one)));
  }

  get hasRepeatedIds(): boolean {
    return this.byId.size < this.all.length;
  }

  /** Returns the earlier readings of the series that these readings lack. */
  vanishedSince(earlier: SelectedReadings): readonly Reading[] {
    if (earlier.measurable.size === 0) return [];
    if (this.#vanished?.since === earlier.#token) return this.#vanished.readings;
    const readings: Reading[] = [];
    for (const [id, reading] of earlier.measurable) if (!this.byId.has(id)) readings.push(reading);
    // All empty selections are one object, which must remember nothing.
    if (this.all.length > 0) this.#vanished = { since: earlier.#token, readings };
    return readings;
  }

  /** Returns these readings, updated by a measurement that may have only some of the series. */
  updatedBy(newer: SelectedReadings): SelectedReadings {
    if (newer.all.length === 0) return this;
    const others = newer.vanishedSince(this);
    return others.length === 0 ? newer : new SelectedReadings([...newer.all, ...others]);
  }
}
