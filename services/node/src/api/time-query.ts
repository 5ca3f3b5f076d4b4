/** Reads the times in queries, such as `?from=2h&to=2026-12-22T14:00:00Z&step=5m`. */
import { dayMs, hourMs, minuteMs, rejectRequest } from '@starling/contract';
import { cutRange, readQueryTime, type TimeRange } from '@starling/telemetry/view';
import { parseDuration } from '@starling/runtime';

export { readQueryTime };

/** Steps that are chosen if the client names none. */
const usualStepsMs = [1, 5, 10, 30, 60, 300, 600, 1_800, 3_600, 7_200].map((seconds) => seconds * 1_000);
/** Up to this number per series, if the client names no step. */
const usualSteps = 300;
/** Beyond the last day, a query uses the month's step, the year's step, or a coarser step for many series. */
const longStepsMs = [2 * hourMs, dayMs, 7 * dayMs, 30 * dayMs];
const usualLongSteps = 400;
const maxHistoryAgeMs = 366 * dayMs;
/** Maximum number of steps of all series together. */
const maxSteps = 100_000;

/** @param series how many the answer has at most. @throws ProblemError */
export function readRange(
  { from = '1h', to = '0s', step }: { readonly from?: string; readonly to?: string; readonly step?: string },
  series: number,
  nowMs: number,
): TimeRange {
  const [fromMs, toMs] = [
    readQueryTime('from', from, { nowMs, maxAgeMs: maxHistoryAgeMs }),
    readQueryTime('to', to, { nowMs, maxAgeMs: maxHistoryAgeMs }),
  ];
  if (fromMs >= toMs) rejectRequest(`from=${from} is not before to=${to}.`);
  const spanMs = toMs - fromMs;
  const isLong = nowMs - fromMs > dayMs + minuteMs;
  const minStepMs = spanMs / Math.min(isLong ? usualLongSteps : usualSteps, maxSteps / series);
  const finestMs = 1_000 * (nowMs - fromMs <= 15 * minuteMs ? 1 : nowMs - fromMs <= hourMs ? 30 : 300);
  const usualMs =
    (isLong ? longStepsMs : usualStepsMs).find((one) => one >= minStepMs && one >= finestMs) ??
    (isLong ? maxHistoryAgeMs : dayMs);
  const stepMs = step === undefined ? usualMs : (parseDuration(step) ?? 0);
  if (!(stepMs > 0)) rejectRequest(`step=${step}: expected a duration such as 30s or 5m.`);
  if ((spanMs / stepMs) * series > maxSteps)
    rejectRequest(
      `step=${step} gives more than ${maxSteps} values. Use step=${usualMs / 1_000}s, a shorter time or one metric.`,
    );
  const startMs = Math.floor(fromMs / stepMs) * stepMs;
  return cutRange({ fromMs: startMs, stepMs, steps: Math.ceil((toMs - startMs) / stepMs) }, toMs);
}
