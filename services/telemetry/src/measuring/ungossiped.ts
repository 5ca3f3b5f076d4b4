/** Describes which series of text files and exporters the gossip leaves out. */
import { formatCount, groupBy } from '@starling/contract';
import type { NamedFacts } from '../records/conditions.ts';
import type { Obstacle, Rank } from './reading.ts';

/** A series that the node does not publish. */
export interface Omission {
  readonly name: string;
  readonly rank: Rank | undefined;
  readonly cause: Obstacle | 'room' | 'name';
  /** For the log. */
  readonly reason: string;
}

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
