/** The summary of a span of time in the words of the web UI and the terminal, with local times. */
import { formatCount, formatLocalPeriod, formatLocalTime, formatSpan } from '@starling/contract';
import { dayMs, printable } from '@starling/runtime/basics';
import type { SummaryEntry, SummaryResponse } from './routes/summary.ts';

const unambiguousAgeMs = 300 * dayMs;
const messageTexts = {
  sent: 'message sent',
  muted: 'muted for good',
  silenced: 'silenced',
  none: 'no message',
  unknown: 'message unknown',
} as const;

/**
 * Returns the first sentence. It calls a span quiet only if the node has data for all of it.
 * @param namesWorst false for a heading, which only counts the incidents
 */
export function summarySentenceOf({ asOf, entries, caveats }: SummaryResponse, namesWorst = true): string {
  const ofType = (wanted: SummaryEntry['type']): SummaryEntry[] => entries.filter(({ type }) => type === wanted);
  const incidents = ofType('incident');
  const blindness = describeBlindness(ofType('gap'), asOf);
  const [worst] = [...incidents].sort(
    (a, b) => rankOf(b) - rankOf(a) || secondsOf(b, asOf.time) - secondsOf(a, asOf.time),
  );
  if (worst !== undefined) {
    const open = incidents.filter(({ end }) => end === null).length;
    const remarks = [
      ...(open > 0 ? [`${open < incidents.length ? `${formatCount(open)} ` : ''}still open`] : []),
      ...(blindness ? [blindness] : []),
    ];
    const count = countOf(incidents.length, 'incident') + (remarks.length > 0 ? ` (${remarks.join('; ')})` : '');
    if (!namesWorst) return printable(count);
    return printable(`${count}${incidents.length > 1 ? '; the worst' : ''}: ${worst.text}.`);
  }
  if (blindness !== '') return printable(`${blindness}, and knows of no incident.`);
  const others = [
    ...(ofType('note').length > 0 ? [countOf(ofType('note').length, 'note')] : []),
    ...(ofType('change').length > 0 ? [countOf(ofType('change').length, 'change')] : []),
    ...(ofType('machine').length > 0 ? ['machines that came or went'] : []),
  ];
  if (others.length > 0) return `No incident is on record, only ${new Intl.ListFormat('en-GB').format(others)}.`;
  return caveats.length > 0 ? 'No incident is on record.' : 'All was quiet: no incident and no change.';
}

/** The time before the first start of a node is no loss. */
function describeBlindness(gaps: readonly SummaryEntry[], { name, time }: SummaryResponse['asOf']): string {
  const start = gaps.find(({ isBeforeStart }) => isBeforeStart === true)?.end;
  const lostSeconds = gaps.reduce((sum, gap) => sum + (gap.isBeforeStart === true ? 0 : secondsOf(gap, time)), 0);
  const clauses = [
    ...(start ? [`has watched since ${formatLocalTime(start)}`] : []),
    ...(lostSeconds > 0 ? [`has no data for ${formatSpan(lostSeconds)} of this time`] : []),
  ];
  return clauses.length === 0 ? '' : `${name} ${clauses.join(' but ')}`;
}

/** Returns the title that the messages had, with the duration of an incident that has ended. */
export function titleOfEntry(entry: SummaryEntry): string {
  const { text, incident, end } = entry;
  if (incident?.title === undefined) return text;
  return end && end > entry.start ? `${incident.title} (${formatSpan(secondsOf(entry, end))})` : incident.title;
}

/** Says whether people got a message about an incident. Returns an empty text for any other entry. */
export function describeMessageOf({ type, incident }: SummaryEntry): string {
  if (incident === undefined) return '';
  return type === 'note' && incident.message === 'none' ? 'only shown' : messageTexts[incident.message];
}

/** Returns the span with the name of the local time zone, and with the year of its start if that is long ago. */
export function describeSummarySpan({ asOf, from, to }: SummaryResponse): string {
  const year =
    Date.parse(asOf.time) - Date.parse(from) > unambiguousAgeMs ? `from ${new Date(from).getFullYear()}, ` : '';
  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone ?? 'local time';
  return `${formatLocalPeriod({ start: from, end: to })} (${year}${zone})`;
}

function secondsOf({ start, end }: SummaryEntry, now: string): number {
  return (Date.parse(end ?? now) - Date.parse(start)) / 1_000;
}

function rankOf({ incident }: SummaryEntry): number {
  return 2 * Number(incident?.isHarm) + Number(incident?.severity === 'critical');
}

export function countOf(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
}
