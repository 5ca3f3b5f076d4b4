/**
 * Spreads every fault upwards, to the subjects that need the faulty subject, and records the evidence along the way. A
 * subject holds a bounded number of faults, so the cost is linear in the number of edges, and a cycle cannot keep a fault
 * spreading.
 */
import type { Finding } from '@starling/contract';
import type { KindOf } from '../../finding-kind.js';
import {
  datingLags,
  doubtOf,
  doubts,
  type Fault,
  harmDeadlineOf,
  harmDelays,
  isFailing,
  stoppedSubjectsOf,
} from './evidence.js';
import { type Graph, linkQualityOf } from './graph.js';
import { anyDiskOf, type Need, parseSubject, type SubjectId, subjectId } from './subject.js';

const maxFaultsPerSubject = 8;
const maxOwnNeeds = 32;
const maxRestartingMembers = 16;

interface Pool {
  /** The members that are not known to have stopped, and that accept connections. */
  readonly running: Set<SubjectId>;
  /** The running members that a failed check probes. */
  readonly failingChecks: Set<SubjectId>;
  /** For each fault, the running members that it has reached. */
  readonly reached: Map<Finding, Set<SubjectId>>;
  /** The Unix time of the stop of each member whose stop is only suspected, and may be a mere restart. */
  readonly restarting: Map<SubjectId, number>;
}

interface Dependent {
  readonly subject: SubjectId;
  readonly need: Need;
  readonly pool: Pool | undefined;
}

/**
 * Returns the faults that reach each subject. If there are too many, the newest faults are kept.
 * @param tops the subjects up to which the faults spread
 */
export function spreadFaults(
  findings: readonly Finding[],
  graph: Graph,
  kindOf: KindOf,
  tops: readonly SubjectId[],
): Map<SubjectId, Fault[]> {
  const dependents = dependentsOf(tops, graph, memberStatesOf(findings, graph, kindOf));
  const faultsAt = new Map<SubjectId, Fault[]>();
  const startOf = ({ since }: Finding): number => (since === null ? Number.MAX_SAFE_INTEGER : Date.parse(since));
  for (const cause of [...findings].sort((a, b) => startOf(b) - startOf(a))) {
    const doubt = doubtOf(cause, kindOf);
    if (doubt === null) continue;
    const queue = originsOf(
      { cause, doubt, isRemote: false, harmDeadlineMs: harmDeadlineOf(cause, graph, kindOf) },
      graph,
    );
    const unreachedPort = portBehindPath(cause);
    for (const [subject, fault] of queue) {
      if (!addFault(faultsAt, subject, fault)) continue;
      if (subject !== cause.about && graph.workedAtMs(subject) === Number.POSITIVE_INFINITY) continue;
      for (const { subject: dependent, need, pool } of dependents.get(subject) ?? []) {
        if (fault.isFailedProbe === true && need.isTarget === true) continue;
        // A broken path to a port does not harm the clients that still reach the port.
        if (subject === unreachedPort && need.state === 'working') continue;
        const passed = passOver(need, isAnyDisk(subject) ? { ...fault, doubt: doubts.possible } : fault);
        queue.push([dependent, pool === undefined ? passed : passPool(pool, subject, passed)]);
      }
    }
  }
  return faultsAt;
}

/** Returns the server's port if the finding is about a path on which clients cannot reach that port. */
function portBehindPath({ about = '', evidence }: Finding): SubjectId | undefined {
  const { type, node } = parseSubject(about);
  return type === 'path' ? subjectId('port', node, String(evidence['port'])) : undefined;
}

