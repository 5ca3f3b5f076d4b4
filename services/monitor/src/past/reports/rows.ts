/** The rows on the time axis of a report: the chain from the harm to the cause, and the other affected services. */
import { groupBy, printable } from '@starling/contract';
import {
  describeExamined,
  describeInRow,
  type ExaminedService,
  factsOf,
  isOwnCheck,
  isPartOfCause,
  type ReportChart,
  type ReportRow,
  type ReportSpan,
} from '@starling/monitor/api';
import { isHarm, kindOf } from '../../core/findings/finding-kinds.ts';
import { serviceOfRule } from '../common/selected-series.ts';
import { labelOf } from './chain.ts';
import { type IncidentEntries, phasesOf, type ReportEntry } from './entries.ts';
import { mainHarmOf, sortByHarm } from './headline.ts';
import type { ChainLink, KeptEvidence } from './kept.ts';

const maxAffectedRows = 20;
/** The port and the unit of a service report one fault within this time. */
const sameFaultMs = 60_000;

export function rowsOf(
  incident: IncidentEntries,
  kept: KeptEvidence | undefined,
  examined: readonly ExaminedService[],
): { readonly rows: ReportRow[]; readonly omittedRows: number } {
  const { cause, victims } = incident;
  const members = [
    cause,
    ...victims.filter(({ finding }) => !kindOf(finding.cause).isTransient && !isPartOfCause(finding, cause.finding)),
  ];
  const chain = kept?.chain.length ? kept.chain : chainFromLog(incident, examined);
  const isCritical = members.some(({ finding }) => finding.severity === 'critical');
  const shownKeys = new Set<string | undefined>();
  const rowOf = (link: ChainLink, role: ReportRow['role']): ReportRow => {
    const own = members.filter((entry) => link.subjects.includes(subjectOf(entry)));
    // The cause speaks for its service, so its own port and its own check add no bar.
    const speaker = own.includes(cause) ? cause : sortByHarm(own)[0];
    shownKeys.add(speaker?.finding.key);
    const entries = [
      ...own.filter(({ finding }) => finding.key === speaker?.finding.key),
      ...(speaker === cause ? victims.filter((victim) => isOtherFaultOf(victim, cause)) : []),
    ].sort((a, b) => a.start.localeCompare(b.start));
    const check = speaker && factsOf(speaker.finding).check;
    const probes = kept?.charts.find(({ metric, subject }) => metric === 'failing' && subject === check);
    const faults = entries.flatMap((entry) => spansOf(entry, link, entry === cause && isCritical));
    const result = examined.find(({ about }) => link.subjects.includes(about));
    return {
      about: link.subjects[0] ?? '',
      name: link.name,
      place: link.place,
      role,
      spans: [...faults, ...(probes === undefined ? [] : workingSpansOf(probes, faults))],
      remark: faults.length > 0 ? '' : result === undefined ? 'no fault reported' : printable(describeExamined(result)),
    };
  };
  const chainRows = chain.map((link, i) => rowOf(link, i === chain.length - 1 ? 'cause' : 'chain'));
  const chained = new Set(chain.flatMap(({ subjects }) => subjects));
  // Harm gets a row of its own if another finding speaks for its service.
  const isHidden = ({ finding }: ReportEntry): boolean =>
    isHarm(finding) && !shownKeys.has(finding.key) && !isOwnCheck(finding, cause.finding);
  const others = groupBy(
    sortByHarm(members.filter((entry) => !chained.has(subjectOf(entry)) || isHidden(entry))),
    subjectOf,
  );
  return {
    rows: [
      ...chainRows,
      ...[...others.values()]
        .slice(0, maxAffectedRows)
        .flatMap(([entry]) => (entry ? rowOf(linkOf(entry), 'affected') : [])),
    ],
    omittedRows: Math.max(0, others.size - maxAffectedRows),
  };
}

/** Returns true for a fault that the cause's service had before or after the cause itself. Such a fault keeps its own bar. */
function isOtherFaultOf({ finding, start, end }: ReportEntry, cause: ReportEntry): boolean {
  if (finding.key === cause.finding.key || !isPartOfCause(finding, cause.finding)) return false;
  const isEarlier = end !== null && Date.parse(cause.start) - Date.parse(start) >= sameFaultMs;
  return isEarlier || (cause.end !== null && start >= cause.end);
}

function subjectOf({ finding }: ReportEntry): string {
  return finding.about ?? `finding/${finding.key}`;
}

function linkOf(entry: ReportEntry): ChainLink {
  const { finding } = entry;
  const subjects = [subjectOf(entry)];
  const { about = '', name, node } = finding;
  const service = serviceOfRule(finding);
  if (service !== undefined) return { subjects, name: printable(service), place: name };
  const isNamedByFinding = about === '' || (node === '' && !about.startsWith('check/')) || about.startsWith('path/');
  return { subjects, ...(isNamedByFinding ? { name, place: '' } : labelOf(subjects, [finding], () => name)) };
}

/** Returns what the incident log alone knows of the chain: the harm, the examined services on the path, and the cause. */
function chainFromLog(incident: IncidentEntries, examined: readonly ExaminedService[]): ChainLink[] {
  const harm = mainHarmOf(incident)
    .slice(0, 1)
    .filter((entry) => subjectOf(entry) !== subjectOf(incident.cause));
  const path = examined
    .filter(({ role }) => role === 'path')
    .map(({ about, service, machine }) => ({ subjects: [about], name: printable(service), place: printable(machine) }));
  return [...harm.map(linkOf), ...path, linkOf(incident.cause)];
}

/** @param isCriticalCause true for the cause of a critical incident, which is critical by its victims if not by itself */
function spansOf(entry: ReportEntry, { name }: ChainLink, isCriticalCause: boolean): ReportSpan[] {
  const phases = phasesOf(entry);
  return phases.map(({ fromMs, untilMs, finding }, i) => {
    const { severity } = finding;
    const isLast = i === phases.length - 1;
    const placed = `${name} on ${entry.finding.name}`;
    const names = [name, placed, `the site ${placed}`];
    const tense = isLast && entry.end === null ? 'present' : 'past';
    return {
      start: new Date(fromMs).toISOString(),
      end: isLast ? entry.end : new Date(untilMs).toISOString(),
      state:
        severity === 'critical' || (isCriticalCause && severity === entry.finding.severity) ? 'failing' : 'impaired',
      text: printable(describeInRow(finding, names, tense)),
      isEndSeen: !isLast || entry.outcome === 'resolved',
    };
  });
}

/** Returns the periods in which every probe of a check has passed. A probe counts as failed only after its repetition. */
function workingSpansOf({ start, stepSeconds, values }: ReportChart, faults: readonly ReportSpan[]): ReportSpan[] {
  const timeOf = (step: number): string => new Date(Date.parse(start) + 1_000 * stepSeconds * step).toISOString();
  const spans: ReportSpan[] = [];
  for (const [i, value] of values.entries()) {
    const fault = faults.find((span) => span.start < timeOf(i + 1) && (span.end === null || span.end > timeOf(i)));
    if (value !== 0 || (fault !== undefined && fault.start <= timeOf(i))) continue;
    const continued = spans.at(-1)?.end === timeOf(i) ? spans.pop() : undefined;
    const end = fault?.start ?? timeOf(i + 1);
    spans.push({ start: continued?.start ?? timeOf(i), end, state: 'working', text: '', isEndSeen: true });
  }
  return spans;
}
