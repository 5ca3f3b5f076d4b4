/** `starling status NAME`: what is wrong with one machine or service, who needs it, and what it needs. */
import { findNodes, isProgram, listOf, printable, printableJson, stateText } from '@starling/contract';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import {
  describeOpening,
  describeQuietReason,
  explainQuiet,
  type Finding,
  type GraphResponse,
  linesOfRow,
  partsOfServices,
  rowsOfIncident,
  type ServicesResponse,
  type ServiceStatus,
} from '@starling/monitor/api';
import { parseSubject } from '@starling/monitor/cli';
import { UnknownPathError } from '../gateway-client.ts';
import { formatTable } from '../table.ts';
import { timeOf } from '../terminal.ts';
import { CommandError, commandExitCodes } from '../usage.ts';
import type { MonitorClient } from './monitor-client.ts';

type Subject = GraphResponse['subjects'][number];
type Edge = GraphResponse['edges'][number];

/** One machine or service with its neighbours in the graph. `--json` prints this object. */
export interface StatusOfOne extends Pick<GraphResponse, 'subjects' | 'isTruncated'> {
  readonly name: string;
  /** The services of this name, as the web UI lists them. Empty for a machine. */
  readonly services: readonly ServiceStatus[];
  /** Sentences about what `services` lacks. */
  readonly caveats: readonly string[];
  /** The findings about the machine or service, and their causes. */
  readonly findings: readonly Finding[];
  readonly neededBy: readonly Edge[];
  readonly needs: readonly Edge[];
  /** The ids of the subjects that need the machine or service only through other subjects. */
  readonly indirectlyNeededBy: readonly string[];
}

type ServiceList = Pick<ServicesResponse, 'services' | 'caveats'>;

export interface StatusRequest {
  readonly api: MonitorClient;
  readonly name: string;
  readonly all: boolean;
  readonly json: boolean;
}

const maxRows = 30;
const noServices: ServiceList = { services: [], caveats: [] };
const serviceTypes: readonly string[] = ['check', 'job', 'unit', 'workload'];

/** Returns the exit code. */
export async function printStatusOfOne(
  { api, name, all, json }: StatusRequest,
  answer: MonitorNodesResponse,
  findings: readonly Finding[],
): Promise<number> {
  const members = findNodes(answer.nodes, name);
  // A program often has the name of the site or workload that it serves, and must not hide that service's findings.
  const list = members.every(isProgram) ? await fetchServices(api, name) : noServices;
  const isService = list.services.some((service) => hasName(service, name));
  if (members.length > 1 && !isService)
    throw new CommandError(`Several nodes match. Use an id: ${members.map(({ id }) => id).join(', ')}`);
  const node = members.length === 1 ? members[0] : undefined;
  const graph = await api.ask('getGraph', { node: isService ? undefined : node?.id });
  const status = statusOfOne(node ?? { name }, graph, findings, list);
  const state = node === undefined ? undefined : stateText(node);
  process.stdout.write(json ? `${printableJson(status)}\n` : formatStatusOfOne(status, state, answer.asOf.time, all));
  return status.findings.every(({ isQuiet }) => isQuiet === true) ? commandExitCodes.done : commandExitCodes.unhealthy;
}

function fetchServices(api: MonitorClient, name: string): Promise<ServiceList> {
  return api.ask('listServices', { name }).catch((error: unknown) => {
    if (!(error instanceof UnknownPathError)) throw error;
    return { services: [], caveats: ['The node does not list services. Ask a full node with --from.'] };
  });
}

/** The name of a systemd unit may be given without its suffix. */
function matchesName(text: string, name: string): boolean {
  return name !== '' && [name, `${name}.service`].includes(text);
}

function hasName(service: ServiceStatus, name: string): boolean {
  return matchesName(service.name, name) || matchesName(parseSubject(service.id).name, name);
}

/** @param chosen a node, or without `id` the name of a check, job, unit or workload */
export function statusOfOne(
  { id, name }: { readonly id?: string; readonly name: string },
  { subjects, edges, isTruncated }: GraphResponse,
  findings: readonly Finding[],
  list: ServiceList = noServices,
): StatusOfOne {
  const isChosen = (subject: Subject): boolean =>
    id === undefined ? serviceTypes.includes(subject.type) && matchesName(subject.name, name) : subject.node === id;
  const services = list.services.filter((service) => hasName(service, name));
  const own = new Set([...subjects.filter(isChosen), ...services].map((subject) => subject.id));
  if (id === undefined && own.size === 0)
    throw new CommandError(
      [
        `No machine, check, job or unit is named "${printable(name)}". \`starling status\` lists the machines.`,
        ...list.caveats.map(printable),
      ].join('\n'),
    );
  const byId = new Map(subjects.map((subject) => [subject.id, subject]));
  const typeOf = (subject: string): string => byId.get(subject)?.type ?? '';
  // A failing path has its own finding, and every service needs its machine, its zone and DNS.
  const isPlain = ({ from, to }: Edge): boolean =>
    [from, to].some((subject) => ['path', 'zone', 'resolver'].includes(typeOf(subject))) ||
    (byId.get(from)?.node === byId.get(to)?.node && typeOf(to) === 'machine');
  const shown = edges.filter((edge) => !isPlain(edge));
  const neededBy = shown.filter(({ from, to }) => own.has(to) && !own.has(from));
  const isInner = ({ to, origin }: Edge): boolean => own.has(to) && (origin === 'built-in' || typeOf(to) === 'unit');
  const needs = shown.filter((edge) => own.has(edge.from) && !isInner(edge));
  const above = dependentsOf(neededBy, shown);
  const direct = new Set(neededBy.map(({ from }) => from));
  const indirectlyNeededBy = [...above].filter((subject) => !own.has(subject) && !direct.has(subject));
  const mentioned = new Set([...own, ...above, ...needs.map(({ to }) => to)]);
  // The findings about the paths from and to the chosen subjects concern them too.
  const paths = edges.flatMap(({ from, to }) => (own.has(from) && ['path', 'endpoint'].includes(typeOf(to)) ? to : []));
  // The closed port of a unit concerns the unit. A check stands alone, because one port may serve several sites.
  const units = id === undefined ? [...own].filter((subject) => typeOf(subject) !== 'check') : [];
  const keys = new Set([
    ...services.flatMap((service) => service.findings),
    ...[...own, ...partsOfServices(units, edges), ...paths].flatMap((subject) => byId.get(subject)?.findings ?? []),
  ]);
  const concerning = findings.filter(({ key, subject }) => keys.has(key) || subject.nodes.includes(id ?? ''));
  const causes = findings.filter(({ key }) => concerning.some(({ causeKey }) => causeKey === key));
  return {
    name,
    services,
    caveats: list.caveats,
    findings: [...new Set([...causes, ...concerning])],
    neededBy,
    needs,
    indirectlyNeededBy,
    subjects: subjects.filter((subject) => mentioned.has(subject.id)),
    isTruncated,
  };
}

