/** Writes a report as Markdown, for a ticket or a coding assistant. Names, notes and quotations stay plain text in it. */
import { type AsOf, formatCount, formatMetric, formatSpan, printable } from '@starling/contract';
import {
  type IncidentReport,
  type IncidentRow,
  repeatsFault,
  type ReportChart,
  type ReportRow,
  type ReportSpan,
} from '@starling/monitor/api';
import { generalMetrics } from './charts.ts';

/** How an incident has ended, as the first words of its report. */
export const outcomeLabels: Readonly<Record<IncidentReport['outcome'], string>> = {
  open: 'Open',
  resolved: 'Resolved',
  replaced: 'Replaced by another finding',
  removed: 'Machine removed',
  withdrawn: 'No longer watched',
  unknown: 'End not seen',
};

/** The reason that a report gives for a fault that no rule has ruled out. */
export const unconnected =
  'Starling knows no dependency that links this fault to the incident. It may still be related.';

/** A response time, or a machine's use of CPU or memory, is worth a line if it has risen by this factor. */
const notableRise = 1.5;
/** A machine's use of CPU or memory is worth a line from this share on, even without a rise. */
const notableUtilization = 0.8;

const eventLabels = {
  change: 'Change',
  message: 'Message',
  acknowledgement: 'On call',
  note: 'Note',
  lead: 'Lead',
} as const;

