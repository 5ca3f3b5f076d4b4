/** Finds the times for which this node has no data, so that a summary does not call them quiet. */
import { dayMs, type HistorySeries, type Span, type TimelineEvent } from '@starling/contract';
import type { TimeRange } from '@starling/telemetry/view';

export interface Gap extends Span {
  /** True if the node has a record of its stop and its start. Otherwise it only lacks values. */
  readonly isOutage: boolean;
  /** True if the gap ends with the first start of the node. */
  readonly isBeforeStart?: boolean;
}

/** The resolutions of the history, each with the ages for which it is the finest. */
const resolutions = [
  { stepMs: 300_000, fromAgeMs: dayMs, toAgeMs: 0 },
  { stepMs: 7_200_000, fromAgeMs: 29 * dayMs, toAgeMs: dayMs },
  { stepMs: dayMs, fromAgeMs: 363 * dayMs, toAgeMs: 29 * dayMs },
] as const;
/** A restart that is shorter than this is listed, but is too short to hide an incident. */
const minGapMs = 60_000;

/**
 * Returns the gaps within the span, oldest first. The node's stops and starts give exact times for the last week. The values
 * of its machine also show older gaps, and the times in which the machine was suspended.
 */
export async function findGaps(
  span: Span,
  nowMs: number,
  ownEvents: readonly TimelineEvent[],
  readOwnHistory: (range: TimeRange) => Promise<readonly HistorySeries[]>,
): Promise<Gap[]> {
  const gaps = outagesIn(ownEvents);
  gaps.push({ fromMs: 0, toMs: nowMs - resolutions[2].fromAgeMs, isOutage: false });
  for (const { stepMs, fromAgeMs, toAgeMs } of resolutions) {
    const fromMs = Math.floor(Math.max(span.fromMs, nowMs - fromAgeMs) / stepMs) * stepMs;
    // The newest step may have no value yet.
    const untilMs = Math.min(span.toMs, nowMs - toAgeMs, nowMs - stepMs);
    const steps = Math.ceil((untilMs - fromMs) / stepMs);
    if (steps <= 0 || span.toMs <= nowMs - fromAgeMs || span.fromMs >= nowMs - toAgeMs) continue;
    const series = await readOwnHistory({ fromMs, stepMs, steps });
    for (let step = 0; step < steps; step++)
      if (series.every(({ means }) => means[step] === null))
        gaps.push({
          fromMs: Math.max(fromMs + step * stepMs, nowMs - fromAgeMs),
          toMs: Math.min(fromMs + (step + 1) * stepMs, nowMs - toAgeMs),
          isOutage: false,
        });
  }
  const clipped = gaps.map((gap) => ({
    ...gap,
    fromMs: Math.max(gap.fromMs, span.fromMs),
    toMs: Math.min(gap.toMs, span.toMs),
  }));
  const spanMs = span.toMs - span.fromMs;
  return merge(clipped.filter(({ fromMs, toMs }) => fromMs < toMs)).filter(
    ({ fromMs, toMs }) => toMs - fromMs >= Math.min(minGapMs, spanMs),
  );
}

function outagesIn(events: readonly TimelineEvent[]): Gap[] {
  const outages: Gap[] = [];
  let stoppedAtMs: number | null = null;
  let hasStarted = false;
  for (const { type, time } of events) {
    const atMs = Date.parse(time);
    if (type === 'left' || type === 'failed') stoppedAtMs ??= atMs;
    else if (stoppedAtMs !== null) outages.push({ fromMs: stoppedAtMs, toMs: atMs, isOutage: true });
    else if (type === 'joined' && !hasStarted)
      outages.push({ fromMs: 0, toMs: atMs, isOutage: false, isBeforeStart: true });
    if (type !== 'joined' && type !== 'recovered') continue;
    stoppedAtMs = null;
    hasStarted = true;
  }
  return outages;
}

function merge(gaps: readonly Gap[]): Gap[] {
  const merged: Gap[] = [];
  for (const gap of [...gaps].sort((a, b) => a.fromMs - b.fromMs)) {
    const last = merged.at(-1);
    if (last === undefined || gap.fromMs > last.toMs) merged.push(gap);
    else
      merged[merged.length - 1] = {
        fromMs: last.fromMs,
        toMs: Math.max(last.toMs, gap.toMs),
        isOutage: last.isOutage || gap.isOutage,
        isBeforeStart: (gap.toMs > last.toMs ? gap : last).isBeforeStart === true,
      };
  }
  return merged;
}
