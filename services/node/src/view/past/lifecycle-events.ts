/**
 * When a node stopped and started, as events. They come from the signed history of the node, so every node has them.
 */
import { printable, type TimelineEvent } from '@starling/contract';
import { describeRestart, type Incident, type Restart } from '@starling/features';

/** A node's own outage times are exact to about a minute, and other nodes notice the outage some time later. */
const toleranceMs = 120_000;
/** The times that two records give for the same start differ by at most this much. */
const startToleranceMs = 10_000;

/** @param outages the times in which the node did not run */
export function lifecycleEvents(
  { id, name }: { readonly id: string; readonly name: string },
  outages: readonly Incident[],
  restarts: readonly Restart[],
): TimelineEvent[] {
  const events: TimelineEvent[] = [];
  const add = (type: TimelineEvent['type'], atMs: number, sentence: string): void =>
    void events.push({ type, node: id, name, time: new Date(atMs).toISOString(), text: printable(sentence) });
  let version = '';
  for (const { type, sinceMs, untilMs, text } of outages) {
    const isFirstStart = sinceMs === untilMs;
    if (type === 'lost') add('failed', sinceMs, `${name} is missing: it stopped reporting.`);
    else if (!isFirstStart) add('left', sinceMs, `${name} shut down.`);
    if (untilMs === null) continue;
    const change = version === '' || version === text ? '' : `, with version ${text} instead of ${version}`;
    version = text;
    const restart = restartAt(untilMs, restarts);
    const reason = restart === undefined ? '' : `: ${describeRestart(restart)}`;
    if (type === 'lost') add('recovered', untilMs, `${name} is running again${change}${reason}.`);
    else add('joined', untilMs, `${name} ${isFirstStart ? 'joined' : 'started again'}${change}${reason}.`);
  }
  return events;
}

/**
 * Returns true if `atMs` lies in one of the outages. `atMs` is the time of the node's last record before an absence.
 */
export function isDuringOutage(outages: readonly Incident[], atMs: number): boolean {
  return outages.some(
    ({ sinceMs, untilMs }) =>
      sinceMs !== untilMs &&
      atMs >= sinceMs - startToleranceMs &&
      atMs <= (untilMs ?? Number.POSITIVE_INFINITY) + 1_000,
  );
}

/** Returns true if one of the outages explains what another node saw at this time. */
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
