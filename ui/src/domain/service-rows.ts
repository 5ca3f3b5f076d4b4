/** The one list of everything that runs: sites, checks, containers, units, workloads and jobs. */
import {
  type CheckInfo,
  compareNames,
  decodeUnit,
  describePredicate,
  durationText,
  type Finding,
  groupBy,
  type HostServicesResponse,
  isCheckOf,
  type ListedWorkload,
  minuteMs,
  printable,
  type SiteSpan,
} from '@starling/contract';
import { kindOf } from '@starling/monitor/core/findings/finding-kinds';
import { parseSubject, subjectId } from '@starling/monitor/core/causes/subject';
import { serviceOfRule } from '@starling/monitor/past/common/selected-series';
import { formatQuantity, formatSince } from './format.js';
import type { DatedIncident } from './logged-incidents.js';
import type { NodeState } from './node-state.js';
import { type ServiceGraph, serviceNameOf } from '@starling/monitor/core/causes/service-graph';
import type { Severity } from './timeline.js';

export const stripMinutes = 30;
/** Nodes measure their services every 30 s, so an older list no longer says what runs now. */
const freshMs = 150_000;

export interface ServiceRow {
  /** The id of the row's subject in the graph. */
  readonly id: string;
  /** The id of the service that the row describes. Only the check of another service has an id that differs. */
  readonly service: string;
  readonly name: string;
  /** The machine, or the kind of a workload. */
  readonly place: string;
  readonly tone: Severity;
  /** The state in one or two words, and with its details. */
  readonly state: string;
  readonly now: string;
  /** Null for a service that is not meant to run, such as a container that has finished. */
  readonly works: boolean | null;
  /** One digit for each of the last 30 minutes: 0 unknown, 1 well, 2 not well, 3 both. */
  readonly strip: string;
  readonly cpuCores?: number | null | undefined;
  readonly memoryBytes?: number | null | undefined;
  readonly restarts?: number | null | undefined;
  readonly image?: string;
  readonly check?: CheckInfo;
}

export interface Job {
  readonly node: string;
  readonly name: string;
  /** A Unix time; null if the job has never succeeded. */
  readonly succeededAtMs: number | null;
}

export interface ServiceSources {
  readonly graph: ServiceGraph;
  readonly machines: readonly { readonly id: string; readonly name: string; readonly state: NodeState }[];
  readonly checks: readonly CheckInfo[];
  readonly hosts: HostServicesResponse | null;
  readonly workloads: readonly ListedWorkload[];
  readonly jobs: readonly Job[];
  readonly findings: readonly Finding[];
  readonly incidents: readonly DatedIncident[];
  /** The time for which the shown node has logged incidents. */
  readonly observedMs: number;
  /** The page clock. */
  readonly nowMs: number;
}

type Draft = Omit<ServiceRow, 'service' | 'now'> & { readonly now?: string };

