/** Reads a time in the query of a request, such as `2h` or `2026-12-22T14:00:00Z`, and the end of its period. */
import { dayMs, hourMs, minuteMs, rejectRequest } from '@starling/contract';
import { parseDuration, readTime } from '@starling/runtime';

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

export interface QueryEnd {
  /** The Unix time at which the requested period ends. */
  readonly toMs: number;
  readonly nowMs: number;
  /** False if the period ends at the present, and so moves on. */
  readonly isFixed: boolean;
}

/** A client that states the end as an age misses a round time by this much. */
const roundingMs = 2_000;
const fewSteps = 10;

/** Returns true unless the parameter `to` is absent or the age zero. */
export function isFixedEnd(to: string = '0s'): boolean {
  return parseDuration(to) !== 0;
}

/**
 * Returns the number of steps from the start to the end of a period. A fixed period ends with its last whole step, because
 * the next step would take in newer values, and so differ from one request to the next. A period whose values have grown so
 * coarse that it has only a few steps keeps that step, once the step has ended.
 */
export function countSteps(startMs: number, stepMs: number, { toMs, nowMs, isFixed }: QueryEnd): number {
  const begun = Math.ceil((toMs - startMs) / stepMs);
  const isCoarse = begun < fewSteps && stepMs > minuteMs && startMs + begun * stepMs <= nowMs;
  const whole = Math.max(1, Math.floor((toMs + roundingMs - startMs) / stepMs));
  return isFixed && !isCoarse ? Math.min(begun, whole) : begun;
}
