/**
 * The one recorder of a node. It turns the readings of the machine and the series of the features into rates and weights,
 * from which the node's own store (store/) and the replicated history (signed/) take their selections.
 */
import { ageSuffix, isTimestamp, unixSecondsOf } from '@starling/contract';
import { metricId } from '@starling/gossip';
import { isOfApplication } from '../../measuring/application-source.ts';
import { Increase } from '../../measuring/increase.ts';
import { machineSource, type MeasurementGaps, noGaps, type RecordedValue, type SeriesReading } from '../series.ts';

/** A reading of a collector, or of the hook `series`. */
interface RecorderInput extends Pick<SeriesReading, 'metric' | 'value' | 'readAtMs' | 'isOlderThanNode'> {
  readonly beganAtMs?: number;
  readonly formerAttributes?: RecordedValue['formerAttributes'];
  readonly source?: string;
  readonly sources?: readonly string[] | undefined;
  /** The rank that the collectors give to a reading (measuring/reading.ts). */
  readonly rank?: string;
  readonly isCut?: boolean;
  readonly isInterrupted?: boolean;
}

type Writable<Value> = { -readonly [Key in keyof Value]: Value[Key] };

interface Tracked extends Writable<RecordedValue> {
  /** Null for a gauge. */
  readonly increase: Increase | null;
  /** The monotonic times of the last reading, and of the last reading with a value. */
  seenAtMs: number;
  readAtMs: number;
  /** The time of the last complete measurement that lacked the series; null if the series has had a value since. */
  absentAtMs: number | null;
  /** True if the source was interrupted while the total was unknown. The next rate covers that time, and so lacks events. */
  hasOpenInterruption: boolean;
}

/** The recorder forgets a series that has had no reading for this time. */
const forgetMs = 10 * 60_000;
/** An application with an id in a label has 500 new series with each page. So a crowded recorder forgets its series sooner. */
const crowded = { series: 6_000, forgetMs: 30_000 } as const;

export class SeriesRecorder {
  /** What the last measurement lacked. */
  gaps: MeasurementGaps = noGaps;
  readonly #series = new Map<string, Tracked>();
  #sweptAtMs = 0;
  #completeAtMs = Number.NEGATIVE_INFINITY;

  /**
   * Returns the values of one measurement. They are valid until the next call.
   * @param isComplete true if the readings have every series that exists
   */
  measure(readings: readonly RecorderInput[], monotonicMs: number, isComplete: boolean = false): RecordedValue[] {
    const values: RecordedValue[] = [];
    const unknown: RecordedValue[] = [];
    const cutMetrics = new Set<string>();
    const interruptedSources = new Set<string>();
    for (const reading of readings) {
      // The reading of an application is only for the rules. The hook `series` gives the same series with its source.
      if (reading.rank === 'application') continue;
      const series = this.#track(reading, monotonicMs);
      series.awaitsTotal =
        series.increase !== null && reading.value !== undefined && reading.readAtMs === series.readAtMs;
      const hasValue = update(series, reading, reading.readAtMs ?? monotonicMs);
      (hasValue ? values : unknown).push(series);
      if (reading.isCut === true) cutMetrics.add(reading.metric.name);
      const isInterrupted = reading.isInterrupted ?? hasRestarted(series, reading);
      if (isInterrupted || (hasValue && series.hasOpenInterruption)) interruptedSources.add(series.source);
      const lacksTotal = series.increase !== null && reading.value === undefined;
      series.hasOpenInterruption = lacksTotal && (isInterrupted || series.hasOpenInterruption);
    }
    this.gaps = { unknown, cutMetrics, interruptedSources };
    if (isComplete) this.#completeAtMs = monotonicMs;
    this.#sweep(monotonicMs);
    return values;
  }

  /** The number of series in memory. */
  get size(): number {
    return this.#series.size;
  }

