/** `starling incidents`: what went wrong in the last month, and one incident with advice. */
import { csvCell, formatSpan, printable } from '@starling/contract';
import {
  describeAcknowledgementInFull,
  describeBelowTitle,
  describeExamined,
  describeFinding,
  type ExaminedService,
  type IncidentInfo,
  type IncidentReport,
  type IncidentResponse,
  type IncidentRow,
  type IncidentsResponse,
  isIncidentOwned,
  isPartOfCause,
  joinIncident,
  joinIncidents,
  linesOfRow,
  type OwnerFilter,
  parseIncidentId,
  wholeIncidentsOf,
} from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags, requestIdFlag } from '../../gateway-client.ts';
import { formatTable } from '../../table.ts';
import { findTeam, teamFlags } from '../team-filter.ts';
import { coloured } from '../colours.ts';
import { jsonFlag, printResult, timeOf } from '../../terminal.ts';
import { readSince } from '../../time-flags.ts';
import { commandExitCodes, UsageError } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

const outcomeNotes: Readonly<Record<string, string>> = {
  open: ', still open',
  replaced: ', then replaced',
  removed: ', then removed',
  withdrawn: ', then no longer watched',
  unknown: ', end not seen',
};

export const incidentsCommand = defineCommand({
  name: 'incidents',
  group: 'Every day',
  rank: 3,
  summary: 'list past and open incidents',
  details: 'With the id of an incident, it shows that incident, what its cause means, and what to do.',
  examples: [
    'incidents',
    'incidents host-2 --since 7d --cause filesystem-full',
    'incidents 3fa2c41d-1798272000 --markdown',
    'incidents 3fa2c41d-1798272000 --note "Rolled back to 4.1"',
  ],
  arguments: { node: { help: 'the name of a node, the beginning of its id, or the id of an incident' } },
  flags: {
    ...queryFlags,
    since: { value: 'duration', help: 'how far back to look, or a time such as 05:30 or yesterday; 31d by default' },
    cause: { value: 'name', help: 'only this cause, such as filesystem-full or missing' },
    ...teamFlags,
    ...jsonFlag,
    csv: { help: 'print CSV' },
    markdown: { help: 'print the report of one incident as Markdown' },
    note: { value: 'text', help: 'add a note of at most 1,000 bytes to the report of one incident' },
    'withdraw-note': { value: 'id', help: 'erase a note of one incident on all nodes; the incident lists the ids' },
    ...requestIdFlag,
  },
  // oxlint-disable-next-line complexity
  async run({ 'withdraw-note': withdrawnNote, 'request-id': requestId, ...values }): Promise<number> {
    const { node, since, cause, json, csv, markdown, note, namespace, selector, ...target } = values;
    if (json && csv) throw new UsageError('Choose either --json or --csv.');
    const isOne = node !== undefined && parseIncidentId(node) !== null;
    if (markdown && (json || csv)) throw new UsageError('--markdown goes with neither --json nor --csv.');
    if ((markdown || (note ?? withdrawnNote) !== undefined) && !isOne)
      throw new UsageError(
        `--${markdown ? 'markdown' : note === undefined ? 'withdraw-note' : 'note'} needs the id of an incident. "starling incidents" lists the ids.`,
      );
    const from = since ? readSince(since, Number.POSITIVE_INFINITY) : undefined;
    const api = await MonitorClient.open(target);
    if (isOne && withdrawnNote !== undefined) {
      const answer = await api.ask('withdrawIncidentNote', { note: withdrawnNote }, node);
      if (!markdown && note === undefined) {
        printResult(json, answer, 'The note is withdrawn.\n');
        return commandExitCodes.done;
      }
    }
    if (isOne && note !== undefined) {
      const answer = await api.add('addIncidentNote', { text: note }, requestId, node);
      if (!markdown) {
        printResult(json, answer, `Added to the report: ${printable(answer.note.text)}\n`);
        return commandExitCodes.done;
      }
    }
    if (isOne && markdown) {
      // The text comes from a node, which must not be able to send control sequences to the terminal.
      const { markdown: text } = await api.ask('getIncidentReport', {}, node);
      process.stdout.write(text.split('\n').map(printable).join('\n'));
      return commandExitCodes.done;
    }
    if (isOne) {
      const answer = await api.ask('getIncident', {}, node);
      const text =
        json || csv
          ? incidentsCsv([answer.incident])
          : formatIncident(answer, (await api.ask('getIncidentReport', {}, node)).report);
      printResult(json, answer, text);
      return commandExitCodes.done;
    }
    const team = await findTeam(api, { namespace, selector });
    const all = await api.ask('listIncidents', { from, cause: cause || undefined, node: node || undefined });
    const answer = team === null ? all : { ...all, incidents: entriesOwnedBy(all.incidents, team.isOwn) };
    const text = csv ? incidentsCsv(answer.incidents) : formatIncidentList(answer);
    printResult(json, answer, text);
    return commandExitCodes.done;
  },
});

