/** Decides which series gives up its slot when the store is full. */
import { groupBy } from '@starling/contract';
import { machineSource } from '../series.ts';

export interface Occupant {
  readonly source: string;
  /** For how many minutes of recording the series has had no value. */
  readonly idleMinutes: number;
  /** For how many minutes of recording the series has had its slot. */
  readonly ageMinutes: number;
}

/** A series counts as ended after an hour, which a restart of its service does not reach. */
const endedMinutes = 60;
/** Any source may take the slot of a series that ended this long ago. */
const forgottenMinutes = 30 * 1_440;

/**
 * Returns the series that a new series of the source replaces, or undefined if the new series must wait.
 *
 * 1. A series that ended a month ago goes first.
 * 2. Otherwise only the largest source loses a series, so that a nightly job keeps its past beside a large exporter. That
 *    source gives up the series that ended first, or else its youngest series, until both sources have equal shares.
 */
export function chooseReplaced<Series extends Occupant>(all: readonly Series[], source: string): Series | undefined {
  const forgotten = longestIdleOf(all, forgottenMinutes);
  if (forgotten !== undefined) return forgotten;
  const bySource = groupBy(all, (series) => series.source);
  // The machine's own metrics may take a double share.
  const shareOf = (name: string): number => (bySource.get(name)?.length ?? 0) / (name === machineSource ? 2 : 1);
  const largest = [...bySource.keys()].reduce((a, b) => (shareOf(b) > shareOf(a) ? b : a), source);
  const ofLargest = bySource.get(largest) ?? [];
  const ended = longestIdleOf(ofLargest, endedMinutes);
  if (ended !== undefined) return ended;
  if (shareOf(largest) <= shareOf(source) + 1) return longestIdleOf(bySource.get(source) ?? [], endedMinutes);
  return bySource.get(largest)?.reduce((a, b) => (b.ageMinutes <= a.ageMinutes ? b : a));
}

function longestIdleOf<Series extends Occupant>(all: readonly Series[], minMinutes: number): Series | undefined {
  const idle = all.filter(({ idleMinutes }) => idleMinutes >= minMinutes);
  return idle.length === 0 ? undefined : idle.reduce((a, b) => (b.idleMinutes > a.idleMinutes ? b : a));
}
