/**
 * Spreads every fault upwards, to the subjects that need the faulty subject, and records the evidence along the way. A
 * subject holds a bounded number of faults, so the cost is linear in the number of edges, and a cycle cannot keep a fault
 * spreading.
 */
import { type Exception, type ExceptionSwitch, holds } from '../findings/exceptions.ts';
import { sharedServiceTypes } from './broad-faults.ts';
import { doubtOf, doubts, harmDeadlineOf, harmDelays, isFailing, type Link } from './evidence.ts';
import { type Fault, type GroupingContext, isDated, stoppedSubjectsIn } from './fault.ts';
import { type Graph, linkQualityOf } from './graph.ts';
import { anyDiskOf, type Need, parseSubject, type SubjectId, subjectId } from './subject.ts';

const maxFaultsPerSubject = 8;
const maxOwnNeeds = 32;

interface Pool {
  /** The members that are not known to have stopped, and that accept connections. */
  readonly running: Set<SubjectId>;
  /** The running members that a failed check probes. */
  readonly failingChecks: Set<SubjectId>;
  /** For each fault, the running members that it has reached. */
  readonly reached: Map<Fault, Set<SubjectId>>;
}

interface Dependent {
  readonly subject: SubjectId;
  readonly need: Need;
  readonly pool: Pool | undefined;
}

/** A fault that is about to pass an edge. */
interface Crossing {
  readonly link: Link;
  readonly need: Need;
}

const reachedPortIsNotCut: Exception<Crossing> = {
  name: 'reached-port-is-not-cut',
  reason:
    'A firewall keeps app-1 from the database, and app-2 still reaches the database, so the path does not harm app-2.',
  mends: 'Seeds: the search found a broken path blamed for a client that still reached the port (8cd94aa4).',
  applies: ({ link: { cause }, need }) =>
    cause.subject.type === 'path' &&
    need.state === 'working' &&
    need.subject === subjectId('port', cause.subject.node, String(cause.facts.port)),
};

const failingEdgeDelaysHarm: Exception<Crossing> = {
  name: 'failing-edge-delays-harm',
  reason:
    'DNS died at 09:00, a cache lasted until 09:10, and the shop failed together with its edge to DNS, so DNS is still the cause.',
  mends: 'Story: a dead database explains a site whose cache has lasted for two minutes',
  // A pool is built to try servers that are away, and the start of a wait is the start of one request only.
  applies: ({ link, need }) =>
    link.doubt === doubts.certain &&
    need.pool === undefined &&
    need.state === 'failing' &&
    edgeDeadlineOf(need) > link.harmDeadlineMs,
};

export const spreadExceptions = [reachedPortIsNotCut, failingEdgeDelaysHarm] as const;

/**
 * Returns the links of the faults that reach each subject. If there are too many, the newest faults are kept.
 * @param tops the subjects up to which the faults spread
 * @param untested the subjects that let a fault pass although they still count as working
 */
export function spreadFaults(
  faults: readonly Fault[],
  tops: readonly SubjectId[],
  context: GroupingContext,
  untested: ReadonlySet<SubjectId> = new Set(),
): Map<SubjectId, Link[]> {
  const { graph, exceptions } = context;
  const dependents = dependentsOf(tops, graph, memberStatesOf(faults, graph));
  const linksAt = new Map<SubjectId, Link[]>();
  const startOf = (fault: Fault): number => (isDated(fault) ? fault.startMs : Number.MAX_SAFE_INTEGER);
  const isWorking = (subject: SubjectId): boolean =>
    graph.workedAtMs(subject) === Number.POSITIVE_INFINITY && !untested.has(subject);
  for (const cause of [...faults].sort((a, b) => startOf(b) - startOf(a))) {
    const doubt = doubtOf(cause);
    if (doubt === null) continue;
    const queue = originsOf({ cause, doubt, isRemote: false, harmDeadlineMs: harmDeadlineOf(cause, context) }, graph);
    for (const [subject, link] of queue) {
      if (!addLink(linksAt, subject, link)) continue;
      if (subject !== cause.subject.id && isWorking(subject)) continue;
      for (const { subject: dependent, need, pool } of dependents.get(subject) ?? []) {
        if (link.isFailedProbe === true && need.isTarget === true) continue;
        if (holds(reachedPortIsNotCut, { link, need }, exceptions)) continue;
        const passed = passOver(need, isAnyDisk(subject) ? { ...link, doubt: doubts.possible } : link, exceptions);
        queue.push([dependent, pool === undefined ? passed : passPool(pool, need, passed)]);
      }
    }
  }
  return linksAt;
}

/** Returns the subjects at which a fault starts to spread. */
function originsOf(link: Link, graph: Graph): [SubjectId, Link][] {
  const { id, type, node, name } = link.cause.subject;
  const origins: [SubjectId, Link][] = [[id, link]];
  const anyDisk = anyDiskOf(id);
  if (anyDisk !== undefined) origins.push([anyDisk, { ...link, doubt: doubts.possible, isFailedProbe: true }]);
  // A lossy or slow link lets most requests through, so it explains no outage.
  if (type === 'path' && node !== '' && name === '') origins.push([linkQualityOf(node), { ...link, isPartial: true }]);
  for (const need of graph.needsOf(id))
    if (need.isTarget === true) origins.push([need.subject, { ...link, isFailedProbe: true }]);
  return origins;
}

