/** Orders and compares the lists of entrances that a node publishes. */
import { isDeepStrictEqual } from 'node:util';
import {
  type Entrance,
  type EntranceList,
  entrancesKind,
  hostScope,
  isFailing,
  maxListedControllers,
  maxListedUnwatched,
  type UnwatchedSite,
} from '../../records/entrances/record.ts';

const healthyRank = 3;

export const furtherOutages: UnwatchedSite = { name: 'further failing sites', declaredBy: 'several', reason: 'limit' };

/**
 * Lists the entrances with trouble first, so that only healthy entrances are left out of a full record. A listed outage keeps
 * its place when further entrances fail, because an entrance that leaves the list would count as removed.
 * @param others the lists of the other probers, by the names of the entrances
 */
export function rankEntrances(
  entrances: readonly Entrance[],
  previous: EntranceList,
  others: readonly ReadonlyMap<string, Entrance>[],
  isAlwaysListed: (name: string) => boolean,
): Entrance[] {
  const outages = previous.entrances.filter(isFailing);
  const outageRanks = new Map(outages.map(({ name }, index) => [name, index - outages.length]));
  const rankOf = (entrance: Entrance): number => {
    const statements = [entrance, ...others.flatMap((list) => list.get(entrance.name) ?? [])];
    if (statements.some(isFailing)) return outageRanks.get(entrance.name) ?? 0;
    return statements.some(({ state }) => state !== 'well') ? 1 : entrance.defect === '' ? healthyRank : 2;
  };
  return entrances
    .map((entrance) => ({ entrance, rank: rankOf(entrance) }))
    .filter(({ entrance, rank }) => rank < healthyRank || isAlwaysListed(entrance.name))
    .sort((a, b) => a.rank - b.rank)
    .map(({ entrance }) => entrance);
}

/** Adds the controllers, and the first of the sites that are not watched. The rest is counted. */
export function withNotes(
  list: EntranceList,
  all: readonly UnwatchedSite[],
  controllers: readonly string[],
): EntranceList {
  if (all.length + controllers.length === 0) return list;
  const unwatched = all.slice(0, maxListedUnwatched);
  const omitted = all.length - unwatched.length;
  return { ...list, notes: { controllers: controllers.slice(0, maxListedControllers), unwatched, omitted } };
}

/** Returns what other probers have learned. Of several probers, two must agree, so that one lying prober cannot invent a past. */
export function agreedPast(name: string, others: readonly ReadonlyMap<string, Entrance>[]): Entrance | undefined {
  const said = others.flatMap((list) => list.get(name) ?? []);
  const isConfirmed = (one: Entrance): boolean =>
    said.some(
      (other) => other !== one && other.usual === one.usual && other.hadValidCertificate === one.hadValidCertificate,
    );
  return said.find((one) => one.usual !== 'none' && (others.length === 1 || isConfirmed(one)));
}

/** Returns true if the list of a cluster has an entrance that has neither proved itself nor kept failing. */
export function wasProvingItself(name: string, { scope, entrances, notes }: EntranceList): boolean {
  const isUnproven = entrances.some((entrance) => entrance.name === name && entrance.usual === 'none');
  return scope !== hostScope && isUnproven && notes?.unwatched.some((site) => site.name === name) !== true;
}

export function needsRestoring({ entrances, notes }: EntranceList): boolean {
  return entrances.length > 0 || notes?.unwatched[0]?.loss !== undefined;
}

export function byName(entrances: readonly Entrance[]): Entrance[] {
  return [...entrances].sort((a, b) => (a.name < b.name ? -1 : 1));
}

export function haveEqualContent(a: EntranceList, b: EntranceList): boolean {
  if (entrancesKind.isEmpty?.(a) === true && entrancesKind.isEmpty(b)) return true;
  return isDeepStrictEqual({ ...a, entrances: byName(a.entrances) }, { ...b, entrances: byName(b.entrances) });
}
