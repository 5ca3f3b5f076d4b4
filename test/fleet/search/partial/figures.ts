/** Compares the uptime of the shop, and the durations and shares of its failing requests, with what its visitors got. */
import { groupBy } from '@starling/contract';
import { factsOf, type IncidentInfo } from '@starling/monitor/api';
import type { Fleet } from '../../rig/fleet.ts';
import { epochMs } from '../../rig/time.ts';

export interface Visit {
  /** On the fleet's clock. */
  readonly atMs: number;
  readonly hasFailed: boolean;
  /** False for a failure that the healthy shop has too. */
  readonly isHarmed: boolean;
}

/** A router is read every 30 s, and the visitors pause for up to 20 s. */
const edgeSeconds = 50;
/** A faint fault is dated only to within some of its failures. */
const edgeFailures = 5;

/** Returns the false figures of the first node that has run all the time. */
export async function falseFigures(fleet: Fleet, visits: readonly Visit[]): Promise<string[]> {
  const from = fleet.machines.find(({ node }) => node.api !== undefined && !node.hasRestarted)?.name;
  if (from === undefined) return [];
  const { incidents } = await fleet.api('listWholeIncidents', { from, isHealthCheck: true });
  const entries = incidents
    .flatMap(({ cause, victims }) => [cause, ...victims])
    .filter(({ finding }) => finding.cause === 'requests-failing');
  const texts = entries.flatMap((entry) => falseFiguresOfEntry(entry, visits));
  const { checks } = await fleet.api('listChecks', { from, isHealthCheck: true });
  const { availability, observedSeconds = 0 } = checks.find(({ requests }) => requests)?.history?.day ?? {};
  if (typeof availability !== 'number') return texts;
  // An uptime must have the harm of each finding, and may lack the harm that was too short or too faint for a finding.
  const lost = (1 - availability) * observedSeconds;
  const least = entries.reduce((sum, entry) => sum + lostSecondsOf(visitsDuring(entry, visits)), 0);
  const most = lostSecondsOf(visits, ({ hasFailed }) => hasFailed);
  if (lost < 0.7 * least || lost > 1.3 * most + edgeSeconds * worstShareOf(visits))
    texts.push(
      `the uptime on ${from} lacks ${Math.round(lost)} s, and the truth is ${Math.round(least)} to ${Math.round(most)} s`,
    );
  return texts;
}

function falseFiguresOfEntry(entry: IncidentInfo, visits: readonly Visit[]): string[] {
  const { finding, durationSeconds, outcome } = entry;
  const harmed = visitsDuring(entry, visits, edgeSeconds).filter(isHarmedByFailure);
  const firstMs = harmed[0]?.atMs;
  const lastMs = harmed.at(-1)?.atMs;
  if (firstMs === undefined || lastMs === undefined) return [];
  const seconds = (lastMs - firstMs) / 1_000;
  const marginSeconds = edgeSeconds + (edgeFailures * seconds) / harmed.length;
  const during = visits.filter(({ atMs }) => atMs >= firstMs && atMs <= lastMs);
  const share = during.filter(({ hasFailed }) => hasFailed).length / during.length;
  const { requests = 0, badRequests = 0 } = factsOf(finding);
  const texts: string[] = [];
  if (outcome === 'resolved' && Math.abs(durationSeconds - seconds) > marginSeconds)
    texts.push(`"${finding.text}" lasted ${durationSeconds} s, and the truth is ${seconds} s`);
  if (Math.abs(badRequests / requests - share) > (share * marginSeconds) / (seconds + marginSeconds))
    texts.push(`"${finding.text}", and the truth is ${Math.round(100 * share)} %`);
  return texts;
}

function isHarmedByFailure({ hasFailed, isHarmed }: Visit): boolean {
  return hasFailed && isHarmed;
}

function visitsDuring({ start, end }: IncidentInfo, visits: readonly Visit[], marginSeconds = 0): Visit[] {
  const fromMs = Date.parse(start) - epochMs - 1_000 * marginSeconds;
  const untilMs = end === null ? Infinity : Date.parse(end) - epochMs + 1_000 * marginSeconds;
  return visits.filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs);
}

/** Returns the length and the failing share of each minute with visits. */
function minutesOf(visits: readonly Visit[], isLost: (visit: Visit) => boolean): { seconds: number; share: number }[] {
  const firstMs = visits[0]?.atMs ?? 0;
  const seconds = ((visits.at(-1)?.atMs ?? 0) - firstMs) / 1_000;
  return [...groupBy(visits, ({ atMs }) => Math.floor((atMs - firstMs) / 60_000))].map(([minute, own]) => ({
    seconds: Math.min(60, seconds - 60 * minute),
    share: own.filter(isLost).length / own.length,
  }));
}

function lostSecondsOf(visits: readonly Visit[], isLost = isHarmedByFailure): number {
  return minutesOf(visits, isLost).reduce((sum, { seconds, share }) => sum + seconds * share, 0);
}

function worstShareOf(visits: readonly Visit[]): number {
  return Math.max(0, ...minutesOf(visits, isHarmedByFailure).map(({ share }) => share));
}
