/** The moments on the time axis of a report: the changes, the leads, the messages, and what people did. */
import { describePerson, describeRequester, listOf, printable, withSigner } from '@starling/contract';
import type { Change, ReportEvent } from '@starling/monitor/api';
import { type IncidentEntries, leadsOf, type ReportEntry } from './entries.ts';
import type { KeptEvidence, Note } from './kept.ts';

/** A note with its id, and with the name of the node that has signed it. */
export type ShownNote = Note & { readonly noteId?: string; readonly signedBy?: string };

type TimedText = Pick<ReportEvent, 'time' | 'text'>;

export const withdrawalText = '(has withdrawn a note)';

/** The time of a change moves a little whenever the offset of its machine's clock is measured anew. */
const sameChangeMs = 5_000;
/** The journal dates these changes by the last scan that still saw their subject, which is before they happened. */
const disappearances: ReadonlySet<string> = new Set(['stopped', 'port-closed', 'unmounted', 'address-removed']);
/** The next scan notices a disappearance within this time. */
const scanGapMs = 90_000;

export function eventsOf(
  incident: IncidentEntries,
  kept: KeptEvidence | undefined,
  notes: readonly ShownNote[],
  isOneHost = false,
): ReportEvent[] {
  const members = [incident.cause, ...incident.victims];
  const changes = [
    ...members
      .flatMap(({ finding: { changes = [], otherChanges = [] } }) => [...changes, ...otherChanges])
      .map((change) => eventOfChange(change, isOneHost, noticedTimeOf(change, members))),
    ...(kept?.changes ?? []),
  ];
  const acknowledgements = new Map(
    members
      .flatMap(({ acknowledgements = [], finding }) => [finding.acknowledged ?? [], ...acknowledgements].flat())
      .map((acknowledgement) => [acknowledgement.time, acknowledgement]),
  );
  const delivery = describeDelivery(incident) ?? 'sent';
  const events: ReportEvent[] = [
    ...changes
      .filter((change, i) => changes.findIndex((other) => isSameChange(other, change)) === i)
      .map((change) => ({ ...change, type: 'change' as const })),
    // A change has no subject in the graph, and is on the axis already.
    ...leadsOf(incident.cause).flatMap(({ about, time, title }) =>
      about === undefined || time === undefined ? [] : { time, type: 'lead' as const, text: printable(title) },
    ),
    ...(kept?.messages ?? []).map(({ atMs, type }, i) => ({
      time: new Date(atMs).toISOString(),
      type: 'message' as const,
      text: type === 'end' ? 'end announced' : i > 0 ? 'update sent' : `alert ${delivery}`,
    })),
    ...[...acknowledgements.values()].map(({ time, by, person, comment, signedBy }) => ({
      time,
      type: 'acknowledgement' as const,
      text: `acknowledged by ${withSigner(person ? describePerson(person) : describeRequester(by), signedBy)}${comment && `: ${comment}`}`,
    })),
    ...[...acknowledgements.values()].flatMap(({ withdrawn }) =>
      withdrawn === undefined
        ? []
        : {
            time: withdrawn.time,
            type: 'acknowledgement' as const,
            text: `acknowledgement withdrawn on ${withdrawn.signedBy}`,
          },
    ),
    ...notes.map(eventOfNote),
  ];
  return events.sort((a, b) => a.time.localeCompare(b.time));
}

/** Returns words such as `sent by web-1 to ntfy ntfy.sh`, or null if no delivery is known. */
export function describeDelivery({ cause, victims }: IncidentEntries): string | null {
  const deliveries = [cause, ...victims].flatMap(({ finding }) => finding.notified ?? []);
  const receivers = listOf([...new Set(deliveries.flatMap((delivery) => delivery.receivers))]);
  return deliveries[0] === undefined
    ? null
    : printable(`sent by ${deliveries[0].by}${receivers && ` to ${receivers}`}`);
}

export function eventOfNote(note: ShownNote): ReportEvent {
  const { atMs, text, by, person, noteId, signedBy, withdraws } = note;
  return {
    time: new Date(atMs).toISOString(),
    type: 'note',
    // A withdrawal cannot be withdrawn, so its signer must not be able to choose its words.
    text: `${withSigner(person ? describePerson(person) : describeRequester(by), signedBy)}: ${withdraws === undefined ? text : withdrawalText}`,
    ...(withdraws === undefined && noteId !== undefined && { noteId }),
  };
}

/** @param noticedTime when a finding has shown that the subject of the change was gone */
export function eventOfChange(change: Change, isOneHost = false, noticedTime?: string): TimedText {
  const { time, type, detail, text, name, node } = change;
  const version = type === 'upgraded' && detail !== '' ? ` (${detail})` : '';
  const caveat = disappearances.has(type) && node !== '' && noticedTime === undefined ? ', soon after this time' : '';
  return {
    time: noticedTime ?? time,
    text: `${text}${version}${name === '' || isOneHost ? '' : ` on ${name}`}${caveat}`,
  };
}

/** For a disappearance just before the incident, returns the start of the first fault of a service on that machine. */
function noticedTimeOf({ type, time, node }: Change, members: readonly ReportEntry[]): string | undefined {
  if (!disappearances.has(type) || members.some(({ start }) => start < time)) return undefined;
  return members
    .filter(({ finding }) => finding.node === node && /^(?:port|unit|mount)\//.test(finding.about ?? ''))
    .map(({ start }) => start)
    .filter((start) => Date.parse(start) - Date.parse(time) <= scanGapMs)
    .sort()[0];
}

export function isSameChange(a: TimedText, b: TimedText): boolean {
  return a.text === b.text && Math.abs(Date.parse(a.time) - Date.parse(b.time)) <= sameChangeMs;
}