/** Returns the subjects at the start of the given edges, and all subjects that need them over edges that are in use. */
function dependentsOf(first: readonly Edge[], edges: readonly Edge[]): Set<string> {
  const dependents = new Map<string, string[]>();
  for (const { from, to, state } of edges)
    if (state !== 'idle' && dependents.get(to)?.push(from) === undefined) dependents.set(to, [from]);
  const above = new Set(first.flatMap(({ from, state }) => (state === 'idle' ? [] : from)));
  for (const subject of above) for (const dependent of dependents.get(subject) ?? []) above.add(dependent);
  return new Set([...first.map(({ from }) => from), ...above]);
}

/** @param state the state of a machine's node, such as `reporting` */
export function formatStatusOfOne(status: StatusOfOne, state: string | undefined, now: string, all: boolean): string {
  const { name, findings, neededBy, needs, indirectlyNeededBy, subjects, isTruncated } = status;
  const byId = new Map(subjects.map((subject) => [subject.id, subject]));
  const textOf = (id: string): string =>
    `${byId.get(id)?.type === 'check' ? 'the check ' : ''}${printable(byId.get(id)?.text ?? id)}`;
  const section = (title: string, edges: readonly Edge[]): string => {
    if (edges.length === 0) return `\n${title}: nothing that Starling knows of.\n`;
    const sorted = [...edges].sort((a, b) => Number(b.state === 'failing') - Number(a.state === 'failing'));
    const rows = sorted.map((edge) => [`  ${textOf(edge.from)}`, `needs ${textOf(edge.to)}`, edge.state, edge.origin]);
    const omitted = all ? 0 : Math.max(0, rows.length - maxRows);
    const more = omitted === 0 ? '' : `  ... and ${omitted} more (--all shows them)\n`;
    return `\n${title}:\n${formatTable(rows.slice(0, rows.length - omitted))}${more}`;
  };
  // Checks and jobs come first, because people know them by name.
  const isNamed = (id: string): number => Number(['check', 'job'].includes(byId.get(id)?.type ?? ''));
  const indirect = [...indirectlyNeededBy].sort((a, b) => isNamed(b) - isNamed(a)).map(textOf);
  const count = findings.length === 0 ? 'no finding' : `${findings.length} finding${findings.length === 1 ? '' : 's'}`;
  return [
    `${printable(name)}: ${state === undefined ? '' : `${state}, `}${count}\n`,
    formatServices(status, now, all),
    ...findings.map(
      // This list is about one machine or service, so each line leaves out the harm and the leads of the whole incident.
      ({ harm: _harm, leads: _leads, ...finding }) =>
        `  ${(finding.isQuiet ? 'note' : finding.severity).padEnd(8)}  ${describeOpening([finding], now)}\n${detailLines(finding)}`,
    ),
    section('Needed by', neededBy),
    indirect.length === 0 ? '' : `  and through these: ${all ? indirect.join(', ') : listOf(indirect)}\n`,
    section('Needs', needs),
    isTruncated ? '\nThe graph is too large for one answer, so some edges are missing.\n' : '',
  ].join('');
}

function formatServices({ services, caveats }: StatusOfOne, now: string, all: boolean): string {
  const rows = (all ? services : services.slice(0, maxRows)).map((service) => [
    `  ${printable(service.place)}`,
    printable(service.time === undefined ? service.now : `${service.now} ${timeOf(service.time, now)}`),
  ]);
  const more =
    services.length > rows.length ? [`... and ${services.length - rows.length} more (--all shows them)`] : [];
  return (
    (rows.length === 0 ? '' : formatTable(rows)) +
    [...more, ...caveats].map((line) => `  ${printable(line)}\n`).join('')
  );
}

/** Returns the rows of a finding. For a note, it also says why the note sends no message of its own, and what to do. */
function detailLines(finding: Finding): string {
  const reasons = explainQuiet([finding]).flatMap((reason) => [
    describeQuietReason(reason),
    reason.remedy.replaceAll('`', '"'),
  ]);
  return [...rowsOfIncident([finding]).flatMap(linesOfRow), ...reasons]
    .map((line) => `${' '.repeat(12)}${line}\n`)
    .join('');
}
