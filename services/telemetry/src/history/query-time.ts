/** Reads a time in the query of a request, such as `2h` or `2026-12-22T14:00:00Z`. */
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
