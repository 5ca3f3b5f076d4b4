/** Builds the report of an incident. The web UI, the command line and the Markdown only present the result. */
import { formatCount, formatSpan, groupBy, isRatio, listOf, printable } from '@starling/contract';
import {
  describeBelowTitle,
  describeChangesBefore,
  describeFinding,
  describeLeads,
  type ExaminedService,
  explainQuiet,
  factsOf,
  type Finding,
  firstCommandOf,
  type IncidentReport,
  type IncidentReportResponse,
  joinIncident,
  namesOfAffected,
  raisesAlert,
  type ReportChart,
  type ReportEvent,
  type SelectedSeries,
} from '@starling/monitor/api';
import { isWitnessedCause } from '../../core/causes/leads.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { probeSeriesOf, ruleSeriesOf, usageSeriesOf } from '../common/selected-series.ts';
import { adviceOf } from './advice.ts';
import { sumOf } from '../../records/request-counts.ts';
import { causesOf, type IncidentEntries, leadsOf, periodOf, worstSecondsOf } from './entries.ts';
import { describeDelivery, eventsOf, type ShownNote } from './events.ts';
import { headlineOfIncident, mainHarmOf } from './headline.ts';
import type { KeptEvidence } from './kept.ts';
import { markdownOf, unconnected } from './markdown.ts';
import { overviewOf } from './overview.ts';
import { rowsOf } from './rows.ts';

export interface ReportFacts extends IncidentEntries {
  /** Absent for an incident that this node did not see, or saw with an earlier release. */
  readonly kept?: KeptEvidence | undefined;
  /** True if the network has one machine, which the changes then need not name. */
  readonly isOneHost?: boolean;
  readonly notes?: readonly ShownNote[];
  /** The other incidents that the node knows; absent if they were not read. */
  readonly others?: readonly IncidentEntries[];
}

const maxOtherFaults = 8;
const monthMs = 30 * 86_400_000;

export function answerOf(asOf: IncidentReportResponse['asOf'], facts: ReportFacts): IncidentReportResponse {
  const report = reportOf(facts);
  return { asOf, report, markdown: markdownOf(report, asOf) };
}

function reportOf(facts: ReportFacts): IncidentReport {
  const { cause, victims, kept, notes = [] } = facts;
  const { finding } = cause;
  const joined = joinIncident(cause, victims);
  const isOpen = joined.end === null;
  const examined = kept?.examined.length ? kept.examined : (finding.examined ?? []);
  const outermost = kept?.chain[0]?.subjects[0];
  const headline = headlineOfIncident(facts, outermost);
  const events = eventsOf(facts, kept, notes, facts.isOneHost);
  const harm = mainHarmOf(facts, outermost);
  const { rows, omittedRows } = rowsOf(facts, kept, examined);
  // The kept chain knows the unit behind a port, as the graph did.
  const units = kept?.chain.at(-1)?.subjects.filter((id) => id.startsWith('unit/')) ?? [];
  const edges = units.map((to) => ({ from: finding.about ?? '', to, origin: 'built-in', state: 'failing' }) as const);
  const leads = isWitnessedCause(finding) ? [] : leadsOf(cause);
  const title = printable(cause.title);
  const firstCommand = firstCommandOf({ ...finding, examined: [...examined] }, { edges }, () => finding.name);
  const shownNames = new Set([
    ...rows.map(({ name }) => name),
    ...victims.flatMap((victim) => namesOfAffected([victim.finding])),
  ]);
  return {
    id: joined.id,
    title,
    headline,
    overview: overviewOf({ title, finding, harmed: harm[0], leads, shownNames, firstCommand, isOpen }),
    precededBy: describeChangesBefore([{ ...finding, ...(leads.length > 0 && { leads }) }]),
    ...(leads.length > 0 && { leads: describeLeads({ leads }, leads.length).map(printable) }),
    severity: joined.finding.severity,
    outcome: isOpen ? 'open' : ([...harm, cause].find(({ outcome }) => outcome !== 'resolved')?.outcome ?? 'resolved'),
    start: joined.start,
    end: joined.end,
    figures: [
      durationFigureOf(facts, outermost),
      ...requestFigureOf(facts),
      ...reactionFiguresOf(facts, events),
      ...recurrenceFigureOf(facts),
    ],
    rows,
    omittedRows,
    events,
    evidence: evidenceOf(facts, examined),
    notExamined: gapsOf(facts, examined),
    otherFaults: otherFaultsOf(facts),
    advice: adviceOf(facts, examined),
    firstCommand,
    meaning: kindOf(finding.cause).meaning,
    charts: (kept?.charts ?? []).map((chart) => withThreshold(chart, finding)),
    series: seriesOf(facts, harm[0]?.finding),
    cause: { key: finding.key, cause: finding.cause },
  };
}

