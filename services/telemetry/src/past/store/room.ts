/** Decides which series gives up its slot when the store is full. */
import { groupBy } from '@starling/contract';
import { machineSource } from '../series.ts';
import { type SeriesDefinition, storedSourceOf } from './layout.ts';

export interface Occupant {
  readonly source: string;
  /** For how many minutes of recording the series has had no value. */
  readonly idleMinutes: number;
  /** For how many minutes of recording the series has had its slot. */
  readonly ageMinutes: number;
  /** True for a bucket of a histogram. */
  readonly isBucket?: boolean;
}

/** A series counts as ended after an hour, which a restart of its service does not reach. */
export const endedMinutes = 60;
/** Any source may take the slot of a series that ended this long ago. */
const forgottenMinutes = 30 * 1_440;

/**
 * Returns the series that a new series of the source replaces, or undefined if the new series must wait.
 *
 * 1. A series that ended a month ago goes first.
 * 2. Otherwise only the largest source loses a series, so that a nightly job keeps its past beside a large exporter. That
 *    source gives up the series that ended first, or else its youngest series, until both sources have equal shares.
 * 3. A living bucket takes the past of its whole histogram with it, so any ended series goes before that bucket.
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
  const youngest = bySource.get(largest)?.reduce((a, b) => (b.ageMinutes <= a.ageMinutes ? b : a));
  return (youngest?.isBucket === true ? longestIdleOf(all, endedMinutes) : undefined) ?? youngest;
}

/**
 * Returns the series whose slots new buckets may take, in the order in which they go. A bucket replaces no living series,
 * and spares the ended series of the smaller sources, such as a nightly job.
 */
export function replaceableByBuckets<Series extends Occupant>(all: readonly Series[]): Series[] {
  const ofOthers = groupBy(
    all.filter(({ isBucket }) => isBucket !== true),
    ({ source }) => source,
  );
  const [largest] = [...ofOthers].sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
  const mayGo = ({ idleMinutes, isBucket, source }: Series): boolean =>
    idleMinutes >= (isBucket === true || source === largest ? endedMinutes : forgottenMinutes);
  return all.filter(mayGo).sort((a, b) => b.idleMinutes - a.idleMinutes);
}

/** Returns the key that all buckets of one histogram and one source share. No metric has such a name. */
export function histogramKeyOf({ name, source }: Pick<SeriesDefinition, 'name' | 'source'>): string {
  return `${name} ${storedSourceOf(source)}`;
}

function longestIdleOf<Series extends Occupant>(all: readonly Series[], minMinutes: number): Series | undefined {
  const idle = all.filter(({ idleMinutes }) => idleMinutes >= minMinutes);
  return idle.length === 0 ? undefined : idle.reduce((a, b) => (b.idleMinutes > a.idleMinutes ? b : a));
}
