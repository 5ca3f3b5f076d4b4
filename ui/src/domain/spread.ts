/** Plays a measured trace, slowed down. */
import { type Labelled, nounOfMembers, type TraceResponse } from '@starling/contract';
import { formatCount } from './format.ts';

export type Trace = NonNullable<TraceResponse['trace']>;

/** Beyond this number, only a sample of the machines reports. */
export const maxReporters = 50;
const slowdowns = [300, 100, 30, 10, 3, 1] as const;
const maxPlayMs = 2_500;
/** The eye cannot follow the ways into more places at once. */
const maxEntries = 5;

/** Returns true if the graph gets the wide column. One member has no graph, and a larger network gets a map and a curve. */
export function leadsFirstScreen(memberCount: number): boolean {
  return memberCount > 1 && memberCount <= maxReporters;
}

export interface Hop {
  readonly from: string;
  readonly to: string;
  /** How far the record has come, from 0 to 1. */
  readonly share: number;
}

export function totalSeconds({ arrivals }: Trace): number {
  return Math.max(0, ...arrivals.map(({ delaySeconds }) => delaySeconds));
}

/** Returns how many times slower than reality a trace is played. */
export function slowdownOf(trace: Trace): number {
  return slowdowns.find((factor) => 1_000 * factor * totalSeconds(trace) <= maxPlayMs) ?? 1;
}

/** Returns the hops that have begun this long after the signature. A hop begins when its sender gets the record. */
export function hopsAt({ origin, arrivals }: Trace, seconds: number): Hop[] {
  const delays = new Map([[origin, 0], ...arrivals.map(({ node, delaySeconds }) => [node, delaySeconds] as const)]);
  return arrivals.flatMap(({ node, via, delaySeconds }) => {
    // The time at a sender without a report is unknown, so its hop appears at the arrival.
    const startSeconds = Math.min(delaySeconds, delays.get(via ?? '') ?? delaySeconds);
    if (via === null || seconds < startSeconds) return [];
    const share = seconds >= delaySeconds ? 1 : (seconds - startSeconds) / (delaySeconds - startSeconds);
    return { from: via, to: node, share };
  });
}

/**
 * Returns the machines whose deliveries the graph emphasizes. These are the machines on the way to the chosen machine.
 * Without a choice, they are on the way to the last machine, and on the first measured way into each place.
 */
export function mainRoute(trace: Trace, placeKeys: ReadonlyMap<string, string>, chosen: string | null): Set<string> {
  const senders = new Map(trace.arrivals.map(({ node, via }) => [node, via]));
  const entries = new Map<string | undefined, string>();
  for (const { node, via } of trace.arrivals) {
    const place = placeKeys.get(node);
    const isEntry = via !== null && placeKeys.get(via) !== place && place !== placeKeys.get(trace.origin);
    if (isEntry && !entries.has(place)) entries.set(place, node);
  }
  const last = trace.arrivals.slice(-1).map(({ node }) => node);
  const route = new Set(
    chosen === null ? [...last, ...(entries.size <= maxEntries ? entries.values() : [])] : [chosen],
  );
  // A set visits the entries that are added while it is iterated.
  for (const node of route) route.add(senders.get(node) ?? trace.origin);
  return route;
}

/** Delays are measured in whole milliseconds. */
export function delayText(seconds: number): string {
  if (seconds < 0.001) return '< 1 ms';
  return seconds < 1 ? `${Math.round(1_000 * seconds)} ms` : `${seconds.toFixed(2)} s`;
}

/** Returns how many machines stand for 100 %. Unless the trace is sampled, that includes the machines that are missing. */
export function countOthers({ arrivals, unreported, isSampled }: Trace, nodeCount: number): number {
  return isSampled ? arrivals.length + unreported.length : Math.max(arrivals.length, nodeCount - 1);
}

/** @param nodes the members that sign or report records */
export function describeTrace(trace: Trace, originName: string, nodes: readonly Labelled[]): string {
  const noun = nounOfMembers(nodes);
  const { arrivals, isSampled } = trace;
  const count = countOthers(trace, nodes.length);
  if (arrivals.length === 0) return `No ${noun} has reported the record of ${originName}.`;
  const reached = formatCount(arrivals.length);
  const others = isSampled
    ? `${reached} of ${formatCount(count)} sampled ${noun}s`
    : arrivals.length === count
      ? `all ${noun}s`
      : `${reached} of the ${formatCount(count)} others`;
  return `A record of ${originName} reaches ${others} in ${delayText(totalSeconds(trace))}.`;
}
