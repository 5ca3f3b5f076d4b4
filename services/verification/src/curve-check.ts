/**
 * Compares a line of a chart with the history that its node has signed.
 *
 * The signed history has means of 30 seconds and of 5 minutes, whereas a chart has other steps, and may be drawn from
 * single samples. So their values are never equal. But both describe the same measurements, so in each period the range
 * of the drawn values must meet the range of the signed means. The periods are compared from the end of the history
 * backwards, up to the first gap or restart, because the history keeps no exact times across a gap or restart.
 */
import { isTimestamp } from '@starling/contract';
import { isNotable, type MetricDefinition, metricId } from '@starling/gossip/format';
import { decodeRecap, incrementKind, recapKind, type RecapSeries, recapSteps } from '@starling/telemetry/kinds';
import { payloadOf } from './signature-check.ts';
import type { FoundHistory } from './signed-history.ts';

/** Evenly spaced values, on the reader's clock. */
export interface Curve {
  /** The start of the first step. */
  readonly fromMs: number;
  readonly stepMs: number;
  readonly values: readonly (number | null | undefined)[];
}

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export type CurveVerdict =
  | ({ readonly outcome: 'matches' } & Period)
  | ({ readonly outcome: 'altered'; readonly sent: number; readonly signed: number } & Period);

/** The signed means of one metric at one resolution. */
interface Means extends Curve {
  /** Each period of this length contains a whole signed mean. An increment may join several steps into one mean. */
  readonly periodMs: number;
}

interface SignedCurve {
  readonly metric: MetricDefinition;
  /** The rounding error of a value. */
  readonly precision: number;
  readonly resolutions: readonly Means[];
}

interface Comparison {
  readonly altered?: CurveVerdict;
  /** The period from the newest difference to the end. */
  readonly match?: Period | undefined;
  readonly hasDifference?: boolean;
}

type Range = readonly [low: number, high: number];

/** Ages and requests blur the time of a value by less than this. */
const minMarginMs = 3_000;
/** A chart may end this many periods before the signed history does. */
const maxLatePeriods = 2;

export class SignedCurves {
  /** By metric id. */
  readonly #curves = new Map<string, SignedCurve>();
  readonly #sinceMs: number;