  #sweep(nowMs: number): void {
    const soonestMs = this.size > crowded.series ? crowded.forgetMs : forgetMs;
    if (nowMs - this.#sweptAtMs < soonestMs) return;
    this.#sweptAtMs = nowMs;
    for (const [id, { seenAtMs, source }] of this.#series)
      if (nowMs - seenAtMs > (isOfApplication([source]) ? soonestMs : forgetMs)) this.#series.delete(id);
  }

  #track(input: RecorderInput, nowMs: number): Tracked {
    const { metric } = input;
    const id = metricId(metric);
    let series = this.#series.get(id);
    if (series?.metric.unit !== metric.unit || series.metric.type !== metric.type) {
      series = trackedOf(id, input);
      this.#series.set(id, series);
    } else if (series.seenAtMs < this.#completeAtMs) series.absentAtMs = this.#completeAtMs;
    series.seenAtMs = nowMs;
    series.isPrivate = input.rank === 'local';
    return series;
  }
}

/** An exporter that has restarted has lost the events since its last read. */
function hasRestarted({ increase }: Tracked, { rank, value }: RecorderInput): boolean {
  return increase?.change === 'reset' && rank === 'user' && value !== undefined;
}

/** Returns true if the series has a new value. */
function update(series: Tracked, { value, beganAtMs }: RecorderInput, nowMs: number): boolean {
  const { absentAtMs } = series;
  const elapsedMs = nowMs - (beganAtMs ?? absentAtMs ?? series.readAtMs);
  if (value === undefined || !Number.isFinite(value)) {
    // A series that has long been without a value begins anew, like a series that the recorder has forgotten.
    if (elapsedMs > forgetMs) series.readAtMs = Number.NEGATIVE_INFINITY;
    return false;
  }
  const isFirst = series.readAtMs === Number.NEGATIVE_INFINITY;
  const increase = series.increase?.next(value);
  series.readAtMs = nowMs;
  series.absentAtMs = null;
  series.seconds = isFirst ? 1 : Math.max(elapsedMs / 1_000, 0.001);
  // A rate needs an earlier total.
  if (increase !== undefined && (isFirst || elapsedMs <= 0)) return false;
  const isReset = series.increase?.change === 'reset';
  // A counter that returns may have begun anew and passed its old total, so only a lower total counts.
  const hasFirstEvents = isReset && beganAtMs !== undefined;
  if (increase !== undefined && absentAtMs !== null && !hasFirstEvents) return false;
  // The total under a replica's number falls only when that number is used again, so the series did not exist in between.
  if (isReset && isOfApplication([series.source])) return false;
  series.value = increase === undefined ? value : increase / series.seconds;
  return true;
}

function trackedOf(id: string, input: RecorderInput): Tracked {
  const { metric, source, sources, rank, isOlderThanNode = false, formerAttributes } = input;
  const isOfUser = rank === 'user' || rank === 'job' || rank === 'derived';
  return {
    id,
    metric,
    unit: metric.type === 'counter' ? `${metric.unit}/s` : metric.unit,
    source: source ?? (isOfUser ? (sources?.[0] ?? rank) : machineSource),
    isPrivate: false,
    isOlderThanNode,
    awaitsTotal: false,
    formerAttributes,
    value: Number.NaN,
    seconds: 1,
    increase: metric.type === 'counter' ? new Increase('program') : null,
    seenAtMs: 0,
    readAtMs: Number.NEGATIVE_INFINITY,
    absentAtMs: null,
    hasOpenInterruption: false,
  };
}

/** The store keeps four digits, which cannot tell two Unix times apart. So it gets their age as the metric `NAME:age`. */
export function withTimeAsAge(recorded: RecordedValue, wallMs: number): RecordedValue {
  if (recorded.value < 1e9 || !isTimestamp(recorded.value, recorded.unit, recorded.metric.name)) return recorded;
  const metric = { ...recorded.metric, name: recorded.metric.name + ageSuffix, unit: 's' };
  const value = wallMs / 1_000 - unixSecondsOf(recorded.value);
  return { ...recorded, id: metricId(metric), metric, unit: metric.unit, value };
}
