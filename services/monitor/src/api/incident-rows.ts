/**
 * The four rows of an incident, for messages, cards, reports and the terminal: what visitors get, why, what changed, and
 * what to run. A row may have several lines, and an empty row is left out. Below a title, no line repeats that title:
 *
 *     shop is down, because redis on db-1 is down
 *     Since 14:20 UTC: HTTP status 502                                    visitors
 *     Cause: port 6379 has stopped listening                              why
 *     Changed just before, on db-1: /srv/redis/current now points to v8   changed
 *     Way back, on db-1: ln -sfn v7 /srv/redis/current                    run
 */
import { printable } from '@starling/runtime/basics';
import { describeTimeBefore, rankedChangesOf } from './change-text.ts';
import type { FirstCommand } from './first-command.ts';
import { describeSurroundings } from './incident-groups.ts';
import { isOnlyLead, type Lead, maxLeadsInMessage } from './leads.ts';
import { describeBelowTitle, describeFinding, describeTitle, isOfUser, type WordedFinding } from './statement.ts';
import type { Finding } from './types.ts';

export interface IncidentRow {
  readonly type: 'visitors' | 'why' | 'changed' | 'run';
  /** The line. If there is a command, the text is its label, such as `Way back, on web-1`. */
  readonly text: string;
  /** People paste the command, so it is shown whole or not at all. */
  readonly command?: string;
  /** What people must know before they run the command. */
  readonly note?: string;
}

export interface RowOptions {
  /** The title above the rows. Without a title, the rows follow `describeIncidentSentence`, and the leads are numbered. */
  readonly title?: string | undefined;
  /** When the harm began, such as `14:20 UTC`. */
  readonly start?: string | undefined;
  /** The line that lists the victims. */
  readonly affected?: string | undefined;
  /** The names of these victims, which are more than at risk. */
  readonly affectedNames?: readonly string[] | undefined;
  readonly firstCommand?: FirstCommand | null;
  readonly maxLeads?: number;
}

/** Returns words such as `, on db-1`, or nothing if the machine needs no mention. */
type PlaceOf = (machine: string | undefined) => string;

/** @param findings the leading finding of an incident, followed by any findings of the same cause that are shown with it */
export function rowsOfIncident(findings: readonly [Finding, ...Finding[]], options: RowOptions = {}): IncidentRow[] {
  const { title, start, affected = '', firstCommand, maxLeads = maxLeadsInMessage } = options;
  const [finding] = findings;
  const { harm, lastKnown, evidence } = finding;
  const isAlone = findings.length === 1;
  const leads = isAlone ? (finding.leads ?? []).slice(0, maxLeads) : [];
  // The title of a user's rule, or of a site on one machine, has that machine, and the rows name only other machines.
  const isMachineNamed =
    harm === undefined ? evidence['check'] !== undefined || isOfUser(finding) : harm.node === finding.node;
  const named = title !== undefined && isAlone && isMachineNamed && finding.node !== '' ? finding.name : '';
  const placeOf: PlaceOf = (machine = '') => (machine === '' || machine === named ? '' : `, on ${machine}`);
  const victims = rowOf('visitors', affected);
  const opening =
    title === undefined
      ? [...leads.map((lead, i) => rowOf(typeOf(lead), `${i + 1}. ${lead.text}`)), victims]
      : [
          rowOf('visitors', describeBeyond(title, harm ?? finding, start)),
          victims,
          rowOf('why', describeCause(title, finding)),
          ...leads.map((lead) => rowOf(typeOf(lead), describeLeadBeyond(title, lead, finding))),
        ];
  const context = [
    lastKnown === undefined ? '' : `Last reported: ${lastKnown.join(', ')}`,
    harm === undefined && evidence['thresholdText'] !== undefined ? `Threshold: ${evidence['thresholdText']}` : '',
    ...(isAlone ? describeSurroundings(finding, options.affectedNames ?? affected) : []),
  ].map((text) => rowOf('why', text));
  const isChange = ({ type }: IncidentRow): boolean => title !== undefined && type === 'changed';
  return [
    ...opening.filter((row) => !isChange(row)),
    ...context,
    ...opening.filter(isChange),
    ...changeRowsOf(findings, placeOf),
    ...wayBackRowsOf(placeOf, leads[0]),
    ...(firstCommand ? [runRowOf(`Try first${placeOf(firstCommand.machine)}`, firstCommand.command)] : []),
  ].filter(({ text, command = '' }) => text !== '' && printable(command) === command);
}

