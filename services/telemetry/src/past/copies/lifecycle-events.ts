/**
 * Derives the timeline events for a node's stops and starts from its published history, so that every node shows the
 * same events.
 */
import { type Labelled, printable, type TimelineEvent } from '@starling/contract';
import type { Incident } from '../format/recap.ts';
import { describeRestart, type Restart } from '../../records/restarts.ts';
import type { FormerNode } from './former-nodes.ts';

/**
 * Tolerance when matching an observed outage with the node's own record of it. That record is exact only to about a
 * minute.
 */
const toleranceMs = 120_000;
/** Tolerance when matching a node's start in its history with the same start in its list of restarts. */
const startToleranceMs = 10_000;

/**
 * Returns the timeline events for a node's stops and starts. `outages` are the periods in which the node did not run.
 */
export function lifecycleEvents(
  node: Labelled & { readonly id: string; readonly name: string },
  outages: readonly Incident[],
  restarts: readonly Restart[],
): TimelineEvent[] {
  const { id, name } = node;
  const events: TimelineEvent[] = [];
  const add = (type: TimelineEvent['type'], atMs: number, sentence: string): void =>
    void events.push({ type, node: id, name, time: new Date(atMs).toISOString(), text: printable(sentence) });
  let version = '';
  for (const { type, sinceMs, untilMs, text } of outages) {
    const isFirstStart = sinceMs === untilMs;
    if (type === 'lost') add('failed', sinceMs, `${name} is missing: no records for too long.`);
    else if (!isFirstStart) add('left', sinceMs, `${name} shut down.`);
    if (untilMs === null) continue;
    const change = version === '' || version === text ? '' : `, with version ${text} instead of ${version}`;
    version = text;
    const restart = restartAt(untilMs, restarts);
    const reason = restart === undefined ? '' : `: ${describeRestart(restart, node)}`;
    if (type === 'lost') add('recovered', untilMs, `${name} is running again${change}${reason}.`);
    else add('joined', untilMs, `${name} ${isFirstStart ? 'joined' : 'started again'}${change}${reason}.`);
  }
  return events;
}

export function describeForgetting(name: string, isRevoked: boolean): string {
  return isRevoked ? `${name} was revoked.` : `${name} was removed from the list of nodes.`;
}

export function forgettingEvent({ id, name, forgottenAtMs, isRevoked = false }: FormerNode): TimelineEvent {
  const time = new Date(forgottenAtMs).toISOString();
  return { type: 'forgotten', node: id, name, time, text: describeForgetting(name, isRevoked) };
}

/** Returns true if a node was last heard at a time (`atMs`) that falls in one of its own recorded downtimes. */
export function isDuringOutage(outages: readonly Incident[], atMs: number): boolean {
  return outages.some(
    ({ sinceMs, untilMs }) =>
      sinceMs !== untilMs &&
      atMs >= sinceMs - startToleranceMs &&
      atMs <= (untilMs ?? Number.POSITIVE_INFINITY) + 1_000,
  );
}

/** Returns true if this time is within or close to one of a node's recorded downtimes. */
export function isNearOutage(outages: readonly Incident[], atMs: number): boolean {
  return outages.some(
    ({ sinceMs, untilMs }) =>
      atMs > sinceMs - toleranceMs && atMs < (untilMs ?? Number.POSITIVE_INFINITY) + toleranceMs,
  );
}

function restartAt(startMs: number, restarts: readonly Restart[]): Restart | undefined {
  const distanceOf = ({ atMs }: Restart): number => Math.abs(atMs - startMs);
  return restarts.filter((one) => distanceOf(one) < startToleranceMs).sort((a, b) => distanceOf(a) - distanceOf(b))[0];
}