/** Returns the series of the rule that has fired, or else the response time of the harm and the usage of the cause. */
function seriesOf({ cause: { finding }, kept }: ReportFacts, harmed = finding): SelectedSeries[] {
  const ofRule = ruleSeriesOf(finding);
  if (ofRule !== undefined) return [ofRule];
  const { check } = factsOf(harmed);
  const responseTime = check === undefined ? [] : probeSeriesOf([check]).slice(0, 1);
  return [...responseTime, ...usageSeriesOf([finding.about ?? '', ...(kept?.chain.at(-1)?.subjects ?? [])])];
}

/** The chart of a counter shows a rate, which the threshold of an increase does not fit. */
function withThreshold(chart: ReportChart, finding: Finding): ReportChart {
  const { metric, threshold } = factsOf(finding);
  return chart.metric === metric && threshold !== undefined && !chart.unit.endsWith('/s')
    ? { ...chart, threshold }
    : chart;
}

type Figure = IncidentReport['figures'][number];

function durationFigureOf(facts: ReportFacts, outermost: string | undefined): Figure {
  const harm = mainHarmOf(facts, outermost);
  const entries = harm.length > 0 ? harm : [facts.cause];
  const outcomes = new Set(entries.map(({ outcome }) => outcome));
  const span = formatSpan(worstSecondsOf(entries));
  const label = `${harm.length > 0 ? 'Harm' : 'Fault'} ${outcomes.has('open') ? 'so far' : 'lasted'}`;
  if (outcomes.has('unknown')) return { label, value: 'unknown: end not seen' };
  return {
    label,
    value: outcomes.has('open') || outcomes.size === Number(outcomes.has('resolved')) ? span : `at least ${span}`,
  };
}

/** A victim that has returned has several entries, whose counts add up. */
function requestFigureOf({ cause, victims }: ReportFacts): Figure[] {
  const failing = [cause, ...victims].flatMap(({ finding }) =>
    finding.cause === 'requests-failing' ? factsOf(finding) : [],
  );
  const total = (name: 'requests' | 'badRequests'): string => formatCount(sumOf(failing, (facts) => facts[name] ?? 0));
  return failing.length === 0
    ? []
    : [{ label: 'Failed requests', value: `${total('badRequests')} of ${total('requests')}` }];
}

function reactionFiguresOf(facts: ReportFacts, events: readonly ReportEvent[]): Figure[] {
  const { cause, victims } = facts;
  const members = [cause, ...victims];
  const delayOf = (time: string): string => formatSpan((Date.parse(time) - periodOf(facts).startMs) / 1_000);
  const message = facts.kept?.messages.find(({ type }) => type === 'alert');
  const acknowledgement = events.find(({ type }) => type === 'acknowledgement');
  const withoutMessage = (): string => {
    if (members.some(({ finding }) => raisesAlert(finding))) return '';
    if (members.some(({ finding }) => finding.silence)) return 'none: silenced';
    const labels = explainQuiet(members.map(({ finding }) => finding)).map(({ label }) => label);
    return `none: ${labels.join(', ') || 'only shown'}`;
  };
  return [
    message === undefined
      ? { label: 'Message', value: describeDelivery(facts) ?? withoutMessage() }
      : { label: 'First message after', value: delayOf(new Date(message.atMs).toISOString()) },
    { label: 'Acknowledged after', value: acknowledgement === undefined ? '' : delayOf(acknowledgement.time) },
  ].filter(({ value }) => value !== '');
}