  /** @param offsetMs how far the reader's clock is ahead of the clock that has dated the history */
  constructor({ recap, metrics, bundles }: FoundHistory, offsetMs: number) {
    const { hour, day } = recapSteps;
    const endMs = recap.endMs + offsetMs;
    const restartsMs = (recap.incidents ?? []).flatMap(({ type, untilMs }) =>
      type === 'stopped' || type === 'lost' ? (untilMs ?? recap.endMs) + offsetMs : [],
    );
    const ownSteps = recap.predecessor?.ownSteps ?? Number.POSITIVE_INFINITY;
    this.#sinceMs = Math.max(endMs - 1_000 * hour.seconds * ownSteps, ...restartsMs);

    const whole = decodeRecap(payloadOf(bundles[0], recapKind.number));
    const isContinued = whole?.endMs !== recap.endMs;
    const increment = isContinued ? incrementKind.decode(payloadOf(bundles.at(-1), incrementKind.number)) : null;
    const newSteps = increment?.steps ?? 0;
    const newDaySteps = Math.floor((((whole?.lag ?? 0) + newSteps) * hour.seconds) / day.seconds);
    const definitions = new Map(metrics.map((metric) => [metricId(metric), metric]));
    recap.series.forEach((series, i) => {
      const metric = definitions.get(series.metric);
      const added = increment?.series[i];
      // A chart shows a time as its age.
      if (metric === undefined || series.hour.some((value) => isTimestamp(value ?? 0, metric.unit, metric.name)))
        return;
      const dayEndMs = endMs - 1_000 * hour.seconds * recap.lag;
      this.#curves.set(series.metric, {
        metric,
        precision: 10 ** metric.exponent + Math.max(spanOf(whole?.series[i]), spanOf(added)) / 126,
        resolutions: [
          meansOf(series.hour, endMs, hour.seconds, Math.min(newSteps, hour.max), added?.hour.length ?? 0),
          meansOf(series.day, dayEndMs, day.seconds, newDaySteps, added?.day.length ?? 0),
        ],
      });
    });
  }

  /**
   * Returns the newest period in which the curve is altered, or else the period in which it matches. Returns null if no
   * signature covers the curve.
   * @param sampleIntervalMs the time between two published values of the metric
   */
  compare(id: string, curve: Curve, sampleIntervalMs: number): CurveVerdict | null {
    const signed = this.#curves.get(id);
    if (signed === undefined) return null;
    const marginMs = Math.max(minMarginMs, curve.stepMs, sampleIntervalMs);
    const [fine, coarse] = signed.resolutions.map((means) => this.#compareMeans(signed, means, curve, marginMs));
    const altered = fine?.altered ?? coarse?.altered;
    if (altered !== undefined) return altered;
    // The coarse means must not cover a period in which the fine means disagree.
    const older = fine?.hasDifference === true ? undefined : coarse?.match;
    const match = fine?.match ?? older;
    if (match === undefined) return null;
    const fromMs =
      older !== undefined && older.toMs >= match.fromMs ? Math.min(older.fromMs, match.fromMs) : match.fromMs;
    return { outcome: 'matches', fromMs, toMs: match.toMs };
  }

  #compareMeans({ metric, precision }: SignedCurve, means: Means, curve: Curve, marginMs: number): Comparison {
    const periodMs = Math.max(means.periodMs, curve.stepMs);
    const endMs = means.fromMs + means.values.length * means.stepMs;
    let match: Period | undefined;
    let hasDifference = false;
    for (let i = 0; endMs - (i + 1) * periodMs >= Math.max(this.#sinceMs, means.fromMs) - 1; i++) {
      const period = { fromMs: endMs - (i + 1) * periodMs, toMs: endMs - i * periodMs };
      const sent = rangeOf(curve, period.fromMs - marginMs, period.toMs + marginMs);
      const signed = rangeOf(
        means,
        Math.max(means.fromMs, period.fromMs - marginMs),
        Math.min(endMs, period.toMs + marginMs),
      );
      if (sent === null || signed === null) {
        if (match !== undefined || hasDifference || i >= maxLatePeriods) break;
        continue;
      }
      // The values of the two ranges that are closest to each other.
      const nearestSent = clamp(signed[0], sent);
      const nearestSigned = clamp(nearestSent, [signed[0] - precision, signed[1] + precision]);
      // A node keeps silent about smaller changes, so a chart from its samples may honestly differ by that much.
      if (isNotable(metric, nearestSigned, nearestSent))
        return { altered: { outcome: 'altered', ...period, sent: nearestSent, signed: clamp(nearestSent, signed) } };
      hasDifference ||= nearestSent !== nearestSigned;
      if (!hasDifference) match = { fromMs: period.fromMs, toMs: (match ?? period).toMs };
    }
    return { match, hasDifference };
  }
}

const clamp = (value: number, [low, high]: Range): number => Math.min(high, Math.max(low, value));

/** An increment has joined the `newSteps` newest steps into `newMeans` means. Its oldest mean is the longest. */
function meansOf(values: Curve['values'], endMs: number, seconds: number, newSteps: number, newMeans: number): Means {
  const stepMs = 1_000 * seconds;
  const periodMs = newMeans >= newSteps ? stepMs : 2 * stepMs * Math.ceil((2 * newSteps) / newMeans);
  return { fromMs: endMs - values.length * stepMs, stepMs, values, periodMs };
}

/** Returns the distance between the lowest and the highest value, which decides how a record rounds its values. */
function spanOf(series: Omit<RecapSeries, 'metric'> | undefined): number {
  const values = [series?.hour, series?.day, series?.dayMaxima].flat().filter((value) => value !== undefined);
  return values.length === 0 ? 0 : Math.max(...values) - Math.min(...values);
}

/** Returns null if the curve lacks a value in this period. */
function rangeOf({ fromMs: startMs, stepMs, values }: Curve, fromMs: number, toMs: number): Range | null {
  // A millisecond keeps a rounding error from adding a step.
  const first = Math.floor((fromMs + 1 - startMs) / stepMs);
  const last = Math.floor((toMs - 1 - startMs) / stepMs);
  if (!(first >= 0 && first <= last && last < values.length)) return null;
  const known = values.slice(first, last + 1).filter((value) => typeof value === 'number');
  return known.length <= last - first ? null : [Math.min(...known), Math.max(...known)];
}
