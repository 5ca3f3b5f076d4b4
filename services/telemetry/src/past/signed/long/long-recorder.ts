/** Records a month and a year of history for selected metrics of this machine. */
import { metricId, type Now } from '@starling/gossip';
import { encodeUtf8, Reader, Writer } from '@starling/gossip/format';
import type { MeasuredValue } from '../../series.ts';
import { maxMetricBytes } from '../../format/recap.ts';
import { type LongRecap, type LongSpan, longSpans } from '../../format/long-recap.ts';
import { Ring } from './ring.ts';
import { groupOf, groupQuotas, isWanted, recordedNames } from './series-groups.ts';

interface Series extends Readonly<Record<LongSpan, Ring>> {
  /** When the series last had a value, Unix time. */
  lastMs: number;
}

/**
 * The long-term history holds a limited number of series. A new series may replace an old series only if the old series
 * has had no value for this long.
 */
const keepPlaceMs = 24 * 3_600_000;
/** A measurement's weight in a mean is capped at this many seconds, so that a value after a pause does not dominate. */
const maxWeightSeconds = 60;
const formatVersion = 1;
const groupOrder = Object.keys(groupQuotas);

export class LongRecorder {
  readonly #series = new Map<string, Series>();
  #custom: readonly string[] = [];
  #names = recordedNames([]);

  /**
   * Sets which custom metrics, by name or id, are recorded from now on. If a metric is removed from the list, its
   * recorded values are kept.
   */
  selectCustom(custom: readonly string[]): void {
    if (custom === this.#custom) return;
    this.#custom = custom;
    this.#names = recordedNames(custom);
  }

  update(values: readonly MeasuredValue[], now: Now): void {
    for (const { metric, value, seconds } of values) {
      if (!this.#names.has(metric.name)) continue;
      const id = metricId(metric);
      const series = isWanted(id, this.#custom) ? (this.#series.get(id) ?? this.#admit(id, now.wallMs)) : null;
      if (series !== null) addValue(series, value, seconds, now.wallMs);
    }
  }

  /**
   * Returns the month or the year of history, up to the last complete interval. Series without any value are left out.
   */
  recap(span: LongSpan, nowMs: number): LongRecap {
    const { stepMs } = longSpans[span];
    const endInterval = Math.floor(nowMs / stepMs);
    const series = [...this.#series]
      .sort(([a], [b]) => groupOrder.indexOf(groupOf(a)) - groupOrder.indexOf(groupOf(b)))
      .map(([metric, rings]) => ({ metric, ...rings[span].before(endInterval) }))
      .filter(({ means }) => means.length > 0);
    return { endMs: endInterval * stepMs, stepMs, series };
  }

  /** Fills the gaps in this node's history with the values of an earlier node of the same name. */
  adopt(span: LongSpan, { endMs, stepMs, series }: LongRecap, nowMs: number): void {
    const own = longSpans[span];
    const endInterval = Math.round(endMs / own.stepMs);
    const nowInterval = Math.floor(nowMs / own.stepMs);
    for (const { metric, means, maxima } of series) {
      const ring = (this.#series.get(metric) ?? this.#admit(metric, nowMs))?.[span];
      for (let interval = nowInterval - own.count + 1; interval < Math.min(endInterval, nowInterval); interval++) {
        const index = means.length - Math.ceil(((endInterval - interval) * own.stepMs) / stepMs);
        const mean = means[index];
        if (mean !== undefined) ring?.fill(interval, mean, maxima[index] ?? mean);
      }
    }
  }

  encode(): Uint8Array {
    const writer = new Writer().u8(formatVersion).varint(this.#series.size);
    for (const [id, { lastMs, month, year }] of this.#series) {
      writer.text(id).varint(Math.max(0, Math.round(lastMs)));
      month.write(writer);
      year.write(writer);
    }
    return writer.finish();
  }

  /** Restores the long-term history from its saved bytes. Returns null if the bytes are invalid. */
  static decode(payload: Uint8Array): LongRecorder | null {
    const reader = new Reader(payload);
    if (reader.u8() !== formatVersion) return null;
    const recorder = new LongRecorder();
    for (let left = reader.varint(); left > 0 && !reader.failed; left--) {
      const id = reader.text(maxMetricBytes);
      const series = emptySeries(reader.varint());
      series.month.read(reader);
      series.year.read(reader);
      recorder.#series.set(id, series);
    }
    return reader.failed ? null : recorder;
  }

  /**
   * Adds a new series to the long-term history. Each category of series, such as file systems, has a quota. If the
   * quota is used up, the new series replaces a series that no longer gets values. Returns null if the series cannot be
   * added.
   */
  #admit(id: string, nowMs: number): Series | null {
    if (encodeUtf8(id).length > maxMetricBytes) return null;
    const group = groupOf(id);
    const members = [...this.#series].filter(([other]) => groupOf(other) === group);
    if (members.length >= groupQuotas[group]) {
      const [oldestId, oldest] = members.reduce((a, b) => (b[1].lastMs < a[1].lastMs ? b : a));
      if (nowMs - oldest.lastMs < keepPlaceMs) return null;
      this.#series.delete(oldestId);
    }
    const series = emptySeries(nowMs);
    this.#series.set(id, series);
    return series;
  }
}

function emptySeries(lastMs: number): Series {
  return { month: new Ring(longSpans.month.count), year: new Ring(longSpans.year.count), lastMs };
}

function addValue(series: Series, value: number, seconds: number, wallMs: number): void {
  series.lastMs = wallMs;
  const weight = Math.min(seconds, maxWeightSeconds);
  series.month.add(Math.floor(wallMs / longSpans.month.stepMs), value, weight);
  series.year.add(Math.floor(wallMs / longSpans.year.stepMs), value, weight);
}
