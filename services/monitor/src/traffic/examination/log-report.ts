/** Makes the part of a service's report that comes from its log. */
import { decodeOwner } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { type Need, parseSubject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { addressesOf } from '../../machine/container-names.ts';
import type { Machine } from '../../machine/machine.ts';
import { isContainerUnit, publicUnitName } from '../../machine/unit-names.ts';
import { reportLimits, type ServiceReport } from '../common/service-reports.ts';
import { distinct, type FoundLine, type LogJudge, type RelayedLine, reportedLines } from './log-judge.ts';
import { edgesOf, portsOf, programAt } from './services.ts';

export type LogReport = Pick<ServiceReport, 'hasLog' | 'errors' | 'logSource' | 'namedPorts' | 'gaps'>;

export interface LogQuestion {
  readonly unit: string;
  readonly state: ServiceReport['state'];
  /** True if the service has far more connections than usual, so that a single new warning may say why it fails. */
  readonly isCrowded?: boolean;
  readonly symptomAtMs: number;
  readonly nowMs: number;
  /** The units of this machine that have open connections. */
  readonly clientUnits: ReadonlySet<string>;
  readonly graph: Graph;
}

interface Server {
  readonly port: number;
  readonly program: string;
  readonly subject?: SubjectId;
}

/** Lower numbers, such as 443, also occur in URLs and as line numbers, so they do not show whom a service calls. */
const firstDistinctPort = 1_024;

export async function reportOnLog(
  logs: LogJudge,
  { unit, state, isCrowded, symptomAtMs, nowMs, clientUnits, graph }: LogQuestion,
  { machine, network, self }: Pick<FeatureContext, 'machine' | 'network' | 'self'>,
): Promise<LogReport> {
  const result = await (state === 'ended'
    ? logs.lastErrors(unit, symptomAtMs, nowMs)
    : logs.newErrors(unit, symptomAtMs, nowMs, isCrowded));
  const own = result.ok ? result.value : [];
  // The sockets of a container are not the sockets of its machine.
  if (!isContainerUnit(unit)) logs.noteRelayed(unit, await withAuthors(own, machine));
  const errors = distinct([...(state === 'ended' ? [] : logs.relayedFrom(unit)), ...own]);
  if (!result.ok && errors.length === 0)
    return { hasLog: false, errors: [], namedPorts: [], gaps: [{ part: 'log', reason: result.reason }] };
  const names = ({ text, upstream, endpoint }: FoundLine, server: Server): boolean =>
    (upstream === String(server.port) || namesServer(text, server.port, server.program)) &&
    !isStaleAddress(endpoint, server, machine);
  const records = { record: network.record.bind(network) };
  const serversOf = (needs: readonly Need[]): Server[] =>
    needs.flatMap((need) =>
      portsOf(need).map((port) => ({ port, program: programAt(need.subject, records), subject: need.subject })),
    );
  // The kernel may never have named this unit as a client, so the port of any server of the machine counts too.
  const ofMachine = ['', ...clientUnits].flatMap((client) => graph.needsOf(subjectId('unit', self.id, client)));
  const named = [
    ...serversOf(edgesOf(subjectId('unit', self.id, unit), graph)),
    ...serversOf(ofMachine).flatMap(({ port }) => (port >= firstDistinctPort ? { port, program: '' } : [])),
  ].filter((server) => errors.some((line) => names(line, server)));
  // The line that names a server says most, so that line is quoted.
  const namesAny = (line: FoundLine): number => Number(named.some((server) => names(line, server)));
  errors.sort((a, b) => namesAny(b) - namesAny(a));
  return {
    hasLog: errors[0]?.lacksPast !== true,
    ...reportedLines(errors),
    namedPorts: [...new Set(named.map(({ port }) => port))].slice(0, reportLimits.ports),
  };
}

/**
 * PHP-FPM keeps no log of its scripts, and hands their errors to the web server. Returns such lines with the unit behind the
 * Unix socket that they came from. Apache does not name the socket, and nginx may know the socket only by a link, so the only
 * service with a socket of PHP counts too.
 */
async function withAuthors(lines: readonly FoundLine[], machine: Machine): Promise<RelayedLine[]> {
  const relayed = lines.filter(({ upstream }) => upstream === '' || upstream?.startsWith('/') === true);
  const sockets = relayed.length === 0 ? undefined : await machine.unixSockets.read();
  const listeners = sockets?.ok === true ? sockets.value : [];
  return relayed.flatMap((line) => {
    const named = listeners.filter(({ path }) => path === line.upstream);
    const candidates = named.length > 0 ? named : listeners.filter(({ path }) => path.includes('php'));
    const [author = '', other] = new Set(candidates.map(({ unit }) => publicUnitName(unit)));
    return author === '' || other !== undefined ? [] : { author, line };
  });
}

/**
 * Returns true if a line has the port of a running container, but another address. nginx keeps the address that a container
 * had before a deployment, and that fault is not the container's.
 */
function isStaleAddress(endpoint: string | undefined, { port, subject = '' }: Server, machine: Machine): boolean {
  const [address = '', calledPort] = endpoint?.split(':') ?? [];
  const { name } = parseSubject(subject);
  if (calledPort !== String(port) || !isContainerUnit(name)) return false;
  const containers = machine.namespaces.ofContainers()?.filter(({ owner }) => owner === name) ?? [];
  const addresses = containers.flatMap(({ pid }) => addressesOf(machine, pid));
  return addresses.length > 0 && !addresses.includes(address);
}

/** Errors are called new only if the node has compared them with the time before the symptom. */
export function describeErrors(report: ServiceReport | undefined): string {
  return report?.hasLog === false ? 'logs errors' : 'logs new errors';
}

/** Returns true if a line has the port of a server after a host or the word "port", or has the name of its program. */
export function namesServer(line: string, port: number, program: string): boolean {
  const word = decodeOwner(program).programWord;
  const byPort = `(?:[a-z\\]]:|\\bport[ =:]+|\\((?:ADDRESS|\\*{3}), )${port}\\b`;
  return new RegExp(word === undefined ? byPort : `${byPort}|\\b${word}`, 'i').test(line);
}