export function markdownOf(report: IncidentReport, asOf: Pick<AsOf, 'name' | 'time'>): string {
  const { title, start, end, outcome, overview, leads = [] } = report;
  const hasCause = leads.length === 0;
  const clock = (time: string): string =>
    time.slice(0, 10) === start.slice(0, 10) ? time.slice(11, 19) : dateTimeOf(time);
  const until = end === null ? `, still open at ${clock(asOf.time)}` : outcome === 'unknown' ? '' : ` to ${clock(end)}`;
  const chain = report.rows.filter(({ role }) => role !== 'affected');
  const affected = report.rows.filter(({ role }) => role === 'affected').map((row) => `- ${describeRow(row, clock)}`);
  // The list of the chain has the whole text of the cause, which the page may cut off.
  const listed = chain.slice(-1).flatMap(faultsOf);
  const evidence = report.evidence.filter(
    ({ text, lines }) => lines.length > 0 || !listed.some((span) => repeatsFault(text, span.text)),
  );
  const blocks = [
    `# ${escape(title)}`,
    `**${outcomeLabels[outcome]}**, ${report.severity}. From ${dateTimeOf(start)}${until}. All times are UTC.`,
    [
      ...overview.map(describeOverviewRow),
      ...report.figures.map(({ label, value }) => `- ${label}: ${escape(value)}`),
    ].join('\n'),
    ...section(
      'What failed',
      chain.map(
        (row, i) =>
          `${i + 1}. ${hasCause && chain.length > 1 && row.role === 'cause' ? 'Cause: ' : ''}${describeRow(row, clock)}`,
      ),
      chain.length > 1 ? 'Each service needs the next one, directly or through services that are not listed.' : '',
    ),
    ...section('Also affected', [
      ...affected,
      ...(report.omittedRows > 0 ? [`- and ${formatCount(report.omittedRows)} more`] : []),
    ]),
    ...section(
      'Timeline',
      timelineOf(report).map(({ time, text }) => `- ${clock(time)} ${text}`),
    ),
    ...section(
      'Evidence',
      evidence.flatMap(({ text, lines }) => [
        `- ${escape(text)}`,
        ...lines.map((line) => `  - In its log: ${code(line)}`),
      ]),
    ),
    ...section(
      'Measurements',
      report.charts
        .filter(({ metric }) => metric !== 'duration')
        .flatMap((chart) => describeChart(chart, report) ?? [])
        .map((text) => `- ${text}`),
    ),
    ...section(
      'Not examined',
      report.notExamined.map((text) => `- ${escape(text)}`),
    ),
    ...section(
      'Other faults, and why they were not blamed',
      report.otherFaults
        .filter(({ reason }) => reason !== unconnected)
        .map(({ text, reason }) => `- ${escape(text)}. ${escape(reason)}`),
    ),
    ...section(
      'Open at the same time',
      report.otherFaults.filter(({ reason }) => reason === unconnected).map(({ text }) => `- ${escape(text)}`),
      'Starling knows no dependency that links these faults to the incident. They may still be related.',
    ),
    ...section(
      'What to do',
      report.advice.map((text) => `- ${escapeAroundCode(text)}`),
    ),
    `Incident ${code(report.id)}, finding ${code(report.cause.cause)}, as seen by Starling on ${escape(asOf.name)}.`,
  ];
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

function describeOverviewRow({ text, command, note }: IncidentRow): string {
  return `- ${escape(text)}${command === undefined ? '' : `: ${code(command)}`}${note === undefined ? '' : `\n  - ${escape(note)}`}`;
}

function section(title: string, lines: readonly string[], introduction = ''): string[] {
  return lines.length === 0 ? [] : [`## ${title}`, introduction, lines.join('\n')];
}

function dateTimeOf(time: string): string {
  return printable(time.slice(0, 19).replace('T', ' '));
}

function faultsOf({ spans }: ReportRow): ReportSpan[] {
  return spans.filter(({ state }) => state !== 'working');
}

function describeRow(row: ReportRow, clock: (time: string) => string): string {
  const periodOf = ({ start, end, isEndSeen }: ReportSpan): string => {
    if (end === null) return `since ${clock(start)}`;
    if (!isEndSeen) return `from ${clock(start)}; no recovery was seen`;
    return `${clock(start)} to ${clock(end)}, ${formatSpan((Date.parse(end) - Date.parse(start)) / 1_000)}`;
  };
  const faults = faultsOf(row).map((span) => `${escape(span.text)} (${periodOf(span)})`);
  return `**${escape(row.name)}**${row.place && ` (${escape(row.place)})`}: ${faults.join('; then ') || escape(row.remark)}`;
}

/** Returns the events, together with the start and the recovery of each service in the chain. */
function timelineOf({ rows, events }: IncidentReport): { readonly time: string; readonly text: string }[] {
  const turns = rows
    .filter(({ role }) => role !== 'affected')
    .flatMap((row) => {
      const faults = faultsOf(row);
      const name = `${escape(row.name)}${row.place && ` (${escape(row.place)})`}`;
      const last = faults.at(-1);
      return [
        ...faults.map(({ start, text }, i) => ({
          time: start,
          text: i === 0 ? `Fault begins: ${name}` : `Next fault of ${name}: ${escape(text)}`,
        })),
        ...(last?.end && last.isEndSeen ? [{ time: last.end, text: `Recovered: ${name}` }] : []),
      ];
    });
  const listed = events.map(({ time, type, text }) => ({ time, text: `${eventLabels[type]}: ${escape(text)}` }));
  return [...listed, ...turns].sort((a, b) => a.time.localeCompare(b.time));
}

/** Returns the values of a chart before, during and after the incident, or null if the values tell nothing. */
function describeChart(
  { metric, title, subject, name, unit, start, stepSeconds, values }: ReportChart,
  report: IncidentReport,
): string | null {
  const stepOf = (time: string): number => (Date.parse(time) - Date.parse(start)) / (1_000 * stepSeconds);
  const first = Math.max(0, Math.floor(stepOf(report.start)));
  const last = report.end === null ? values.length : Math.ceil(stepOf(report.end));
  const during = values.slice(first, last).filter((value) => value !== null);
  if (during.length === 0) return null;
  // The steps next to the incident may still show it, so the median stands for the time before and after.
  const before = medianOf(values.slice(0, first));
  const after = medianOf(values.slice(last));
  const extreme = notableValueOf(metric, before, during);
  if (extreme === null) return null;
  const format = (value: number): string => {
    const quantity = formatMetric(value, unit, name);
    return `${quantity.number} ${quantity.unit}`.trim();
  };
  const isSteady = before !== undefined && format(before) === format(extreme);
  const direction = isSteady ? '' : extreme < (before ?? extreme) ? 'down to ' : 'up to ';
  const texts = [
    ...(before === undefined ? [] : [`${format(before)} before`]),
    `${direction}${format(extreme)} during`,
    ...(after === undefined ? [] : [`${format(after)} after`]),
  ];
  return escape(`${title}, ${subject}: ${texts.join(', ')}`);
}

function medianOf(values: ReportChart['values']): number | undefined {
  const known = values.filter((value) => value !== null);
  return known.sort((a, b) => a - b)[known.length >> 1];
}

/** Returns the value that shows the incident best, or null if the metric was unremarkable during the incident. */
function notableValueOf(metric: string, before: number | undefined, during: readonly number[]): number | null {
  const highest = Math.max(...during);
  const lowest = Math.min(...during);
  const hasRisen = before !== undefined && highest > notableRise * before;
  if (metric === 'failing' || metric === 'requests') return highest > 0 ? highest : null;
  if (metric === 'duration') return hasRisen || before === undefined ? highest : null;
  if (generalMetrics.includes(metric)) return hasRisen || highest >= notableUtilization ? highest : null;
  // Any other chart shows the metric of the cause, whose fault may be a fall.
  return before !== undefined && before - lowest > highest - before ? lowest : highest;
}

/**
 * Escapes what Markdown would read as formatting, a link, HTML or a table. Trackers turn `@name` and `#12` into mentions
 * even after a backslash, so these words become code.
 */
function escape(text: string): string {
  return printable(text)
    .split(/((?<!\w)(?:@[\w-]+|#\d+\b)|\b(?:https?:\/\/|www\.)[^\s`]*[^\s`.,;:)"])/)
    .map((part, i) =>
      i % 2 === 1 ? code(part) : part.replaceAll(/[\\`*[\]<>|~$#]|&(?=#?\w+;)|(?<![a-z\d])_|_(?![a-z\d])/gi, '\\$&'),
    )
    .join('')
    .replace(/(?<=^\s*)[-+](?=[\s-]|$)|(?<=^\s*\d+)[.)](?=\s|$)/, '\\$&');
}

function code(text: string): string {
  const fence = '`'.repeat(Math.max(0, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const padding = fence.length > 1 ? ' ' : '';
  return `${fence}${padding}${printable(text)}${padding}${fence}`;
}

/** Escapes one of Starling's own texts, in which backticks mark code. */
function escapeAroundCode(text: string): string {
  return text
    .split('`')
    .map((part, i) => (i % 2 === 1 ? code(part) : escape(part)))
    .join('');
}
