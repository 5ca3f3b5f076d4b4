/** Counts the changes for which a journal has no room, so that a list of changes can say how many it lacks. */
import { dayMs } from '@starling/contract';
import { type DroppedChanges, maxDroppedDays } from './record.ts';

/** Returns the counts with one more dropped change. */
export function withDropped(days: readonly DroppedChanges[], atMs: number): DroppedChanges[] {
  const all: DroppedChanges[] = [];
  for (const next of [...days, { atMs: Math.round(atMs), count: 1 }].sort((a, b) => a.atMs - b.atMs)) {
    const last = all.at(-1);
    const isSameDay = last !== undefined && Math.floor(last.atMs / dayMs) === Math.floor(next.atMs / dayMs);
    if (isSameDay) all[all.length - 1] = { atMs: next.atMs, count: last.count + next.count };
    else all.push(next);
  }
  const [oldest, second, ...others] = all;
  if (all.length <= maxDroppedDays || oldest === undefined || second === undefined) return all;
  return [{ atMs: second.atMs, count: oldest.count + second.count }, ...others];
}

/** Returns the number of dropped changes since a time. The first day counts as a whole. */
export function countDropped(days: readonly DroppedChanges[], fromMs: number): number {
  return days.reduce((sum, { atMs, count }) => (atMs >= fromMs ? sum + count : sum), 0);
}