/** Returns the rows with services in trouble first, then sites, applications, and last the services of the system. */
export function serviceRowsOf(sources: ServiceSources): ServiceRow[] {
  const { graph, findings, incidents, nowMs } = sources;
  const machines = new Map(sources.machines.map((machine) => [machine.id, machine]));
  const machineName = (node: string): string => machines.get(node)?.name ?? '';
  const observed = stripSince(sources.observedMs);
  const drafts = new Map<string, Draft>();
  const checks = sources.checks.map((check) =>
    withTimeline(checkDraft(check, graph, machineName, observed, nowMs), nowMs),
  );
  const checked = new Set(checks.map(({ id }) => graph.serviceOf(id)));
  const connected = connectedServices(graph);
  // Without a list of its host, a service is still known from its connections or from its fault.
  const withFindings = findings.flatMap(({ about = '' }) => graph.serviceOf(about) ?? []);
  for (const id of [...connected, ...withFindings]) {
    const { type, node, name } = parseSubject(id);
    if (!['unit', 'port', 'job', 'workload'].includes(type) || name === '' || (type === 'port' && checked.has(id)))
      continue;
    const row = { id, name: graph.nameOf(id), place: machineName(node), strip: observed };
    drafts.set(id, { ...row, tone: 'good', state: 'no known fault', works: true });
  }
  const listed = [
    ...checks,
    ...hostDrafts(sources, machineName),
    ...sources.workloads.map((workload) => workloadDraft(workload, observed)),
    ...sources.jobs.map((job) => jobDraft(job, machineName(job.node), observed, nowMs)),
  ];
  for (const draft of listed) drafts.set(draft.id, draft);

  const ownerOf = (finding: Finding): string | null => {
    const check = sources.checks.find((candidate) => isCheckOf(candidate, finding));
    if (check !== undefined) return subjectId('check', '', check.name);
    const labelled = serviceOfRule(finding);
    const ofRule = listed.find(
      ({ id, name }) => name === labelled && ['', finding.node].includes(parseSubject(id).node),
    );
    if (ofRule !== undefined) return ofRule.id;
    const service = graph.serviceOf(finding.about ?? '');
    return (
      checks.find(({ id }) => !drafts.has(service ?? '') && service !== null && graph.serviceOf(id) === service)?.id ??
      service
    );
  };
  const findingsByRow = groupBy(findings, ownerOf);
  const sharedFindings = findings.filter(({ evidence }) => evidence['countedSites'] !== undefined);
  const incidentsByRow = groupBy(
    incidents.filter(
      ({ untilMs, finding }) => (untilMs ?? nowMs) > nowMs - stripMinutes * minuteMs && !isNote(finding),
    ),
    ({ finding }) => ownerOf(finding),
  );
  const rows = [...drafts.values()].map((draft): ServiceRow => {
    const { id, state, now = state } = draft;
    const strip = withIncidents(draft.strip, incidentsByRow.get(id) ?? [], nowMs);
    const row = { ...draft, service: graph.serviceOf(id) ?? id, now, strip };
    const machineState = machines.get(parseSubject(id).node)?.state ?? 'alive';
    if (machineState === 'failed' || machineState === 'left') return ofAbsentMachine(row);
    const own = [...(findingsByRow.get(id) ?? []), ...sharedFindings.filter((one) => isCountedIn(row, one))];
    if (own[0] === undefined) return row;
    const isHarmed = row.check !== undefined && own.some(harmsVisitors);
    return { ...withFinding(row, own[0]), ...(isHarmed && { works: false }) };
  });
  const rankOf = ({ id, tone, works, check }: ServiceRow): number => {
    if (tone === 'critical' || tone === 'warning') return Number(tone === 'warning');
    if (works !== true) return works === false ? 2 : 7;
    if (check !== undefined) return check.cause === undefined ? 3 : 5;
    return connected.has(id) || !id.endsWith('.service') ? 4 : 6;
  };
  return rows.sort((a, b) => rankOf(a) - rankOf(b) || compareNames(a, b) || a.place.localeCompare(b.place));
}

/** Returns true for a container or a unit of Starling itself that works, which the list hides at first. */
export function isOwnService({ id, tone }: ServiceRow): boolean {
  const subject = parseSubject(id);
  const { type, name } = decodeUnit(subject.name);
  const ownName = type === 'container' ? /^starling(?:\/|-admin-run-)/ : /^starling(?:-gateway)?\.service$/;
  return (
    subject.type === 'unit' && subject.node !== '' && ownName.test(name) && tone !== 'critical' && tone !== 'warning'
  );
}

/** Returns the value of `service` in the address of a row's page. */
export function pageOfRow({ id, check }: ServiceRow): string {
  return check?.name ?? id;
}

/** As in `docker stats` and `top`, 100 % is one CPU. */
export function cpuText(cores: number | null | undefined): string {
  return typeof cores === 'number' ? `${(100 * cores).toFixed(cores < 1 ? 1 : 0)} %` : '';
}

export function memoryText(bytes: number | null | undefined): string {
  return typeof bytes === 'number' ? formatQuantity(bytes, 'By', 'memory.usage') : '';
}

function connectedServices(graph: ServiceGraph): Set<string> {
  return new Set(
    graph.edges.flatMap(({ from, to }) => {
      const client = graph.serviceOf(from);
      const server = /^unit\/\w+\/$/.test(to) ? null : graph.serviceOf(to);
      return client === null || server === null || client === server ? [] : [client, server];
    }),
  );
}

/** Names the kind of the check too, because a check and its service may have the same name. */
function placeOfCheck({ cause, entrance }: CheckInfo, hosts: readonly string[]): string {
  const kind = cause !== undefined ? 'cluster' : entrance === undefined ? 'check' : 'site';
  const host = hosts.length > 1 ? `${hosts.length} machines` : (hosts[0] ?? '');
  return host === '' ? kind : `${host}, ${kind}`;
}

/** While nobody looks, a node publishes its counts only every ten minutes. Such counts do not say what happens now. */
function freshRequestsOf({ requests }: CheckInfo, nowMs: number): string | undefined {
  return requests !== undefined && nowMs - Date.parse(requests.time) <= 90_000 ? requests.text : undefined;
}

