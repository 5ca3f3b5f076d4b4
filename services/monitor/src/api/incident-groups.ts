/** Reads the roles of findings, so that the terminal, the web UI and messages show an incident once. */
import { formatCount } from '@starling/contract';
import { compareNames } from '@starling/runtime/basics';
import { factsOf, isServiceName } from './facts.ts';
import { maxLeadsInMessage } from './leads.ts';
import { namesInAffectedLine } from './released-texts.ts';
import type { ExaminedService, Finding } from './types.ts';

/** One incident. A finding that neither has a cause nor is a cause forms an incident without affected findings. */
export interface FindingGroup {
  readonly cause: Finding;
  readonly affected: readonly Finding[];
  /** The worst severity among the alerting findings, or among all findings if none is alerting. */
  readonly severity: Finding['severity'];
  /** True if no finding of the incident is alerting. */
  readonly isQuiet: boolean;
}

const maxAffectedNames = 8;

/** Returns true if a finding is meant to reach people: it is no note, and no silence covers it. */
export function raisesAlert({ isQuiet = false, silence }: Pick<Finding, 'isQuiet' | 'silence'>): boolean {
  return !isQuiet && silence === undefined;
}

/** Returns true for the finding that no message gets out. Nobody hears of any other finding then, so this finding is shown first. */
export function isLossOfAllSenders({ cause }: Pick<Finding, 'cause'>): boolean {
  return cause === 'no-sender';
}

/**
 * Returns the incidents of sorted findings, worst first: by whether they alert, by severity, and by how far they reach. The
 * loss of all senders comes before them. A victim whose cause is not among the findings stands alone.
 */
export function groupByIncident(findings: readonly Finding[]): FindingGroup[] {
  const victimsOf = new Map<string | undefined, Finding[]>();
  for (const { key, causeKey } of findings) if (causeKey === undefined) victimsOf.set(key, []);
  const causes = findings.filter((finding) => victimsOf.get(finding.causeKey)?.push(finding) === undefined);
  const groups = causes.map((cause): FindingGroup => {
    const affected = victimsOf.get(cause.key) ?? [];
    const alerting = [cause, ...affected].filter(({ isQuiet }) => isQuiet !== true);
    const isCritical = (alerting.length > 0 ? alerting : [cause]).some(({ severity }) => severity === 'critical');
    return { cause, affected, severity: isCritical ? 'critical' : 'warning', isQuiet: alerting.length === 0 };
  });
  const narrownessOf = ({ cause, affected }: FindingGroup): number =>
    affected.length > 0 ? 0 : cause.node === '' ? 1 : 2;
  const rankOf = (group: FindingGroup): number =>
    isLossOfAllSenders(group.cause) && !group.isQuiet
      ? -1
      : 8 * Number(group.isQuiet) + 4 * Number(group.severity === 'warning') + narrownessOf(group);
  return groups.sort((a, b) => rankOf(a) - rankOf(b));
}

/** Returns true for a failed check that only repeats its cause, which already says that this service does not work. */
export function isOwnCheck(victim: Finding, cause: Finding | undefined): boolean {
  if (cause === undefined) return false;
  // Error lines, a requested stop and the loss of one server of several do not say that anybody is harmed.
  const { servedBy, ended } = cause.evidence;
  if (cause.cause === 'service-errors' || ended === 'on-request' || servedBy !== undefined) return false;
  return victim.node === '' && victim.about?.startsWith('check/') === true && victim.name === cause.evidence['service'];
}

/** Returns true for a port or unit of the service that the cause is about. Such a finding says the cause's fault again. */
export function isPartOfCause(victim: Finding, cause: Finding | undefined): boolean {
  const { service } = factsOf(victim);
  return (
    service !== undefined && victim.node !== '' && victim.node === cause?.node && factsOf(cause).service === service
  );
}

interface AffectedWords {
  readonly isAlso?: boolean;
  /** Such as `until then`. */
  readonly when?: string;
}

/** Returns a line such as `Affected: checkout, shop, app on 2 machines, the job orders`, or '' without victims. */
export function describeAffected(
  victims: readonly Finding[],
  cause?: Finding,
  { isAlso = false, when = '' }: AffectedWords = {},
): string {
  // The cause names its machine already, so a victim that has no other name than that machine adds nothing.
  const isOwnMachine = (victim: Finding): boolean =>
    victim.node !== '' && victim.node === cause?.node && labelOf(victim) === victim.name;
  const affected = victims.filter(
    (victim) => !isOwnCheck(victim, cause) && !isPartOfCause(victim, cause) && !isOwnMachine(victim),
  );
  if (affected.length === 0) return '';
  const names = namesOfAffected(affected);
  const more = names.length > maxAffectedNames ? ` and ${formatCount(names.length - maxAffectedNames)} more` : '';
  const isProbable = affected.every(({ certainty = 'certain' }) => certainty !== 'certain');
  const [certain, probable] = isAlso ? ['Also affected', 'Probably also affected'] : ['Affected', 'Probably affected'];
  return `${isProbable ? probable : certain}${when && ` ${when}`}: ${names.slice(0, maxAffectedNames).join(', ')}${more}`;
}

