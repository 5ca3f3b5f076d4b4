/**
 * Finds the sites that their owner has closed on purpose. A router answers the visitors of such a site with server errors,
 * which are no fault. The probe decides when the closing has become an outage, as after an overrun maintenance.
 */
import { groupBy } from '@starling/contract';
import type { Entrance, EntranceList } from '../../records/entrances/record.ts';

const closedStates: readonly Entrance['state'][] = ['maintenance', 'removed'];

/** Most of the nodes that list a site must agree, so that one lying member cannot overrule an honest prober. */
export function findClosedSites(lists: readonly Pick<EntranceList, 'entrances' | 'notes'>[]): ReadonlySet<string> {
  const votes = lists.flatMap(({ entrances, notes }) => [
    ...new Map([
      ...(notes?.unwatched ?? []).map(({ name, reason }) => [name, reason === 'scaled-to-zero'] as const),
      ...entrances.map(({ name, state }) => [name, closedStates.includes(state)] as const),
    ]),
  ]);
  const closed = new Set<string>();
  for (const [site, votesOnSite] of groupBy(votes, ([name]) => name))
    if (2 * votesOnSite.filter(([, isClosed]) => isClosed).length > votesOnSite.length) closed.add(site);
  return closed;
}

/** Returns the sites that have worked for no prober. A site is among them from half an hour after the removal of its backend. */
export function findUnprovenSites(lists: readonly Pick<EntranceList, 'entrances' | 'notes'>[]): ReadonlySet<string> {
  const entrances = lists.flatMap((list) => list.entrances);
  const unwatched = lists
    .flatMap(({ notes }) => notes?.unwatched ?? [])
    .filter(({ reason }) => reason === 'never-worked');
  const proven = new Set(entrances.flatMap(({ name, usual }) => (usual === 'none' ? [] : name)));
  return new Set([...entrances, ...unwatched].map(({ name }) => name).filter((name) => !proven.has(name)));
}
