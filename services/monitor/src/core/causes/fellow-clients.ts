/**
 * Finds the faults beside a failing check: the faults of other clients of a server that the check needs.
 *
 * Behind a broker or a queue, work flows against the direction of the connections, as in `web → broker ← worker`. The graph
 * cannot tell that worker from an unrelated client of a shared database. So a client that fails together with the check is
 * mentioned as possibly related, and is never blamed.
 */
import type { Blames, Dismissal } from './blame.ts';
import { doubts, harmDeadlineOf } from './evidence.ts';
import { type Fault, type GroupingContext } from './fault.ts';
import type { Graph } from './graph.ts';
import { type Objection, objectionTo } from './objections.ts';
import { type Need, parseSubject, type SubjectId, subjectId } from './subject.ts';

/** A check is probed at least once a minute, and both findings may be dated late. */
const togetherMs = 120_000;
const maxSubjects = 256;

const sharesServer: Objection = {
  name: 'shares-server',
  reason: 'A worker has crashed just as the shop failed, and both use one server, which may or may not be a queue.',
  verdict:
    'This fault has stopped another client of a server that the harmed service uses. Starling cannot see whether that client works for the harmed service.',
  leavesDoubt: true,
  applies: ({ cause, victim }) => Math.abs(cause.startMs - victim.startMs) <= togetherMs,
};

/** Adds the faults of fellow clients to the dismissed faults of each incident that has a failing check and no firm cause. */
export function withFellowClients(faults: readonly Fault[], blames: Blames, context: GroupingContext): Blames {
  const { graph } = context;
  const rootOf = (fault: Fault): Fault => blames.causes.get(fault)?.cause ?? fault;
  const checks = new Map(
    faults.filter(({ subject }) => subject.type === 'check').map((check) => [rootOf(check), check]),
  );
  const unexplained = [...checks].filter(([lead, check]) => lead === check || lead.kind.isSymptom === true);
  if (unexplained.length === 0) return blames;
  // An incident with a failing check of its own is the outage of another site.
  const others = faults.filter((fault) => {
    const root = rootOf(fault);
    return fault.kind.effect === 'stops' && !checks.has(root) && root.finding.isQuiet !== true;
  });
  if (others.length === 0) return blames;
  const watched = new Set(graph.watchedSubjects());
  const rootsByServer = new Map<SubjectId, Set<Fault>>();
  for (const fault of others)
    for (const server of clientsIn(fault, watched, graph).flatMap((client) => serversOf(client, graph)))
      rootsByServer.set(server, (rootsByServer.get(server) ?? new Set<Fault>()).add(rootOf(fault)));

  const dismissed = new Map(blames.dismissed);
  for (const [lead, check] of rootsByServer.size === 0 ? [] : unexplained) {
    const below = graph.reachableFrom(
      [check.subject.id],
      maxSubjects,
      (need) => isKnown(need) && need.state !== 'idle',
    );
    const servers = [...below].flatMap((id) => serversOf(id, graph)).filter((server) => below.has(server));
    const roots = new Set(servers.flatMap((server) => [...(rootsByServer.get(server) ?? [])]));
    const fellows = [...roots].flatMap((cause): Dismissal | [] => {
      const link = { cause, doubt: doubts.possible, isRemote: true, harmDeadlineMs: harmDeadlineOf(cause, context) };
      const candidate = { ...link, isGuess: true, victim: check, context };
      const fits = sharesServer.applies(candidate) && objectionTo(candidate)?.leavesDoubt === true;
      return fits && !below.has(cause.subject.id) ? { ...candidate, objection: sharesServer } : [];
    });
    dismissed.set(lead, [...(dismissed.get(lead) ?? []), ...fellows]);
  }
  return { ...blames, dismissed };
}

/**
 * Returns the services that a fault has stopped. A finding about a failing call is about the path, and names the caller
 * in its facts. An ingress controller is not watched, and is left out because it calls the servers of all sites.
 */
function clientsIn({ subject, facts }: Fault, watched: ReadonlySet<SubjectId>, graph: Graph): SubjectId[] {
  if (subject.id === '') return [];
  const caller = subjectId('workload', '', facts.workload);
  return [subject.id, ...graph.unitsBehind(subject.id), ...(watched.has(caller) ? [caller] : [])];
}

/** Returns the servers that a service was seen to call. The idle edges count, because a dead client makes no calls. */
function serversOf(client: SubjectId, graph: Graph): SubjectId[] {
  return graph.needsOf(client).flatMap((need) => {
    const isServer = need.ports !== undefined || parseSubject(need.subject).type === 'port';
    return isServer && need.origin === 'learned' && isKnown(need) ? need.subject : [];
  });
}

function isKnown({ isGuess, isAssumed }: Need): boolean {
  return isGuess !== true && isAssumed !== true;
}