/** Returns the subjects at which a fault starts to spread. */
function originsOf(fault: Fault, graph: Graph): [SubjectId, Fault][] {
  const id = fault.cause.about ?? '';
  const origins: [SubjectId, Fault][] = [[id, fault]];
  const anyDisk = anyDiskOf(id);
  if (anyDisk !== undefined) origins.push([anyDisk, { ...fault, doubt: doubts.possible, isFailedProbe: true }]);
  // A lossy or slow link lets most requests through, so it explains no outage.
  const { type, node, name } = parseSubject(id);
  if (type === 'path' && node !== '' && name === '') origins.push([linkQualityOf(node), { ...fault, isPartial: true }]);
  for (const need of graph.needsOf(id))
    if (need.isTarget === true) origins.push([need.subject, { ...fault, isFailedProbe: true }]);
  return origins;
}

function isAnyDisk(subject: SubjectId): boolean {
  const { type, name } = parseSubject(subject);
  return type === 'disk' && name === '';
}

/** Returns false if the subject has no room for the fault, or already has the fault with evidence that is no weaker. */
function addFault(faultsAt: Map<SubjectId, Fault[]>, subject: SubjectId, fault: Fault): boolean {
  const faults = faultsAt.get(subject) ?? [];
  faultsAt.set(subject, faults);
  // Count failed probes and partial faults separately, or the many checks of one port would displace their cause.
  const alike = faults.filter(
    ({ isFailedProbe, isPartial }) => isFailedProbe === fault.isFailedProbe && isPartial === fault.isPartial,
  );
  const known = faults.filter(({ cause, isPartial }) => cause === fault.cause && isPartial === fault.isPartial);
  const isFull = known.length === 0 && alike.length >= maxFaultsPerSubject && fault.cause.about !== subject;
  if (
    isFull ||
    known.some(({ doubt, harmDeadlineMs }) => doubt <= fault.doubt && harmDeadlineMs >= fault.harmDeadlineMs)
  )
    return false;
  faults.push(fault);
  return true;
}

/** Returns a fault as it arrives at the subject that has the need. */
function passOver(need: Need, fault: Fault): Fault {
  const { cause, doubt, isRemote, harmDeadlineMs, isGuess, isAssumed, isPartial, isBehindWorkingEdge } = fault;
  const { origin = 'built-in', failingSinceMs } = need;
  const isUnproven = origin === 'learned' || need.isAssumed === true;
  const doubtOfEdge = need.isGuess === true ? doubts.possible : isUnproven ? doubts.probable : doubts.certain;
  // A cache or an open connection can delay the harm. The edge then fails later, and points at what stops its server.
  // A pool is built to try servers that are away, and the start of a wait is the start of one request only.
  const isPointedAt = doubt === doubts.certain && need.pool === undefined && need.state === 'failing';
  const edgeDeadlineMs = failingSinceMs === undefined ? harmDeadlineMs : failingSinceMs + harmDelays.usualMs;
  const extendedMs = isPointedAt ? Math.max(harmDeadlineMs, edgeDeadlineMs) : harmDeadlineMs;
  const isEdgeToServer = origin === 'learned' && parseSubject(need.subject).type !== 'unit';
  const isBehindSilentEdge = isEdgeToServer ? !isFailing(need) : fault.isBehindSilentEdge;
  return {
    cause,
    doubt: Math.max(doubt, doubtOfEdge),
    isRemote: isRemote || origin !== 'built-in',
    // A guess extends nothing, and is refuted if the victim has worked while the edge was failing.
    harmDeadlineMs: need.isGuess === true ? Math.min(harmDeadlineMs, edgeDeadlineMs) : extendedMs,
    ...((isGuess === true || need.isGuess === true) && { isGuess: true }),
    ...((isAssumed === true || need.isAssumed === true) && { isAssumed: true }),
    ...(isPartial === true && { isPartial }),
    ...((isBehindWorkingEdge === true || need.state === 'working') && { isBehindWorkingEdge: true }),
    ...(isBehindSilentEdge === true && { isBehindSilentEdge }),
  };
}

/**
 * Returns a fault as it leaves a pool. The fault is partial until it has reached every running member. A member that keeps
 * its clients waiting or fails its check still runs, and its unknown cause may be enough to break the whole pool. Only the
 * failed checks of the members count together, because these checks claim no cause.
 */
