/** Where the timeline draws its entries: problems as bars in lanes, all others as marks. */
import { severityRank } from './timeline.ts';
import type { TimelineEntry } from './timeline-entries.ts';

export interface Bar {
  readonly entry: TimelineEntry;
  /** From 0 for the top one. */
  readonly lane: number;
  /** Parts of the width, like all lengths here. */
  readonly start: number;
  readonly end: number;
  readonly label: 'inside' | 'before' | 'after';
}

export interface Mark {
  readonly entry: TimelineEntry;
  readonly at: number;
}

export const maxLanes = 3;

/** @param labelWidth the room for the text of a bar */
export function layOutTimeline(
  entries: readonly TimelineEntry[],
  fromMs: number,
  toMs: number,
  labelWidth: number,
): { readonly bars: readonly Bar[]; readonly marks: readonly Mark[] } {
  const place = (atMs: number) => (atMs - fromMs) / (toMs - fromMs);
  const bars: Bar[] = [];
  const marks: Mark[] = [];
  const taken: (readonly [number, number])[][] = Array.from({ length: maxLanes }, () => []);
  // The worst get the first lanes. The last of equals is the oldest one.
  const worstFirst = [...entries]
    .reverse()
    .sort((a, b) => severityRank[b.severity] - severityRank[a.severity])
    .filter(({ isRoutine }) => !isRoutine);
  for (const entry of worstFirst) {
    const end = entry.untilMs === null ? 1 : Math.min(1, place(entry.untilMs));
    const at = place(entry.fromMs);
    if (end < 0 || at > 1) continue;
    const start = Math.max(0, at);
    const label = end - start >= labelWidth ? 'inside' : end + labelWidth <= 1 ? 'after' : 'before';
    const room = [start - (label === 'before' ? labelWidth : 0), end + (label === 'after' ? labelWidth : 0)] as const;
    const lane = entry.isProblem
      ? taken.findIndex((others) => others.every(([a, b]) => room[0] > b || room[1] < a))
      : -1;
    taken[lane]?.push(room);
    if (lane >= 0) bars.push({ entry, lane, start, end, label });
    else if (at >= 0) marks.push({ entry, at });
  }
  // The worst are drawn last, on top of the others.
  return { bars, marks: marks.reverse() };
}