function recurrenceFigureOf({ cause, others }: ReportFacts): Figure[] {
  if (others === undefined) return [];
  const ageOf = (other: IncidentEntries): number => Date.parse(cause.start) - Date.parse(other.cause.start);
  const earlier = others.filter(
    (other) => other.cause.finding.key === cause.finding.key && ageOf(other) > 0 && ageOf(other) <= monthMs,
  );
  if (earlier.length === 0) return [];
  const value = earlier.length === 1 ? 'once' : `${formatCount(earlier.length)} times`;
  return [{ label: 'Same cause, 30 days before', value }];
}

/** Returns the evidence that the title and the four rows do not have. */
function evidenceOf(facts: ReportFacts, examined: readonly ExaminedService[]): IncidentReport['evidence'] {
  const { finding, end } = facts.cause;
  // Details and signs are worded in the present tense, so an incident that is over says when they were true.
  const dated = (text: string): string => (end === null ? text : `During the incident: ${text}`);
  const causes = causesOf(facts.cause);
  const detailed = causes.filter((version) => version !== finding && describeBelowTitle(version) !== '');
  const placeOf = ({ service, machine }: ExaminedService): string => (machine ? `${service} on ${machine}` : service);
  const { url, logSource, metric, threshold, thresholdText } = factsOf(finding);
  const isMeasured = metric !== undefined && threshold !== undefined && !kindOf(finding.cause).isFaultMetric;
  const withSigns = examined
    .filter(({ signs, lines }) => signs.length + lines.length > 0)
    .sort((a, b) => Number(b.role === 'cause') - Number(a.role === 'cause'));
  const read = examined.filter((one) => one.role !== 'cause' && one.gaps === undefined && !withSigns.includes(one));
  const told = [finding, ...leadsOf(facts.cause)].map(({ about }) => about);
  const signsOf = (one: ExaminedService): string => `${placeOf(one)} ${one.signs.join(', ')}`;
  // The only sign of the cause or of a lead already stands in the title or in a row.
  const isNew = (one: ExaminedService): boolean =>
    one.lines.length > 0 || one.signs.length > 1 || !told.includes(one.about);
  const plain = [
    ...(isMeasured && !thresholdText ? [describeLimit(finding.cause, String(metric), threshold)] : []),
    ...(url === undefined ? [] : [`The probes went to ${url}`]),
    ...(logSource === undefined ? [] : [`The quoted line is from ${logSource}`]),
    ...[...groupBy(read, ({ hasLog }) => hasLog)].map(
      ([hasLog, services]) =>
        `Read: the ${hasLog ? 'state, connections and log' : 'state and connections'} of ${[...new Set(services.map(placeOf))].join(', ')}`,
    ),
  ];
  const items = [
    ...detailed.map((version) => ({
      text: version === causes.at(-1) ? dated(describeFinding(version)) : `At first: ${describeFinding(version)}`,
      lines: [],
    })),
    ...withSigns.filter(isNew).map((one) => ({
      text: one.signs.length === 0 ? `${placeOf(one)} logged` : dated(signsOf(one)),
      lines: one.lines,
    })),
    ...plain.map((text) => ({ text, lines: [] })),
  ];
  return [...groupBy(items, ({ text }) => printable(text))].map(([text, alike]) => ({
    text,
    lines: [...new Set(alike.flatMap(({ lines }) => lines.map(printable)))],
  }));
}

function describeLimit(rule: string, metric: string, threshold: number): string {
  const [name = ''] = metric.split('{');
  const limit = isRatio(name, '1') ? `${Number((100 * threshold).toPrecision(3))} %` : threshold;
  return `The rule ${rule} watches ${name}, and its limit is ${limit}`;
}

