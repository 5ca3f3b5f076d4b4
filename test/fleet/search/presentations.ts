/** Compares the title, the times and the changes that the messages, the pages and the commands of one node give each incident. */
import { formatSpan, timeOf } from '@starling/contract';
import { type Finding, type IncidentReport, rankedChangesOf, type WholeIncident } from '@starling/monitor/api';
import { attentionOf } from '../../../ui/src/monitor/domain/attention.ts';
import { viewOfSnapshot } from '../../../ui/src/domain/network-view.ts';
import { nodeOf, snapshotOf } from '../../../ui/src/domain/sample-network.fixture.ts';
import { runCommand } from '../rig/command-line.ts';
import type { Fleet } from '../rig/fleet.ts';

export interface Comparison {
  /** Such as `the title of the report`. */
  readonly what: string;
  readonly shown: string;
  readonly expected: string;
  readonly agrees: boolean;
}

/** A duration is measured on the monotonic clock, and rounded. */
const roundingSeconds = 2;

export async function comparePresentations(fleet: Fleet): Promise<Comparison[]> {
  const { incidents } = await fleet.api('listWholeIncidents');
  const comparisons: Comparison[] = [];
  for (const incident of incidents.filter(({ isQuiet }) => !isQuiet)) {
    const { report } = await fleet.api('getIncidentReport', { params: { id: incident.id } });
    comparisons.push(
      ...(await compareLists(fleet, incident, report)),
      ...(await compareMessages(fleet, incident, report)),
      ...(await compareOpenIncident(fleet, incident, report)),
    );
  }
  return comparisons;
}

async function compareLists(fleet: Fleet, incident: WholeIncident, report: IncidentReport): Promise<Comparison[]> {
  const { id, title, start, end } = incident;
  const { asOf, entries } = await fleet.api('getSummary');
  const entry = entries.find((other) => other.incident?.id === id && other.start === start);
  const { output } = await runCommand(fleet.answering(), ['incidents']);
  const lines = output.split('\n').filter((line) => line.startsWith(id));
  const seconds = (Date.parse(end ?? asOf.time) - Date.parse(start)) / 1_000;
  const durations = Array.from({ length: 2 * roundingSeconds + 1 }, (_, i) =>
    formatSpan(seconds - roundingSeconds + i),
  );
  return [
    equal('the title of the report', report.title, title),
    equal('the period of the report', [report.start, report.end].join(), [start, end].join()),
    equal('the title in the summary', entry?.incident?.title, title),
    equal('the end in the summary', String(entry?.end), String(end)),
    containing('the title in `incidents`', lines, title),
    containing('the start in `incidents`', lines, timeOf(start, asOf.time)),
    ...(end === null ? [] : [containing('the duration in `incidents`', lines, ...durations)]),
  ];
}

async function compareMessages(
  fleet: Fleet,
  { id, title, cause }: WholeIncident,
  report: IncidentReport,
): Promise<Comparison[]> {
  const messages = fleet.webhookBodies.flatMap(({ findings: [finding], ...body }) =>
    finding?.incident === id && finding.key === cause.finding.key && finding.role === 'cause'
      ? { ...body, finding }
      : [],
  );
  const alert = messages.findLast(({ status }) => status === 'begun');
  if (alert === undefined) return [];
  const { durationSeconds } = messages.at(-1)?.finding ?? {};
  const reported = [...(report.overview ?? []), ...report.events].map(({ text }) => text);
  const onPage = await changesOnPage(fleet, alert.finding);
  // A message shortens a long title, and counts its further incidents.
  const sentTitle = alert.title.replace(/^\w+: /, '').replace(/, and \d+ more$/, '');
  return [
    equal(
      'the title of the last alert',
      sentTitle,
      sentTitle.endsWith('…') ? `${title.slice(0, sentTitle.length - 1)}…` : title,
    ),
    near(
      'the start in the last alert',
      Date.parse(alert.finding.since ?? cause.start) / 1_000,
      Date.parse(cause.start) / 1_000,
    ),
    ...(durationSeconds === undefined ? [] : [near('the duration in the end', durationSeconds, cause.durationSeconds)]),
    ...changesOf(alert.finding).map((change) => containing('a sent change in the report', reported, change)),
    ...changesOf(alert.finding).map((change) => containing("a sent change on the service's page", onPage, change)),
  ];
}

async function compareOpenIncident(
  fleet: Fleet,
  incident: WholeIncident,
  report: IncidentReport,
): Promise<Comparison[]> {
  const { findings } = await fleet.api('listFindings');
  const card = attentionOf(viewOfSnapshot(snapshotOf([nodeOf(1)]), 0), findings).find(
    (item) => item.findings?.length === 1 && item.findings[0]?.key === incident.cause.finding.key,
  );
  const [finding] = card?.findings ?? [];
  if (finding === undefined || incident.cause.end !== null) return [];
  const { output } = await runCommand(fleet.answering(), ['status']);
  const onPage = await changesOnPage(fleet, finding);
  return [
    equal('the title of the card', card?.title, report.title),
    ...changesOf(finding).flatMap((change) => [
      containing('a change of the card in `status`', [output], change),
      containing("a change of the card on the service's page", onPage, change),
    ]),
  ];
}

/** Returns the changes on the page of the service with which the title of an incident begins. */
async function changesOnPage(fleet: Fleet, { about, node, harm }: Finding): Promise<string[]> {
  const { incidents } = await fleet.api('listWholeIncidents');
  const harmed = incidents.flatMap(({ victims }) => victims).find(({ finding }) => finding.key === harm?.key);
  const subject = harmed?.finding.about ?? about ?? `machine/${node}/`;
  const { changes } = await fleet.api('getServicePast', { query: { subject } });
  return changes.map(({ text }) => text);
}

/** Returns the changes that a message or a card names. */
function changesOf(finding: Finding): string[] {
  const leads = finding.leads?.slice(0, 3) ?? [];
  const ofLeads = finding.changes?.filter((change) => leads.some(({ text }) => text.includes(change.text))) ?? [];
  return [...rankedChangesOf(finding), ...ofLeads].map(({ text }) => text);
}

function equal(what: string, shown = '', expected = ''): Comparison {
  return { what, shown, expected, agrees: shown === expected };
}

/** The sender and the answering node learn of a start or an end up to one measurement apart. */
function near(what: string, shownSeconds: number, expectedSeconds: number): Comparison {
  const agrees = Math.abs(shownSeconds - expectedSeconds) <= 15;
  return { what, shown: String(shownSeconds), expected: String(expectedSeconds), agrees };
}

function containing(what: string, lines: readonly string[], ...alternatives: string[]): Comparison {
  const shown = lines.join('\n');
  return {
    what,
    shown,
    expected: alternatives.join(' or '),
    agrees: alternatives.some((text) => shown.includes(text)),
  };
}
