/** The readings that a rule selects in one measurement. Rules with the same metric and filters share one such object. */
import { metricId } from '@starling/gossip';
import type { Reading } from '@starling/telemetry/feature';
import type { Rule } from './rule.ts';

/** Returns true for a series that needs a state under any rule: a counter, or a series that can change its name. */
export function isStateful({ metric, identity }: Pick<Reading, 'metric' | 'identity'>): boolean {
  return metric.type === 'counter' || identity !== undefined;
}

/** The gauges that need no state while their value is good, by rising value, and all other readings. */
interface Ranking {
  readonly plain: readonly (Reading & { readonly value: number })[];
  readonly others: readonly Reading[];
}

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
  readonly statefulCount: number;
  #ranking: Ranking | undefined;

  constructor(readings: readonly Reading[]) {
    const byId = new Map<string, Reading>();
    for (const reading of readings) byId.getOrInsert(metricId(reading.metric), reading);
    const isMeasurable = ({ isUnmeasurable }: Reading): boolean => isUnmeasurable !== true;
    this.all = readings;
    this.byId = byId;
    this.statefulCount = readings.filter(isStateful).length;
    this.measurable = readings.every(isMeasurable) ? byId : new Map([...byId].filter(([, one]) => isMeasurable(one)));
  }

  get hasRepeatedIds(): boolean {
    return this.byId.size < this.all.length;
  }

  /** Returns the readings that are no plain gauges with a good value. The gauges that cross the threshold come last. */
  unlessGood({ above, below = 0 }: Pick<Rule, 'above' | 'below'>): Reading[] {
    const { plain, others } = (this.#ranking ??= this.#rank());
    if (above !== undefined) return [...others, ...plain.slice(plain.findLastIndex(({ value }) => value <= above) + 1)];
    const firstGood = plain.findIndex(({ value }) => value >= below);
    return [...others, ...(firstGood === -1 ? plain : plain.slice(0, firstGood))];
  }

  #rank(): Ranking {
    const isPlain = (reading: Reading): reading is Ranking['plain'][number] =>
      Number.isFinite(reading.value) && !isStateful(reading);
    const readings = [...this.byId.values()];
    const plain = readings.filter(isPlain).sort((a, b) => a.value - b.value);
    return { plain, others: readings.filter((reading) => !isPlain(reading)) };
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
