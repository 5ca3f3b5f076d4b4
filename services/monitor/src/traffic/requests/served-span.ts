/**
 * Remembers the latest time in which the visitors of a counter got their usual answers. The probe of a site with one broken
 * path never fails, so only this time tells which release worked (checks/counted-harm.ts).
 */
import type { CountedRequests } from '../../records/request-counts.ts';
import { stepMs } from './counts.ts';

export type ServedSpan = Pick<CountedRequests, 'servedSinceMs' | 'servedUntilMs'>;

/** The state `usual` describes the last two steps, so a span may skip one step. */
const coveredMs = 2 * stepMs;

/** Returns the span after a step that has left the counter in the given state. */
export function nextServedSpan(
  { servedSinceMs = 0, servedUntilMs = 0 }: ServedSpan,
  state: CountedRequests['state'],
  nowMs: number,
): ServedSpan {
  if (state !== 'usual') return { servedSinceMs, servedUntilMs };
  const isUnbroken = nowMs - servedUntilMs < coveredMs + stepMs / 2;
  return {
    servedSinceMs: isUnbroken ? servedSinceMs : Math.round(nowMs - coveredMs),
    servedUntilMs: Math.round(nowMs),
  };
}