function passPool({ running, failingChecks, reached, restarting }: Pool, member: SubjectId, fault: Fault): Fault {
  if (fault.isPartial === true) return fault;
  const isCheck = parseSubject(fault.cause.about ?? '').type === 'check';
  const members = reached.get(fault.cause) ?? new Set(isCheck ? failingChecks : []);
  // A later restart of one member must not turn an old fault of another member into the cause of an outage.
  const togetherUntilMs = Date.parse(fault.cause.since ?? '') + datingLags.measuredMs;
  const later = [...restarting].filter(([, sinceMs]) => sinceMs > togetherUntilMs);
  const isNeeded = running.has(member) || later.some(([other]) => other === member);
  reached.set(fault.cause, isNeeded ? members.add(member) : members);
  return members.size < running.size + later.length ? { ...fault, isPartial: true } : fault;
}

/**
 * A member has `stopped` if it, its machine or another of its built-in needs is known to have stopped. If the stop is
 * only suspected, the state is an object with the Unix time of that stop.
 */
type MemberState = 'stopped' | 'fails-check' | 'no-finding' | { readonly suspectedSinceMs: number };

function memberStatesOf(findings: readonly Finding[], graph: Graph, kindOf: KindOf): (id: SubjectId) => MemberState {
  const stopped = stoppedSubjectsOf(findings, kindOf);
  const targets = [...stopped].flatMap((id) => graph.needsOf(id).filter(({ isTarget }) => isTarget === true));
  const probed = new Set(targets.map(({ subject }) => subject));
  const isBuiltIn = ({ origin = 'built-in', isAssumed }: Need): boolean => origin === 'built-in' && isAssumed !== true;
  const suspicions = findings.filter(({ suspicion, since }) => suspicion === 'early' && since !== null);
  const suspectedMs = new Map(suspicions.map(({ about, since }) => [about, Date.parse(since ?? '')]));
  return (member) => {
    const stops = [...graph.reachableFrom([member], maxOwnNeeds, isBuiltIn)].filter((id) => stopped.has(id));
    const startsMs = stops.flatMap((id) => suspectedMs.get(id) ?? []);
    if (stops.length > 0)
      return startsMs.length < stops.length ? 'stopped' : { suspectedSinceMs: Math.min(...startsMs) };
    return probed.has(member) ? 'fails-check' : 'no-finding';
  };
}

/** Reverses the edges of the part of the graph that the given subjects need. */
function dependentsOf(
  tops: readonly SubjectId[],
  graph: Graph,
  stateOf: (member: SubjectId) => MemberState,
): Map<SubjectId, Dependent[]> {
  const dependents = new Map<SubjectId, Dependent[]>();
  for (const subject of graph.reachableFrom(tops)) {
    const pools = new Map<string, Pool>();
    const needs = graph.needsOf(subject);
    const failing = new Set(needs.filter(({ state }) => state === 'failing').map((need) => need.subject));
    for (const need of needs) {
      if (need.state === 'idle' || (need.isGuess === true && !isFailing(need))) continue;
      let pool: Pool | undefined;
      if (need.pool !== undefined) {
        pool = pools.get(need.pool) ?? {
          running: new Set(),
          failingChecks: new Set(),
          reached: new Map(),
          restarting: new Map(),
        };
        pools.set(need.pool, pool);
        const state = failing.has(need.subject) ? 'stopped' : stateOf(need.subject);
        if (typeof state === 'object' && pool.restarting.size < maxRestartingMembers)
          pool.restarting.set(need.subject, state.suspectedSinceMs);
        if (state === 'no-finding' || state === 'fails-check') pool.running.add(need.subject);
        if (state === 'fails-check') pool.failingChecks.add(need.subject);
      }
      const list = dependents.get(need.subject) ?? [];
      dependents.set(need.subject, list);
      list.push({ subject, need, pool });
    }
  }
  return dependents;
}