/** Keeps the entries of the incidents whose cause or victim belongs to the team. */
export function entriesOwnedBy(entries: readonly IncidentInfo[], isOwn: OwnerFilter): IncidentInfo[] {
  const owned = wholeIncidentsOf(entries).filter((incident) => isIncidentOwned(incident, isOwn));
  const kept = new Set(owned.flatMap(({ cause, victims }) => [cause, ...victims]));
  return entries.filter((entry) => kept.has(entry));
}

/** Lists the oldest incident first, so that the newest is above the prompt. */
export function formatIncidentList({ asOf, incidents }: IncidentsResponse): string {
  if (incidents.length === 0) return 'No incidents in this period.\n';
  const rows = joinIncidents(incidents)
    .reverse()
    .flatMap((incident) => {
      const { id, start, finding, affected } = incident;
      const row = [id, timeOf(start, asOf.time), durationText(incident)].map(printable);
      const details = describeBelowTitle(finding.harm?.link === 'lead' ? finding.harm : finding);
      const severity = coloured(finding.severity, printable(finding.severity));
      return [
        [...row, severity, printable(incident.title)],
        ...(details === '' ? [] : [['', '', '', '', printable(details)]]),
        ...(affected === '' ? [] : [['', '', '', '', printable(affected)]]),
      ];
    });
  return formatTable([['ID', 'START', 'DURATION', 'SEVERITY', 'INCIDENT'], ...rows]);
}

export function formatIncident(answer: IncidentResponse, report: IncidentReport): string {
  const { events, overview } = report;
  const { asOf, whole } = answer;
  const { meaning, advice } = whole ?? answer;
  const victims = whole?.affected ?? [];
  const incident = joinIncident(whole?.cause ?? answer.incident, victims);
  const { start, end, finding } = incident;
  const rows = [
    ...overview.flatMap(cellsOfRow),
    ['Finding', `${finding.cause} (${finding.severity})`],
    ['Start', timeOf(start, asOf.time)],
    ...(end === null ? [] : [['End', timeOf(end, asOf.time)]]),
    ['Duration', durationText(incident)],
    ...victims
      .filter((victim) => !isPartOfCause(victim.finding, finding) && victim.finding.key !== finding.harm?.key)
      .map((victim) => ['Affected', `${describeFinding(victim.finding)} (${durationText(victim)})`]),
    ...[incident, ...victims]
      .flatMap(({ acknowledgements = [] }) => acknowledgements)
      .map((entry) => ['On call', `${timeOf(entry.time, asOf.time)} ${describeAcknowledgementInFull(entry)}`]),
    ...events
      .filter(({ type }) => type === 'note')
      .map(({ time, text, noteId }) => [
        'Note',
        `${timeOf(time, asOf.time)} ${text}${noteId ? ` (id ${noteId})` : ''}`,
      ]),
    ...(finding.examined ?? []).flatMap((examined) => evidenceRows(examined, finding.leads !== undefined)),
    ['Meaning', meaning],
    ['What to do', advice],
  ];
  return `${printable(incident.title)}\n\n${formatTable(rows.map((cells) => cells.map(printable)))}`;
}

const rowLabels = { visitors: 'At its worst', why: 'Why', changed: 'Changes', run: 'To run' } as const;

function cellsOfRow(row: IncidentRow): string[][] {
  return linesOfRow(row).map((line, index) => [index === 0 ? rowLabels[row.type] : '', line]);
}

const roleLabels = { path: 'On the path', cause: 'At fault', other: 'Also examined' } as const;

/** @param hasLeads true if no cause was witnessed, so that no service is known to be at fault */
function evidenceRows(examined: ExaminedService, hasLeads: boolean): string[][] {
  const { role, service, machine, lines } = examined;
  const result = describeExamined(examined);
  return [
    [roleLabels[hasLeads && role === 'cause' ? 'path' : role], `${service} on ${machine}: ${result}`],
    ...lines.map((line) => ['', `  "${line}"`]),
  ];
}

export function incidentsCsv(incidents: readonly IncidentInfo[]): string {
  const rows = incidents.map(({ id, start, end, durationSeconds, outcome, worstValue, finding }) => {
    const texts = [id, start, end ?? '', outcome, finding.severity, finding.cause, finding.name, finding.text];
    return `${[...texts.map(csvCell), durationSeconds, worstValue ?? ''].join(',')}\n`;
  });
  return ['id,start,end,outcome,severity,cause,subject,text,duration_seconds,worst_value\n', ...rows].join('');
}

function durationText({ durationSeconds, outcome }: IncidentInfo): string {
  return `${formatSpan(durationSeconds)}${outcomeNotes[outcome] ?? ''}`;
}
