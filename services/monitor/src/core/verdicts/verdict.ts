/**
 * Combines the votes of all places that probe one service into a verdict. Checks, the resolvers of hosts and the parts
 * of a Kubernetes cluster share this function, and every node reaches the same verdict from the same records.
 *
 *     down        a majority of the places fails
 *     unreliable  a share of the attempts fails, from a majority of the places
 *     partial     a minority keeps failing, although the other places have had time to probe again
 *     slow        attempts take many times as long as usual, from a majority of the places
 */
import { formatMs } from '@starling/contract';
import { median } from './attempts.ts';
import { goodQuality, type Quality } from './quality.ts';

export type VerdictState = 'up' | 'slow' | 'partial' | 'unreliable' | 'down' | 'unknown';

/** The vote of one place. All times are by the clock of the node that evaluates the vote (see `localQuality`). */
export interface Place {
  readonly state: 'up' | 'down' | 'unknown';
  /** When the attempts began to fail, or to pass again. A place that has never failed may state 0. */
  readonly sinceMs: number;
  readonly quality: Quality;
}

export interface Verdict<Voter extends Place = Place> {
  readonly state: VerdictState;
  /** The places that have the fault, oldest first. The list is empty for the states `up` and `unknown`. */
  readonly affected: readonly Voter[];
  /** The start of the state, by the place that completed the majority. Null if the state is unknown. */
  readonly sinceMs: number | null;
}

export interface VerdictOptions {
  readonly nowMs: number;
  /** The time within which every place notices a change and publishes its vote. */
  readonly roundMs: number;
  /** True if a failing majority does not prove an outage, as when all failing places are behind one firewall. */
  readonly isMajorityInDoubt?: boolean;
}

/** The other places need this long to confirm scattered failures at their raised rate. */
const unreliableRoundMs = 300_000;

export function majorityOf(places: readonly unknown[]): number {
  return Math.floor(places.length / 2) + 1;
}

export function decideVerdict<Voter extends Place>(places: readonly Voter[], options: VerdictOptions): Verdict<Voter> {
  const { nowMs, isMajorityInDoubt = false } = options;
  const majority = majorityOf(places);
  const inState = (state: Place['state']): Voter[] =>
    places.filter((place) => place.state === state).sort((a, b) => a.sinceMs - b.sinceMs);
  const failing = inState('down');
  const passing = inState('up');
  if (failing.length >= majority && !isMajorityInDoubt)
    return { state: 'down', affected: failing, sinceMs: failing[majority - 1]?.sinceMs ?? null };
  const hasAllVotes = places.length > 0 && failing.length + passing.length === places.length;
  if (passing.length < majority && !hasAllVotes) return { state: 'unknown', affected: [], sinceMs: null };

  const unreliable = degradedVerdict('unreliable', places);
  if (unreliable.affected.length >= majority) return unreliable;
  if (failing[0] !== undefined && haveAllVotedAgain(places, options))
    return { state: 'partial', affected: failing, sinceMs: failing[0].sinceMs };
  const slow = degradedVerdict('slow', places);
  if (slow.affected.length >= majority) return slow;
  if (nowMs - (unreliable.sinceMs ?? nowMs) >= unreliableRoundMs) return { ...unreliable, state: 'partial' };
  return { state: 'up', affected: [], sinceMs: (passing[majority - 1] ?? passing[0])?.sinceMs ?? null };
}

/**
 * Returns true if a round has passed since the first failure and since the last recovery. At the start and the end of
 * an outage, the places disagree only because they probe at different moments.
 */
export function haveAllVotedAgain(places: readonly Place[], { nowMs, roundMs }: VerdictOptions): boolean {
  const isOld = ({ sinceMs }: Place): boolean => nowMs - sinceMs >= roundMs;
  const hasOldFailure = places.some((place) => place.state === 'down' && isOld(place));
  return hasOldFailure && places.every((place) => place.state !== 'up' || isOld(place));
}

/** Returns the places that suspect or confirm a degradation, provided that at least one place confirms it. */
function degradedVerdict<Voter extends Place>(state: 'slow' | 'unreliable', places: readonly Voter[]): Verdict<Voter> {
  const startOf = ({ quality }: Voter): number => quality[state]?.sinceMs ?? 0;
  const affected = places.filter((place) => place.state !== 'unknown' && place.quality[state] !== null);
  if (!affected.some(({ quality }) => quality[state]?.isConfirmed)) return { state, affected: [], sinceMs: null };
  affected.sort((a, b) => startOf(a) - startOf(b));
  return { state, affected, sinceMs: median(affected.map(startOf)) };
}

/** Converts the times of a published quality to the clock of this node. */
export function localQuality(quality: Quality = goodQuality, toLocal: (unixMs: number) => number): Quality {
  const { usualMs, slow, unreliable } = quality;
  if (slow === null && unreliable === null) return quality;
  return {
    usualMs,
    slow: slow && { ...slow, sinceMs: toLocal(slow.sinceMs) },
    unreliable: unreliable && { ...unreliable, sinceMs: toLocal(unreliable.sinceMs) },
  };
}

export interface DegradationReport {
  /** Such as `1.3 s instead of 8 ms`, or `21 %`. */
  readonly text: string;
  /** `value` is the duration in seconds, or the fraction of failed attempts. */
  readonly evidence: { readonly value: number; readonly usualSeconds?: number };
}

/** Describes a degradation by the medians of the affected places, so that one place cannot dictate the figures. */
export function reportDegradation(
  state: 'slow' | 'unreliable',
  affected: readonly Pick<Place, 'quality'>[],
): DegradationReport {
  if (state === 'unreliable') {
    const share = median(affected.flatMap(({ quality }) => quality.unreliable?.share ?? []));
    return { text: `${Math.max(1, Math.round(100 * share))} %`, evidence: { value: share } };
  }
  const typicalMs = median(affected.flatMap(({ quality }) => quality.slow?.typicalMs ?? []));
  const usualMs = median(affected.map(({ quality }) => quality.usualMs));
  // A service can exceed a fixed limit although it is as fast as usual.
  const comparison = usualMs > 0 && 2 * usualMs <= typicalMs ? ` instead of ${formatMs(usualMs)}` : '';
  return {
    text: formatMs(typicalMs) + comparison,
    evidence: { value: typicalMs / 1_000, usualSeconds: usualMs / 1_000 },
  };
}
