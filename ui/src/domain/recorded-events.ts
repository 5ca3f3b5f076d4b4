/**
 * Chooses the events of the timeline. A node dates what it sees by the moment when it sees it, so a node that starts late
 * sees every other node join. The recorded events come from the signed histories and have the true times.
 */
import type { TimelineEvent } from '@starling/contract';
import type { DatedEvent } from './timeline.js';

export interface RecordedEvents {
  /** Oldest first. */
  readonly events: readonly DatedEvent[];
  /** When the events were requested, page clock. */
  readonly untilMs: number;
}

/** The events for the start or the end of a problem. */
const problemTypes: ReadonlySet<TimelineEvent['type']> = new Set([
  'suspect',
  'failed',
  'recovered',
  'cut-off',
  'equivocation',
  'clock',
  'condition',
]);

/** Returns true if the incident log says all that the event says. Only the event of a node's return gives the reason. */
export function repeatsIncident({ event: { type, conditions } }: DatedEvent): boolean {
  return problemTypes.has(type) && (type !== 'recovered' || conditions !== undefined);
}

/**
 * Returns the recorded events, and the events of the stream that they do not replace, oldest first.
 * @param isListed whether a node is still in the view. The history of a forgotten node is gone.
 */
export function withRecorded(
  seen: readonly DatedEvent[],
  recorded: RecordedEvents | null,
  isListed: (node: string) => boolean,
): readonly DatedEvent[] {
  if (recorded === null) return seen;
  const isReplaced = (dated: DatedEvent): boolean => {
    const { type, node } = dated.event;
    const isRecordedType = type === 'joined' || type === 'left' || problemTypes.has(type);
    return isRecordedType && dated.atMs <= recorded.untilMs && isListed(node ?? '');
  };
  return [...recorded.events, ...seen.filter((dated) => !isReplaced(dated))].sort((a, b) => a.atMs - b.atMs);
}