function isAnyDisk(subject: SubjectId): boolean {
  const { type, name } = parseSubject(subject);
  return type === 'disk' && name === '';
}

/** Returns false if the subject has no room for the fault, or already has the fault with evidence that is no weaker. */
function addLink(linksAt: Map<SubjectId, Link[]>, subject: SubjectId, link: Link): boolean {
  const links = linksAt.get(subject) ?? [];
  linksAt.set(subject, links);
  // Count failed probes and partial faults separately, or the many checks of one port would displace their cause.
  const alike = links.filter(
    ({ isFailedProbe, isPartial }) => isFailedProbe === link.isFailedProbe && isPartial === link.isPartial,
  );
  const known = links.filter(({ cause, isPartial }) => cause === link.cause && isPartial === link.isPartial);
  const isFull = known.length === 0 && alike.length >= maxFaultsPerSubject && link.cause.subject.id !== subject;
  if (isFull || known.some(({ doubt, harmDeadlineMs }) => doubt <= link.doubt && harmDeadlineMs >= link.harmDeadlineMs))
    return false;
  links.push(link);
  return true;
}

/** Returns a fault as it arrives at the subject that has the need. */
function passOver(need: Need, link: Link, exceptions: ExceptionSwitch): Link {
  const { cause, doubt, isRemote, harmDeadlineMs, isGuess, isAssumed, isPartial, isBehindWorkingEdge } = link;
  const { origin = 'built-in' } = need;
  const isUnproven = origin === 'learned' || need.isAssumed === true;
  const doubtOfEdge = need.isGuess === true ? doubts.possible : isUnproven ? doubts.probable : doubts.certain;
  const isDatedByEdge = holds(failingEdgeDelaysHarm, { link, need }, exceptions);
  const { type } = parseSubject(need.subject);
  const isShared =
    link.isBehindSharedService === true || (need.isAssumed === true && sharedServiceTypes.includes(type));
  return {
    cause,
    doubt: Math.max(doubt, doubtOfEdge),
    isRemote: isRemote || origin !== 'built-in',
    harmDeadlineMs: isDatedByEdge ? edgeDeadlineOf(need) : harmDeadlineMs,
    ...((isGuess === true || need.isGuess === true) && { isGuess: true }),
    ...((isAssumed === true || need.isAssumed === true) && { isAssumed: true }),
    ...(isPartial === true && { isPartial }),
    ...((isBehindWorkingEdge === true || need.state === 'working') && { isBehindWorkingEdge: true }),
    ...(isShared && { isBehindSharedService: true }),
  };
}

/** Returns the time from which the client of a failing edge no longer works, or NaN for any other edge. */
function edgeDeadlineOf({ failingSinceMs = Number.NaN }: Need): number {
  return failingSinceMs + harmDelays.usualMs;
}

/**
 * Returns a fault as it leaves a pool. The fault is partial until it has reached every running member. A member that keeps
 * its clients waiting or fails its check still runs, and its unknown cause may be enough to break the whole pool. Only the
 * failed checks of the members count together, because these checks claim no cause.
 */
function passPool({ running, failingChecks, reached }: Pool, need: Need, link: Link): Link {
  const member = need.subject;
  if (link.isPartial === true) return link;
  const isCheck = link.cause.subject.type === 'check';
  const members = reached.get(link.cause) ?? new Set(isCheck ? failingChecks : []);
  reached.set(link.cause, running.has(member) ? members.add(member) : members);
  if (members.size >= running.size) return link;
  // After a failover, the client is not seen to try the dead server, so it is a guess that any request still goes there.
  const isAbandoned = need.origin === 'learned' && need.state === undefined && !running.has(member);
  return { ...link, isPartial: true, ...(isAbandoned && { isGuess: true }) };
}

/** A member has `stopped` if it, its machine or another of its built-in needs is known or suspected to have stopped. */
type MemberState = 'stopped' | 'fails-check' | 'no-finding';

function memberStatesOf(faults: readonly Fault[], graph: Graph): (id: SubjectId) => MemberState {
  const stopped = stoppedSubjectsIn(faults);
  const targets = [...stopped].flatMap((id) => graph.needsOf(id).filter(({ isTarget }) => isTarget === true));
  const probed = new Set(targets.map(({ subject }) => subject));
  const isBuiltIn = ({ origin = 'built-in', isAssumed }: Need): boolean => origin === 'built-in' && isAssumed !== true;
  return (member) => {
    if ([...graph.reachableFrom([member], maxOwnNeeds, isBuiltIn)].some((id) => stopped.has(id))) return 'stopped';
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
        };
        pools.set(need.pool, pool);
        const state = failing.has(need.subject) ? 'stopped' : stateOf(need.subject);
        if (state !== 'stopped') pool.running.add(need.subject);
        if (state === 'fails-check') pool.failingChecks.add(need.subject);
      }
      const list = dependents.get(need.subject) ?? [];
      dependents.set(need.subject, list);
      list.push({ subject, need, pool });
    }
  }
  return dependents;
}