function checkDraft(
  check: CheckInfo,
  graph: ServiceGraph,
  machineName: (node: string) => string,
  observed: string,
  nowMs: number,
): Draft {
  const { name, reason, summary, durationSeconds, entrance, history } = check;
  const id = subjectId('check', '', name);
  const verdict = check.verdict ?? check.state;
  const targets = graph.needsOf(id).filter(({ to, origin }) => origin === 'built-in' && /^(port|check)\/\w/.test(to));
  const hosts = [...new Set(targets.map(({ to }) => machineName(parseSubject(to).node)))];
  const place = placeOfCheck(check, hosts);
  const strip = history === undefined ? observed : stripSince(1_000 * history.day.observedSeconds);
  const row = { id, name: printable(name), place, check, strip };
  if (verdict === 'up') {
    const state = durationSeconds === null ? 'up' : durationText(durationSeconds);
    const now = printable(entrance?.note ?? freshRequestsOf(check, nowMs) ?? state);
    return { ...row, tone: 'good', state, now, works: true };
  }
  if (verdict === 'starting' || entrance?.hasWorked === false)
    return {
      ...row,
      tone: 'info',
      state: 'no result yet',
      now: printable(reason ?? summary),
      works: null,
      strip: stripSince(0),
    };
  const isDown = verdict === 'down';
  const now = printable(verdict === 'partial' || reason === null ? summary : reason);
  const failing = { ...row, state: verdict, now, works: !isDown && verdict !== 'unknown' };
  return isDown ? { ...failing, tone: 'critical', strip: `${strip.slice(0, -1)}2` } : { ...failing, tone: 'warning' };
}

/** The digit of a minute is the digit of its worst state. */
const digitsWorstFirst: readonly (readonly [SiteSpan['state'], string])[] = [
  ['down', '2'],
  ['partly-failing', '3'],
  ['good', '1'],
  ['unknown', '0'],
];

/** A site's timeline decides whether the site works, and gives the bars of the minutes that the timeline covers. */
function withTimeline(draft: Draft, nowMs: number): Draft {
  const { timeline = [] } = draft.check ?? {};
  if (timeline.length === 0 || draft.works === null) return draft;
  const digits = Array.from(draft.strip, (digit, index) => {
    const startMs = startOfMinute(index, nowMs);
    const during = timeline.filter(
      ({ start, end }) => Date.parse(start) < startMs + minuteMs && Date.parse(end) > startMs,
    );
    return digitsWorstFirst.find(([state]) => during.some((span) => span.state === state))?.[1] ?? digit;
  });
  return { ...draft, strip: digits.join(''), works: timeline.at(-1)?.state === 'good' };
}

function startOfMinute(index: number, nowMs: number): number {
  return (Math.floor(nowMs / minuteMs) - (stripMinutes - 1 - index)) * minuteMs;
}

export const hostTones: Readonly<Record<string, Severity>> = {
  failed: 'critical',
  restarting: 'warning',
  unhealthy: 'warning',
  paused: 'warning',
  running: 'good',
};

function hostDrafts({ hosts, nowMs }: ServiceSources, machineName: (node: string) => string): Draft[] {
  const answeredMs = Date.parse(hosts?.asOf.time ?? '');
  return (hosts?.machines ?? []).flatMap(({ node, measured, services }) => {
    const measuredMs = Date.parse(measured);
    const isFresh = answeredMs - measuredMs < freshMs;
    const passed = Math.min(
      stripMinutes,
      Math.max(0, Math.floor(answeredMs / minuteMs) - Math.floor(measuredMs / minuteMs)),
    );
    return services.map(({ unit, state, stoppedSince, strip, ...usage }): Draft => {
      const newest = isFresh ? (state === 'running' ? '1' : (strip.at(-1) ?? '0')) : '0';
      const isOver = state === 'finished' || ((state === 'stopped' || state === 'created') && stoppedSince === null);
      const since = stoppedSince === null ? '' : ` at ${formatSince(Date.parse(stoppedSince), nowMs)}`;
      const row = {
        ...usage,
        id: subjectId('unit', node, unit),
        name: printable(serviceNameOf(unit)),
        place: machineName(node),
        strip: strip.slice(passed).padEnd(stripMinutes, newest),
      };
      if (isFresh)
        return {
          ...row,
          tone: hostTones[state] ?? 'info',
          state,
          now: state + since,
          works: isOver ? null : state === 'running',
        };
      return {
        ...row,
        tone: 'info',
        state: 'unknown',
        now: `${state}, as of ${formatSince(measuredMs, nowMs)}`,
        works: null,
      };
    });
  });
}

