/**
 * Computes the one list of everything that runs: sites, checks, containers, units, workloads and jobs. The web UI and
 * `starling status NAME` only present this list.
 */
import { compareNames, containsName, groupBy, minuteMs, type NodeStatus, printable } from '@starling/contract';
import {
  allWorkloadsOf,
  type ChecksResponse,
  describePredicate,
  type Finding,
  type GraphResponse,
  type HostServicesResponse,
  isCheckOf,
  type ServicesResponse,
  type ServiceStatus,
  type WorkloadsResponse,
} from '@starling/monitor/api';
import { ServiceGraph } from './core/causes/service-graph.ts';
import { parseSubject, subjectId } from './core/causes/subject.ts';
import { kindOf } from './core/findings/finding-kinds.ts';
import { endOf, type LoggedIncident } from './core/incidents/incident.ts';
import { serviceOfRule } from './past/common/selected-series.ts';
import { checkDraft, type Draft, hostDrafts, type Job, jobDraft, workloadDraft } from './service-drafts.ts';
import { stripMinutes, stripSince, withIncidents } from './service-strips.ts';

const maxServices = 2_000;

export interface ServiceSources {
  readonly graph: Pick<GraphResponse, 'subjects' | 'edges' | 'isTruncated'>;
  readonly machines: readonly Pick<NodeStatus, 'id' | 'name' | 'state'>[];
  readonly checks: Pick<ChecksResponse, 'checks' | 'unlisted'>;
  readonly hosts: HostServicesResponse;
  readonly workloads: WorkloadsResponse;
  readonly jobs: readonly Job[];
  readonly findings: readonly Finding[];
  readonly incidents: readonly LoggedIncident[];
  /** The time for which this node has logged incidents. */
  readonly observedMs: number;
  readonly nowMs: number;
}

/** The parameters of `GET /v1/services/status`. */
export interface ServiceSelection {
  readonly name?: string;
  readonly subject?: string;
}

/** Returns the services in trouble first, then sites, applications, and last the services of the system. */
export function listServices(
  sources: ServiceSources,
  { name = '', subject }: ServiceSelection = {},
): Omit<ServicesResponse, 'asOf'> {
  const sites = sources.checks.checks.flatMap((check) => (check.entrance ? check.name : []));
  const graph = new ServiceGraph(sources.graph, sites);
  const connected = connectedServices(graph);
  const drafts = draftsOf(sources, graph, connected);
  const wantedId = subject === undefined || drafts.has(subject) ? subject : graph.serviceOf(subject);
  const isWanted = (draft: Draft): boolean =>
    (wantedId === undefined || draft.id === wantedId) &&
    (containsName(draft.name, name) || containsName(parseSubject(draft.id).name, name));
  const rankOf = rankerOf(sources, connected);
  const services = [...drafts.values()]
    .filter(isWanted)
    .map(completerOf(sources, graph, drafts))
    .sort((a, b) => rankOf(a) - rankOf(b) || compareNames(a, b) || a.place.localeCompare(b.place));
  const omitted = Math.max(0, services.length - maxServices);
  return {
    services: services.slice(0, maxServices),
    isTruncated: omitted + sources.hosts.omittedMachines > 0,
    caveats: caveatsOf(sources, omitted),
  };
}

function draftsOf(sources: ServiceSources, graph: ServiceGraph, connected: ReadonlySet<string>): Map<string, Draft> {
  const names = new Map(sources.machines.map(({ id, name }) => [id, name]));
  const machineName = (node: string): string => names.get(node) ?? '';
  const observed = stripSince(sources.observedMs);
  const drafts = new Map<string, Draft>();
  const checks = sources.checks.checks.map((check) => checkDraft(check, graph, machineName, observed, sources.nowMs));
  const checked = new Set(checks.map(({ id }) => graph.serviceOf(id)));
  // Without a list of its host, a service is still known from its connections or from its fault.
  const withFindings = sources.findings.flatMap(({ about = '' }) => graph.serviceOf(about) ?? []);
  for (const id of [...connected, ...withFindings]) {
    const { type, node, name } = parseSubject(id);
    if (!['unit', 'port', 'job', 'workload'].includes(type) || name === '' || (type === 'port' && checked.has(id)))
      continue;
    const row = { id, name: graph.nameOf(id), place: machineName(node), strip: observed };
    drafts.set(id, { ...row, tone: 'good', state: 'no known fault', works: true });
  }
  const listed = [
    ...checks,
    ...hostDrafts(sources.hosts, machineName),
    ...allWorkloadsOf(sources.workloads).map((workload) => workloadDraft(workload, observed)),
    ...sources.jobs.map((job) => jobDraft(job, machineName(job.node), observed)),
  ];
  for (const draft of listed) drafts.set(draft.id, draft);
  return drafts;
}

/** Returns a function that finds the id of the draft to which a finding belongs, or null. */
function ownerFinderOf(
  { checks: { checks } }: ServiceSources,
  graph: ServiceGraph,
  drafts: ReadonlyMap<string, Draft>,
): (finding: Finding) => string | null {
  const checkIds = checks.map(({ name }) => subjectId('check', '', name));
  const checksByService = groupBy(checkIds, (id) => graph.serviceOf(id));
  // A rule that names a check and a service of one name belongs to the check.
  const checksFirst = [...drafts.values()].sort(
    (a, b) => Number(a.check === undefined) - Number(b.check === undefined),
  );
  const draftsByName = groupBy(checksFirst, ({ name }) => name);
  return (finding) => {
    const check = checks.find((candidate) => isCheckOf(candidate, finding));
    if (check !== undefined) return subjectId('check', '', check.name);
    const ofRule = draftsByName
      .get(serviceOfRule(finding) ?? '')
      ?.find(({ id }) => ['', finding.node].includes(parseSubject(id).node));
    if (ofRule !== undefined) return ofRule.id;
    const service = graph.serviceOf(finding.about ?? '');
    return service === null || drafts.has(service) ? service : (checksByService.get(service)?.[0] ?? service);
  };
}

