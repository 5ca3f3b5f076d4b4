/** Answers "what happened last night?" with one list of incidents, changes, machines that came or went, and gaps in the data. */
import { dayMs, groupBy, listOf, printable, ProblemError, type TimelineEvent } from '@starling/contract';
import type { Now } from '@starling/gossip';
import {
  type Change,
  type MonitorRouteHandlers,
  muteNameOf,
  ownerOfName,
  type SummaryEntry,
  type WholeIncident,
  wholeIncidentsOf,
} from '@starling/monitor/api';
import { kindOf } from '../core/findings/finding-kinds.ts';
import { describeIncident } from '../core/incidents/incident.ts';
import { incidentLimits } from '../core/incidents/incident-log.ts';
import { networkEvents, networkIncidents } from '../network-incidents.ts';
import { headlineOfIncident } from '../past/reports/headline.ts';
import { type NetworkReader, readQueryTime } from '@starling/telemetry/view';
import { findGaps, type Gap } from './data-gaps.ts';
import type { IncidentsReader } from './incident-handlers.ts';

const maxEntriesOfType = 1_000;
/** The nodes keep their stops and starts for this long. */
const eventsKeptMs = 7 * dayMs;
const presenceTypes: ReadonlySet<TimelineEvent['type']> = new Set([
  'joined',
  'left',
  'failed',
  'recovered',
  'forgotten',
]);

export function summaryHandlers(
  view: NetworkReader,
  findings: IncidentsReader,
  clock: { now(): Now },
  listChanges: MonitorRouteHandlers['listChanges'] | undefined,
): Pick<MonitorRouteHandlers, 'getSummary'> {
  return {
    getSummary: async ({ query }) => {
      const nowMs = clock.now().wallMs;
      const limits = { nowMs, maxAgeMs: Number.POSITIVE_INFINITY };
      const fromMs = Math.max(0, readQueryTime('from', query.from ?? '24h', limits));
      const toMs = readQueryTime('to', query.to ?? '0s', limits);
      if (fromMs >= toMs) throw new ProblemError('malformed-request', 'The span must end after it begins.');
      const from = new Date(fromMs).toISOString();
      const to = new Date(toMs).toISOString();
      const asOf = view.asOf();
      const logged = findings.incidents();
      const known = (await networkIncidents(view, logged)).filter(
        ({ finding }) => kindOf(finding.cause).isTransient !== true,
      );
      // Group first and select afterwards, so that an incident keeps the victims that lie outside the span.
      const incidents = wholeIncidentsOf(known.map((incident) => describeIncident(incident, nowMs))).filter(
        (incident) => incident.start <= to && (isNote(incident) ? incident.start : (incident.end ?? to)) >= from,
      );
      const events = (await networkEvents(view, fromMs, { hasAll: true })).filter(isPresenceEvent);
      const ownEvents = (await networkEvents(view, 0, { node: asOf.node })).filter(isPresenceEvent);
      const gaps = await findGaps({ fromMs, toMs }, nowMs, ownEvents, (range) =>
        view.history(range, { node: asOf.node }),
      );
      const journal = await listChanges?.({ params: {}, query: { from } });
      const all: SummaryEntry[] = [
        ...gaps.map((gap) => entryOfGap(gap, asOf.name, toMs)),
        ...(journal?.changes ?? []).filter(({ time }) => time <= to).map(entryOfChange),
        ...events.filter(({ time }) => time <= to).map(entryOfEvent),
        ...incidents.map(entryOfIncident),
      ].sort((a, b) => a.start.localeCompare(b.start));
      const kept = new Set(
        [...groupBy(all, ({ type }) => type).values()].flatMap((list) => list.slice(-maxEntriesOfType)),
      );
      const closed = logged.filter(({ outcome }) => outcome !== 'open');
      // A full log drops its transient entries first, and then the entries of its noisiest nodes.
      const hasDroppedIncidents =
        closed.filter(({ finding }) => kindOf(finding.cause).isTransient !== true).length >= incidentLimits.maxClosed;
      const withoutJournal = journal?.withoutJournal ?? [asOf.name];
      const caveats = [
        hasDroppedIncidents && 'The log of incidents is full, so older incidents may be missing.',
        (kept.size < all.length || (journal?.omitted ?? 0) > 0) && 'Older entries did not fit. Choose a shorter span.',
        fromMs < nowMs - eventsKeptMs - 60_000 && 'Changes, starts and stops from more than a week ago may be missing.',
        withoutJournal.length > 0 && printable(`The changes of ${listOf(withoutJournal)} are unknown.`),
      ].filter((caveat) => caveat !== false);
      return { asOf, from, to, entries: all.filter((entry) => kept.has(entry)), caveats };
    },
  };
}

/** An event with `conditions` is the start or the end of an incident, which has its own entry. */
function isPresenceEvent({ type, conditions }: TimelineEvent): boolean {
  return presenceTypes.has(type) && conditions === undefined;
}

function entryOfGap({ fromMs, toMs, isOutage, isBeforeStart }: Gap, name: string, spanEndMs: number): SummaryEntry {
  const entry = { type: 'gap', start: new Date(fromMs).toISOString(), end: new Date(toMs).toISOString() } as const;
  if (isBeforeStart === true && toMs < spanEndMs)
    return { ...entry, isBeforeStart, text: printable(`Starling had not started on ${name} yet`) };
  const lack = isOutage ? `Starling was not running on ${name}` : `${name} has no data`;
  return { ...entry, text: printable(`${lack}, so incidents may be missing`) };
}

function entryOfEvent({ time, text }: TimelineEvent): SummaryEntry {
  return { type: 'machine', start: time, text: text.replace(/\.$/, '') };
}

function entryOfChange({ time, name, text, subject }: Change): SummaryEntry {
  const owner = ownerOfName(subject);
  return {
    type: 'change',
    start: time,
    text: printable(name === '' ? text : `${name}: ${text}`),
    ...(owner && { namespaces: [owner.namespace] }),
  };
}

function hasHarm({ cause, victims }: WholeIncident): boolean {
  return [cause, ...victims].some(({ finding }) => kindOf(finding.cause).isHarm === true);
}

/**
 * A failed check counts as an incident even if it is muted or only shown. So does a finding that sent a message and was muted
 * afterwards. A note is listed only where it begins.
 */
function isNote(incident: WholeIncident): boolean {
  return incident.isQuiet && !hasHarm(incident) && messageOf(incident) !== 'sent';
}

function entryOfIncident(incident: WholeIncident): SummaryEntry {
  const { id, title, severity, start, end, cause, victims } = incident;
  const members = [cause, ...victims].map(({ finding }) => finding);
  const namespaces = [...new Set(members.flatMap(({ owners = [] }) => owners.map(({ namespace }) => namespace)))];
  return {
    type: isNote(incident) ? 'note' : 'incident',
    start,
    end,
    text: headlineOfIncident(incident),
    incident: {
      id,
      title,
      cause: cause.finding.cause,
      severity,
      isHarm: hasHarm(incident),
      message: messageOf(incident),
    },
    ...(namespaces.length > 0 && { namespaces }),
  };
}

function messageOf({ cause, victims, isQuiet }: WholeIncident): NonNullable<SummaryEntry['incident']>['message'] {
  const members = [cause, ...victims].map(({ finding }) => finding);
  if (members.some(({ notified }) => notified !== undefined)) return 'sent';
  if (isQuiet && muteNameOf(cause.finding) !== null) return 'muted';
  if (members.every(({ silence }) => silence !== undefined)) return 'silenced';
  return cause.source === 'recorded' ? 'unknown' : 'none';
}