function workloadDraft(workload: ListedWorkload, strip: string): Draft {
  const { namespace, kind, ready, desired, isRollingOut, cpuCores, memoryBytes, restarts, image = '' } = workload;
  const name = `${namespace}/${workload.name}`;
  const row = {
    id: subjectId('workload', '', name),
    name: printable(name),
    place: printable(kind),
    strip,
    cpuCores,
    memoryBytes,
    restarts,
    image,
  };
  if (desired === 0) return { ...row, tone: 'info', state: 'scaled to zero', works: null, strip: stripSince(0) };
  const state = `${ready} of ${desired} ready`;
  const tone = ready >= desired ? 'good' : ready === 0 ? 'critical' : 'warning';
  const shown = ready === 0 ? `${strip.slice(0, -1)}2` : strip;
  return { ...row, tone, state, now: isRollingOut ? `${state}, rolling out` : state, works: ready > 0, strip: shown };
}

function jobDraft({ node, name, succeededAtMs }: Job, machine: string, strip: string, nowMs: number): Draft {
  const row = { id: subjectId('job', node, name), name: printable(name), place: `${machine}, job`, strip };
  if (succeededAtMs === null) return { ...row, tone: 'info', state: 'no success yet', works: null };
  return {
    ...row,
    tone: 'good',
    state: 'succeeded',
    now: `succeeded at ${formatSince(succeededAtMs, nowMs)}`,
    works: true,
  };
}

/** The last list of a machine that does not report says nothing about the present. */
function ofAbsentMachine(row: ServiceRow): ServiceRow {
  const unknown = { state: 'unknown', now: 'unknown: its machine does not report', cpuCores: null, memoryBytes: null };
  const strip = `${row.strip.slice(0, -1)}0`;
  return { ...row, ...unknown, tone: 'info', works: row.works === null ? null : false, strip };
}

/** A requested stop sends no message by itself, but is an outage once it has victims. */
function isNote({ isQuiet, role }: Finding): boolean {
  return isQuiet === true && role !== 'cause';
}

/** Returns true if a finding is about the requests of several sites that a router counts together, and the row is such a site. */
function isCountedIn({ check }: ServiceRow, { evidence }: Finding): boolean {
  return check !== undefined && String(evidence['countedSites']).split(',').includes(check.name);
}

/** An outlook, such as a certificate that expires next week, leaves a site working. */
function harmsVisitors(finding: Finding): boolean {
  return finding.statement?.timing !== 'outlook' && !isNote(finding);
}

/** A finding is newer than the list of a host, so the finding decides if the list still says that all is well. */
function withFinding(row: ServiceRow, finding: Finding): ServiceRow {
  const tone = isNote(finding) && row.tone !== 'critical' ? 'warning' : finding.severity;
  if (row.tone !== 'good' && row.state !== 'unknown') return { ...row, tone, works: row.works ?? false };
  const isDown = kindOf(finding.cause).effect === 'stops' && row.check === undefined;
  const { statement, name } = finding;
  const subjects = [row.name, `${row.name} on ${name}`, `the site ${row.name}`, `the site ${row.name} on ${name}`];
  const isAboutRow = statement !== undefined && subjects.includes(statement.subject);
  const now = printable(isAboutRow ? describePredicate(statement, 'present') : finding.text);
  return { ...row, tone, state: isDown ? 'fails' : 'has a problem', now, works: !isDown };
}

function stripSince(observedMs: number): string {
  return '1'.repeat(Math.min(stripMinutes, Math.ceil(observedMs / minuteMs))).padStart(stripMinutes, '0');
}

/** A minute with an outage is red. A minute with only a warning, such as slow answers, has the digit for both. */
function withIncidents(strip: string, incidents: readonly DatedIncident[], nowMs: number): string {
  if (incidents.length === 0) return strip;
  return Array.from(strip, (digit, index) => {
    const startMs = startOfMinute(index, nowMs);
    const during = incidents.filter(
      ({ fromMs, untilMs }) => fromMs < startMs + minuteMs && (untilMs ?? Infinity) > startMs,
    );
    if (during.some(({ finding }) => finding.severity === 'critical')) return '2';
    return during.length > 0 && digit !== '2' ? '3' : digit;
  }).join('');
}
