/**
 * Lets the severity of an ended service follow the harm that it does. A stop on request is a note until it has a victim.
 * A crash is a warning while all known clients are seen to be served by another server. A crash without known clients
 * stays critical, because its clients may be outside the network.
 */
import { listOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { factsOf, type Finding } from '@starling/monitor/api';
import { withClause } from '../findings/finder.ts';
import { type Exception, holds } from '../findings/exceptions.ts';
import { isFailing } from './evidence.ts';
import { type Fault, type GroupingContext, stoppedSubjectsIn, withFinding } from './fault.ts';
import type { Graph } from './graph.ts';
import { parseSubject, type SubjectId } from './subject.ts';
import { withQuietIf } from '../findings/quiet.ts';

const maxSubjectsBelowChecks = 10_000;
/** A router counts a request that hangs only when its visitor gives up. */
const countingDelayMs = 60_000;

const checkJudgesUnknownClient: Exception<{
  readonly fault: Fault;
  readonly isBelowCheck: (id: SubjectId) => boolean;
}> = {
  name: 'check-judges-unknown-client',
  reason:
    'An unknown program on the machine of the shop keeps trying a stopped Redis. It is a script or the shop itself, so the check of the shop shows whether anybody is harmed.',
  mends: 'Seeds: 6 of the 589 seeds from 300001 get a wrong answer without it.',
  applies: ({ fault, isBelowCheck }) => fault.facts.clients === 'unknown' && isBelowCheck(fault.subject.id),
};

const servedCrashStaysWarning: Exception<Finding> = {
  name: 'served-crash-stays-warning',
  reason:
    'app-1 crashed, its clients moved to app-2, and their old edges were forgotten an hour later, which is no new harm.',
  mends: 'Seeds: 2 of the 589 seeds from 300001 get a wrong answer without it.',
  applies: (previous) => factsOf(previous).servedBy !== undefined,
};

export const harmExceptions = [checkJudgesUnknownClient, servedCrashStaysWarning] as const;

/** Returns a function that recognizes the failed attempts of an unknown program below a check that has a result. */
export function harmlessAttemptsIn(
  faults: readonly Fault[],
  { graph, exceptions }: GroupingContext,
): (fault: Fault) => boolean {
  let belowChecks: ReadonlySet<SubjectId> | undefined;
  const judgedChecks = (): SubjectId[] => {
    const failed = new Set(faults.flatMap(({ kind, subject }) => (kind.isHarm === true ? subject.id : [])));
    return graph
      .watchedSubjects()
      .filter((check) => failed.has(check) || graph.workedAtMs(check) === Number.POSITIVE_INFINITY);
  };
  const isBelowCheck = (id: SubjectId): boolean =>
    (belowChecks ??= graph.reachableFrom(judgedChecks(), maxSubjectsBelowChecks)).has(id);
  return (fault) => holds(checkJudgesUnknownClient, { fault, isBelowCheck }, exceptions);
}

/**
 * Lowers the findings about ports and units whose clients have another server, and names that server's machine in the
 * fact `servedBy`. A victim keeps its own severity, so an incident with a failed check stays critical.
 */
export function withServedClients(
  faults: readonly Fault[],
  nameOf: (node: NodeId) => string,
  { graph, history, exceptions }: GroupingContext,
): readonly Fault[] {
  const stopped = stoppedSubjectsIn(faults);
  const outcomes = new Map<SubjectId, Takeover[]>();
  for (const port of stopped) {
    // The clients of a container need its unit, and not a port of the machine.
    if (!['port', 'unit'].includes(parseSubject(port).type)) continue;
    const takeovers = takeoversOf(port, graph, stopped);
    for (const id of [port, ...graph.unitsBehind(port)]) outcomes.set(id, [...(outcomes.get(id) ?? []), ...takeovers]);
  }
  const formerServersOf = ({ key }: Finding): string | undefined => {
    const previous = history.previous(key);
    return previous && holds(servedCrashStaysWarning, previous, exceptions) ? factsOf(previous).servedBy : undefined;
  };
  const isAgreed = agreementOf(faults, graph);
  return faults.map((fault) => {
    const { finding } = fault;
    const takeovers = outcomes.get(fault.subject.id) ?? [];
    if (fault.kind.effect !== 'stops' || takeovers.some(({ servers }) => servers.length === 0)) return fault;
    const machines = new Set(takeovers.flatMap(({ servers }) => servers.map((id) => nameOf(parseSubject(id).node))));
    const servedBy = takeovers.some(({ isGuess }) => !isGuess)
      ? listOf([...machines].sort())
      : formerServersOf(finding);
    if (servedBy === undefined || fault.facts.servedBy !== undefined) return fault;
    const served: Finding = { ...finding, severity: 'warning', evidence: { ...finding.evidence, servedBy } };
    return withFinding(fault, isAgreed(fault) ? withClause(served, `its clients are served by ${servedBy}`) : served);
  });
}

/**
 * Returns a test for whether the probes and the real requests above a stopped server agree that its clients are served.
 * Sockets show only that another server works too, while a share of the requests may still go to the stopped server. So a
 * site above that server must have been seen to work since, and no such site may show a fault.
 */
function agreementOf(faults: readonly Fault[], graph: Graph): (fault: Fault) => boolean {
  const below = (checks: readonly SubjectId[]): ReadonlySet<SubjectId> =>
    graph.reachableFrom(checks, maxSubjectsBelowChecks);
  let doubted: ReadonlySet<SubjectId> | undefined;
  return ({ subject, startMs }) => {
    doubted ??= below([
      ...faults.flatMap((fault) =>
        fault.kind.isSymptom === true && fault.subject.type === 'check' ? fault.subject.id : [],
      ),
      ...graph.watchedSubjects().filter((check) => graph.servedAtMs(check) === Number.NEGATIVE_INFINITY),
    ]);
    if (doubted.has(subject.id)) return false;
    const hasWorked = (check: SubjectId): boolean =>
      (graph.servedAtMs(check) ?? graph.workedAtMs(check) ?? 0) > startMs + countingDelayMs;
    return below(graph.watchedSubjects().filter(hasWorked)).has(subject.id);
  };
}

/**
 * Lowers the absence of a machine that has announced it, unless a client of the machine has no other server. A machine that
 * has said farewell is then a warning, and an ephemeral machine is a note.
 */
export function withAnnouncedAbsences(faults: readonly Fault[], graph: Graph): readonly Fault[] {
  const absences = faults.filter(({ kind }) => kind.class === 'absence');
  const portsOf = ({ subject }: Fault): SubjectId[] => graph.clientsOf(subject.id);
  const announced = new Set(absences.filter(({ facts }) => facts.ended !== undefined));
  if (announced.size === 0) return faults;
  const stopped = new Set([...stoppedSubjectsIn(faults), ...absences.flatMap(portsOf)]);
  return faults.map((fault) => {
    if (!announced.has(fault)) return fault;
    const takeovers = portsOf(fault).flatMap((port) => takeoversOf(port, graph, stopped));
    if (takeovers.some(({ servers }) => servers.length === 0)) return fault;
    const finding = withQuietIf(fault.finding, { 'ephemeral-machine': fault.facts.ended === 'ephemeral' });
    return withFinding(fault, { ...finding, severity: 'warning' });
  });
}

/** The servers that work for one client in place of a stopped server. */
interface Takeover {
  readonly servers: readonly SubjectId[];
  readonly isGuess: boolean;
}

function takeoversOf(port: SubjectId, graph: Graph, stopped: ReadonlySet<SubjectId>): Takeover[] {
  return graph.clientsOf(port).flatMap((client) => {
    const needs = graph.needsOf(client);
    const edges = needs.filter(({ subject, state, origin }) => subject === port && origin && state !== 'idle');
    if (edges.length === 0) return [];
    const broken = new Set(needs.filter(isFailing).map(({ subject }) => subject));
    const pools = new Set(edges.flatMap(({ pool }) => pool ?? []));
    const servers = needs
      .filter(({ pool, state }) => pool !== undefined && pools.has(pool) && state === 'working')
      .map(({ subject }) => subject)
      .filter((subject) => !stopped.has(subject) && !broken.has(subject));
    return { servers, isGuess: edges.every(({ isGuess }) => isGuess === true) };
  });
}