function gapsOf({ cause, kept }: ReportFacts, examined: readonly ExaminedService[]): string[] {
  const namesOf = (services: readonly ExaminedService[]): string =>
    listOf([...new Set(services.map(({ service }) => service))]);
  const withGaps = examined.filter(({ gaps }) => gaps !== undefined);
  const withoutLog = examined.filter(({ gaps, hasLog, lines }) => gaps === undefined && !hasLog && lines.length === 0);
  const isUnexplained = examined.length === 0 && kindOf(cause.finding.cause).isSymptom === true;
  return [
    ...[...groupBy(withGaps, ({ gaps }) => gaps?.join('; '))].map(
      ([reasons, services]) => `${namesOf(services)} (${reasons})`,
    ),
    ...(withoutLog.length === 0 ? [] : [`The logs of ${namesOf(withoutLog)} were not read.`]),
    ...(examined.length > 0 && !isWitnessedCause(cause.finding)
      ? ['Requests and answers were not read, so a service without a sign may still be at fault.']
      : []),
    ...(kept?.scanGaps ?? []),
    ...(isUnexplained ? ['No service behind this symptom was examined.'] : []),
    ...(cause.source === 'recorded'
      ? [
          'The answering node did not see this incident, and has it from other nodes without its evidence. Ask another node.',
        ]
      : kept === undefined && cause.finding.isQuiet !== true
        ? ['The answering node has kept no charts and no times of messages for this incident.']
        : []),
  ].map(printable);
}

function isNearby(a: Finding, b: Finding): boolean {
  const namespaces = new Set(a.owners?.map(({ namespace }) => namespace));
  return (a.node !== '' && a.node === b.node) || (b.owners ?? []).some(({ namespace }) => namespaces.has(namespace));
}

/**
 * Returns the faults that a rule has ruled out, followed by the alerting incidents that were open at the same time. Among
 * these incidents, the faults on a machine or in a namespace of this incident come first.
 */
function otherFaultsOf(facts: ReportFacts): IncidentReport['otherFaults'] {
  const { cause, victims, others = [] } = facts;
  const { startMs, endMs } = periodOf(facts);
  const faults = new Map<string, IncidentReport['otherFaults'][number]>();
  for (const { key, sentence, reason } of cause.finding.notBlamed ?? []) {
    // The fault of one machine may be listed under the same fault of most machines.
    const lead = others.find((other) =>
      other.victims.some(({ finding }) => finding.key === key && finding.id === other.cause.finding.id),
    )?.cause.finding;
    if (!faults.has(lead?.key ?? key))
      faults.set(lead?.key ?? key, { text: lead === undefined ? sentence : describeFinding(lead), reason });
  }
  const rankOf = (other: IncidentEntries): number =>
    Number([cause, ...victims].some(({ finding }) => isNearby(finding, other.cause.finding)));
  const concurrent = others.filter((other) => periodOf(other).startMs <= endMs && periodOf(other).endMs >= startMs);
  for (const other of concurrent.sort((a, b) => rankOf(b) - rankOf(a))) {
    const { key, cause: kind } = other.cause.finding;
    const isAlerting = [other.cause, ...other.victims].some(({ finding }) => finding.isQuiet !== true);
    if (isAlerting && !kindOf(kind).isTransient && !faults.has(key))
      faults.set(key, { text: other.cause.title, reason: unconnected });
  }
  for (const { finding } of [cause, ...victims]) faults.delete(finding.key);
  // The evidence already names the faults that are possibly related.
  const related = new Set(cause.finding.possiblyRelated);
  for (const { cause: other } of concurrent)
    if (related.has(describeFinding(other.finding))) faults.delete(other.finding.key);
  return [...faults.values()]
    .filter(({ text }) => !related.has(text))
    .slice(0, maxOtherFaults)
    .map(({ text, reason }) => ({ text: printable(text), reason: printable(reason) }));
}