/** Returns a function that adds the findings, the incidents and the state of its machine to a draft. */
function completerOf(
  sources: ServiceSources,
  graph: ServiceGraph,
  drafts: ReadonlyMap<string, Draft>,
): (draft: Draft) => ServiceStatus {
  const { findings, nowMs } = sources;
  const ownerOf = ownerFinderOf(sources, graph, drafts);
  const absent = new Set(
    sources.machines.flatMap(({ id, state }) => (state === 'failed' || state === 'left' ? id : [])),
  );
  const findingsById = groupBy(findings, ownerOf);
  const sharedFindings = findings.filter(({ evidence }) => evidence['countedSites'] !== undefined);
  const isInStrip = (incident: LoggedIncident): boolean =>
    endOf(incident) > nowMs - stripMinutes * minuteMs &&
    !isNote(incident.finding) &&
    kindOf(incident.finding.cause).isTransient !== true;
  const incidentsById = groupBy(sources.incidents.filter(isInStrip), ({ finding }) => ownerOf(finding));
  return (draft) => {
    const { id, state, now = state } = draft;
    const own = [
      ...new Set([...(findingsById.get(id) ?? []), ...sharedFindings.filter((finding) => isCountedIn(draft, finding))]),
    ];
    const strip = withIncidents(draft.strip, incidentsById.get(id) ?? [], nowMs);
    const row = { ...draft, service: graph.serviceOf(id) ?? id, now, strip, findings: own.map(({ key }) => key) };
    if (absent.has(parseSubject(id).node)) return ofAbsentMachine(row);
    if (own[0] === undefined) return row;
    const isHarmed = row.check !== undefined && own.some(harmsVisitors);
    return { ...withFinding(row, own[0]), ...(isHarmed && { works: false }) };
  };
}

/** Returns a function that gives the position of a service's group in the list. */
function rankerOf({ checks }: ServiceSources, connected: ReadonlySet<string>): (service: ServiceStatus) => number {
  const builtIn = new Set(checks.checks.flatMap(({ name, cause }) => (cause === undefined ? [] : name)));
  return ({ id, tone, works, check }) => {
    if (tone === 'critical' || tone === 'warning') return Number(tone === 'warning');
    if (works !== true) return works === false ? 2 : 7;
    if (check !== undefined) return builtIn.has(check.name) ? 5 : 3;
    return connected.has(id) || !id.endsWith('.service') ? 4 : 6;
  };
}

function caveatsOf({ hosts, workloads, checks, graph }: ServiceSources, omitted: number): string[] {
  const unpublished = hosts.machines.reduce((sum, machine) => sum + machine.omitted, 0);
  return [
    workloads.state === 'forbidden' ? 'Starling has no right to list the workloads.' : '',
    workloads.state === 'waiting' ? 'Waiting for the Kubernetes API ...' : '',
    unpublished > 0 ? `${unpublished} more services run on hosts whose list is full.` : '',
    hosts.omittedMachines > 0
      ? `Of ${hosts.omittedMachines} more machines, only the services with a fault or a connection are listed. A search by name finds the others.`
      : '',
    omitted > 0 ? `${omitted} more services are left out. A search by name finds them.` : '',
    graph.isTruncated
      ? 'The network has too many connections for one list, so some services that are known only from a connection are missing.'
      : '',
    checks.unlisted?.text ?? '',
  ].filter((text) => text !== '');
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

/** The last list of a machine that does not report says nothing about the present. */
function ofAbsentMachine({ time: _time, ...row }: ServiceStatus): ServiceStatus {
  const unknown = { state: 'unknown', now: 'unknown: its machine does not report', cpuCores: null, memoryBytes: null };
  const strip = `${row.strip.slice(0, -1)}0`;
  return { ...row, ...unknown, tone: 'info', works: row.works === null ? null : false, strip };
}

/** A requested stop sends no message by itself, but is an outage once it has victims. */
function isNote({ isQuiet, role }: Finding): boolean {
  return isQuiet === true && role !== 'cause';
}

/** Returns true if a finding is about the requests of several sites that a router counts together, and the row is such a site. */
function isCountedIn({ check }: Draft, { evidence }: Finding): boolean {
  return check !== undefined && String(evidence['countedSites']).split(',').includes(check.name);
}

/** An outlook, such as a certificate that expires next week, leaves a site working. */
function harmsVisitors(finding: Finding): boolean {
  return finding.statement?.timing !== 'outlook' && !isNote(finding);
}

/** A finding is newer than the list of a host, so the finding decides if the list still says that all is well. */
function withFinding(row: ServiceStatus, finding: Finding): ServiceStatus {
  const tone = isNote(finding) && row.tone !== 'critical' ? 'warning' : finding.severity;
  if (row.tone !== 'good' && row.state !== 'unknown') return { ...row, tone, works: row.works ?? false };
  const isDown = kindOf(finding.cause).effect === 'stops' && row.check === undefined;
  const { statement, name } = finding;
  const subjects = [row.name, `${row.name} on ${name}`, `the site ${row.name}`, `the site ${row.name} on ${name}`];
  const isAboutRow = statement !== undefined && subjects.includes(statement.subject);
  const now = printable(isAboutRow ? describePredicate(statement, 'present') : finding.text);
  const { time: _time, ...untimed } = row;
  return { ...untimed, tone, state: isDown ? 'fails' : 'has a problem', now, works: !isDown };
}
