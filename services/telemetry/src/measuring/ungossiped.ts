/** Tells `starling doctor` which series of text files and exporters the gossip leaves out. */
import { formatCount, groupBy } from '@starling/contract';
import type { FeatureContext, Reading } from '../feature/feature.ts';
import { noteBlindSpot } from '../records/blind-spots.ts';
import type { NamedFacts } from '../records/conditions.ts';
import type { Obstacle, Rank } from './reading.ts';
import { droppedUserSeries } from './user-metrics.ts';

/** A series that the node does not publish. */
export interface Omission {
  readonly name: string;
  readonly rank: Rank | undefined;
  readonly cause: Obstacle | 'room' | 'name';
  /** For the log. */
  readonly reason: string;
}

const subjects: Readonly<Record<Omission['cause'], string>> = {
  room: 'gossip of custom series beyond its limit',
  name: 'gossip of series with long or odd labels',
  value: 'gossip of NaN, infinite, huge or tiny values',
  detail: 'gossip of buckets and creation times',
};
/** The text of a blind spot has room for few names. */
const maxNames = 2;

/** Returns a text such as `936 series of queue_length, lag_seconds and 3 more` for each cause. */
export function describeUngossiped(omissions: readonly Omission[]): NamedFacts {
  const describe = (alike: readonly Omission[]): string => {
    const names = [...new Set(alike.map(({ name }) => name))];
    const more = names.length > maxNames ? ` and ${formatCount(names.length - maxNames)} more` : '';
    return `${formatCount(alike.length)} series of ${names.slice(0, maxNames).join(', ')}${more}`;
  };
  return Object.fromEntries(
    [...groupBy(omissions, ({ cause }) => cause)].map(([cause, alike]) => [cause, describe(alike)]),
  );
}

/** @param readings a complete measurement, in which the count of dropped series has the texts as its facts */
export function noteUngossiped(owner: Pick<FeatureContext, 'blindSpots'>, readings: readonly Reading[]): void {
  const texts = readings.find(({ metric }) => metric === droppedUserSeries)?.facts ?? {};
  for (const [cause, subject] of Object.entries(subjects))
    noteBlindSpot(owner, subject, texts[cause] ?? null, 'not-gossiped');
}
