/** Reads a time in the query of a request, such as `2h` or `2026-12-22T14:00:00Z`, and defines the steps of its period. */
import { dayMs, hourMs, minuteMs, rejectRequest } from '@starling/contract';
import { readTime } from '@starling/runtime';

/** Unix time, in the past. @throws ProblemError */
export function readQueryTime(
  name: string,
  text: string,
  { nowMs, maxAgeMs }: { nowMs: number; maxAgeMs: number },
): number {
  // In a query, an unescaped "+" is a space.
  const time = readTime(text.replace(/(?<=\d\d:\d\d[\d:.]*) +(?=\d\d:?\d\d$)/, '+'), nowMs);
  if (!time.ok) rejectRequest(`${name}: ${time.reason}.`);
  const atMs = time.value;
  // The clock of the client may be ahead.
  if (atMs > nowMs + minuteMs)
    rejectRequest(`${name}=${text} is in the future. The clock of this node says ${new Date(nowMs).toISOString()}.`);
  if (atMs < nowMs - maxAgeMs - minuteMs)
    rejectRequest(
      `${name}=${text} is too long ago: choose at most ${maxAgeMs > 7 * dayMs ? `${maxAgeMs / dayMs}d` : `${maxAgeMs / hourMs}h`}.`,
    );
  return Math.min(atMs, nowMs);
}

/** Equal steps from a Unix time on. The last step is shorter if the period ends within that step. */
export interface TimeRange {
  readonly fromMs: number;
  readonly stepMs: number;
  readonly steps: number;
  /** Absent if the last step is whole. */
  readonly lastStepMs?: number;
}

/** Returns the Unix time at which the last step ends. */
export function endOfRange({ fromMs, stepMs, steps, lastStepMs = stepMs }: TimeRange): number {
  return fromMs + (steps - 1) * stepMs + lastStepMs;
}

/** Cuts the last step off at a Unix time, so that a period has the same values however late somebody asks for it. */
export function cutRange(range: TimeRange, toMs: number): TimeRange {
  const excessMs = endOfRange(range) - toMs;
  return excessMs > 0 ? { ...range, lastStepMs: range.stepMs - excessMs } : range;
}