/** Leaves out the harm that the title names. The probes and the real requests of one site are two findings about that harm. */
export function victimsBeyondTitle(victims: readonly Finding[], cause: Finding): Finding[] {
  const harm = victims.find(({ key }) => key === cause.harm?.key);
  return victims.filter((victim) => victim !== harm && (victim.about ?? null) !== harm?.about);
}

/** Returns a line such as `Also affected: checkout`, which leaves out the harm that the title of the incident names. */
export function describeAlsoAffected(
  victims: readonly Finding[],
  cause: Finding,
  namesOwnCheck = false,
  when = '',
): string {
  const words = { isAlso: cause.harm !== undefined, when };
  return describeAffected(victimsBeyondTitle(victims, cause), namesOwnCheck ? undefined : cause, words);
}

/**
 * Returns the lines that follow the victims of an open incident: the line in the cause's log, the services of a
 * lost machine, the checks at risk, and the faults that do not explain the incident.
 * @param affected the names of the victims, which are not repeated as at risk, or the line of `describeAffected`
 */
export function describeSurroundings(finding: Finding, affected: readonly string[] | string = []): string[] {
  const { text, evidence, alsoOpen, examined = [], harm, leads, possiblyRelated } = finding;
  const listed = [harm?.name, ...(typeof affected === 'string' ? namesInAffectedLine(affected) : affected)];
  const atRisk = finding.atRisk?.filter((other) => !listed.includes(other)) ?? [];
  const line = examined.find(({ role }) => role === 'cause')?.lines[0];
  return [
    ...(line === undefined ||
    [{ text }, ...(leads ?? []).slice(0, maxLeadsInMessage)].some((said) => said.text.includes(line))
      ? []
      : [`In its log: "${line}"`]),
    ...(evidence['services'] === undefined ? [] : [`Lost with it: ${evidence['services']}`]),
    ...(atRisk.length === 0 ? [] : [`At risk: ${atRisk.join(', ')}`]),
    ...(possiblyRelated === undefined || leads !== undefined
      ? []
      : [`Possibly related: ${possiblyRelated.join('; ')}`]),
    ...(alsoOpen === undefined ? [] : [`Also open, and older than this incident: ${alsoOpen.join('; ')}`]),
  ];
}

/** Returns the signs of one service, or else what was read of it. A service without a sign may still be at fault. */
export function describeExamined({ signs, gaps, hasLog }: ExaminedService): string {
  const parts = [...signs, ...(gaps === undefined ? [] : [`not examined (${gaps.join('; ')})`])];
  const read = hasLog ? 'state, connections and log were read' : 'state and connections were read';
  return parts.join(', ') || `${read}${hasLog ? '' : ' (log not read)'}`;
}

/** Names each affected service once. Services of the whole network come first. */
export function namesOfAffected(affected: readonly Finding[]): string[] {
  const machinesByLabel = new Map<string, Set<string>>();
  for (const finding of [...affected].sort(
    (a, b) => Number(a.node !== '') - Number(b.node !== '') || compareNames(a, b),
  )) {
    const label = labelOf(finding);
    const machines = machinesByLabel.get(label) ?? new Set();
    // The name of an entrance such as `web-1:443` has its machine already.
    const needsMachine = finding.node !== '' && label !== finding.name && !label.startsWith(`${finding.name}:`);
    machinesByLabel.set(label, needsMachine ? machines.add(finding.name) : machines);
  }
  return [...machinesByLabel].map(([label, machines]) => {
    if (machines.size === 0) return label;
    return `${label} on ${machines.size === 1 ? [...machines].join('') : `${formatCount(machines.size)} machines`}`;
  });
}

function labelOf(finding: Finding): string {
  const { about = '', node, name, cause } = finding;
  if (cause === 'dependency-unreachable') return `clients on ${name}`;
  if (node === '') return name;
  const [type = '', , ...rest] = about.split('/');
  const { service = '' } = factsOf(finding);
  if (isServiceName(service)) return service;
  return describeSubject(type, rest.join('/')) || name;
}

/** Returns the words for a subject of the graph without its machine, such as `port 443`. A machine itself yields ''. */
export function describeSubject(type: string, name: string): string {
  const words: Readonly<Record<string, string>> = {
    machine: '',
    cpu: 'the CPUs',
    memory: 'the memory',
    disk: name || 'the disks',
    inodes: `the inodes of ${name}`,
    route: 'the default route',
    unit: name || 'a program',
    port: `port ${name}`,
    resolver: 'DNS',
    job: `the job ${name}`,
    cluster: `cluster ${name}`,
    endpoint: `the outside port ${name}`,
    path: 'connections',
    service: `the Service ${name}`,
  };
  return words[type] ?? name;
}
