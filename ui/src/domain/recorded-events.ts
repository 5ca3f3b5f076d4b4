/**
 * A node dates what it sees by the moment when it sees it, so one that starts late sees every node join and every old problem
 * begin. The recorded events come from the incident log and the signed histories. They have the true times, and
 * replace the events of the stream.
 */
import type { TimelineEvent } from '@starling/contract';
import type { DatedEvent } from './timeline.js';

export interface RecordedEvents {
  /** Oldest first. */
  readonly events: readonly DatedEvent[];
  /** When they were requested, page clock. */
  readonly untilMs: number;
}

/** The recorded events include those of these types that the node saw, unless they have a better time for them. */
const outageTypes: ReadonlySet<TimelineEvent['type']> = new Set(['failed', 'recovered', 'cut-off']);
/** The findings that the stream reports without their ids. */
const findingIds: Partial<Record<TimelineEvent['type'], string[]>> = { clock: ['clock'], equivocation: ['key-shared'] };
/** Between the time that a node records and the time at which another one sees it. */
const toleranceMs = 60_000;

/** Oldest first. @param isListed whether a node is still in the view: the records of others are gone */
export function withRecorded(
  seen: readonly DatedEvent[],
  recorded: RecordedEvents | null,
  isListed: (node: string) => boolean,
): readonly DatedEvent[] {
  if (recorded === null) return seen;
  // The stream says more exactly when a node was silent.
  const events = recorded.events.filter(({ event }) => event.type !== 'suspect');
  /** By node and condition. */
  const periods = new Map<string, { fromMs: number; toMs: number }[]>();
  for (const { event, atMs } of events)
    for (const id of event.conditions ?? []) {
      const known = periods.get(`${event.node} ${id}`) ?? [];
      periods.set(`${event.node} ${id}`, known);
      const last = known.at(-1);
      if (event.type !== 'recovered') known.push({ fromMs: atMs, toMs: Number.POSITIVE_INFINITY });
      else if (last !== undefined) last.toMs = atMs;
    }
  const isReplaced = ({ event, atMs }: DatedEvent): boolean => {
    const { type, node, conditions = findingIds[type] } = event;
    if (atMs > recorded.untilMs) return false;
    // The incident log outlasts a forgotten node, but the record of its stops and starts does not.
    if (conditions === undefined)
      return outageTypes.has(type) || ((type === 'joined' || type === 'left') && isListed(node ?? ''));
    return conditions.every((id) =>
      periods
        .get(`${node} ${id}`)
        ?.some(({ fromMs, toMs }) => atMs > fromMs - toleranceMs && atMs < toMs + toleranceMs),
    );
  };
  return [...events, ...seen.filter((one) => !isReplaced(one))].sort((a, b) => a.atMs - b.atMs);
}