/** Returns the line of a row, which ends with the command, and the line of its note. */
export function linesOfRow({ text, command, note }: IncidentRow): string[] {
  return [command === undefined ? text : `${text}: ${command}`, ...(note === undefined ? [] : [note])];
}

function rowOf(type: IncidentRow['type'], text: string): IncidentRow {
  return { type, text: printable(text) };
}

function runRowOf(label: string, command: string): IncidentRow {
  return { ...rowOf('run', label), command };
}

function typeOf({ type }: Lead): IncidentRow['type'] {
  return type.endsWith('change') ? 'changed' : 'why';
}

/** Returns what a finding adds to a title. A title that was sent earlier may not name the finding at all. */
function describeBeyond(title: string, finding: WordedFinding, start?: string): string {
  const text = title.includes(describeTitle(finding))
    ? describeBelowTitle(finding, start)
    : describeFinding(finding, 'present', start);
  return title.includes(text) ? '' : text;
}

function describeCause(title: string, finding: Finding): string {
  const facts = finding.harm === undefined || isOnlyLead(finding) ? '' : describeBeyond(title, finding);
  return facts && `${finding.harm?.link === 'cause' ? 'Cause' : 'Probable cause'}: ${facts}`;
}

function describeLeadBeyond(title: string, lead: Lead, { about, statement }: Finding): string {
  if (!title.includes(lead.title)) return lead.text;
  // The length of a wait is worth no row of its own, and the report has that figure.
  const hasDetail = about !== undefined && lead.about === about && Boolean(statement?.detail ?? statement?.remark);
  const addsNothing = lead.text === lead.title || (lead.type === 'wait' && !hasDetail);
  return addsNothing ? '' : (lead.belowTitle ?? lead.text);
}

/** Leads have their changes already. What several machines share comes last, because each machine's own change tells more. */
function changeRowsOf(findings: readonly [Finding, ...Finding[]], placeOf: PlaceOf): IncidentRow[] {
  const finding = findings.find(({ changes }) => changes !== undefined) ?? findings[0];
  const changes = rankedChangesOf(finding);
  const [first] = changes;
  const lines = changes.map(
    ({ time, name, text }) => `Changed ${describeTimeBefore(time, finding.since)}${placeOf(name)}: ${text}`,
  );
  return [
    ...[...lines, finding.shared ? `In common: ${finding.shared.text}` : ''].map((text) => rowOf('changed', text)),
    // Undoing a less telling change may not help, so only the first change has its way back.
    ...wayBackRowsOf(placeOf, first && { ...first, machine: first.name }),
  ];
}

interface WayBack {
  readonly text: string;
  readonly command?: string;
  readonly note?: string;
  readonly isHistory?: boolean;
}

function wayBackRowsOf(
  placeOf: PlaceOf,
  { wayBack, machine }: { wayBack?: WayBack; machine?: string } = {},
): IncidentRow[] {
  if (wayBack === undefined) return [];
  const { text, command, note, isHistory } = wayBack;
  const row = runRowOf(`${isHistory === true ? 'History' : 'Way back'}${placeOf(machine)}`, command ?? text);
  const worded = command === undefined ? rowOf('run', `${row.text}: ${text}`) : row;
  return [{ ...worded, ...(note !== undefined && { note: printable(note) }) }];
}
