/** Lists the graph for the API. */
import { groupByEach, printable } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { describeSubject, type Finding, type GraphResponse } from '@starling/monitor/api';
import { kindOf } from '../findings/finding-kinds.ts';
import type { FinderView } from '../findings/finder.ts';
import type { Graph } from './graph.ts';
import { parseSubject, type SubjectId, subjectId, type SubjectType } from './subject.ts';

const maxSubjects = 5_000;
/** The walk begins at this many subjects, the most relevant first, and ends after `maxWalked`, so that it stalls no node. */
const maxStarts = 2_500;
const maxWalked = 10_000;
/** Every service needs these resources of its machine, so they are listed only while they have a finding. */
const resourceTypes: ReadonlySet<SubjectType> = new Set(['cpu', 'memory', 'disk', 'route']);

/** @param machine limits the answer to what this machine needs, and to what needs this machine */
export function listGraph(
  graph: Graph,
  findings: readonly Finding[],
  { asOf, nameOf }: Pick<FinderView, 'asOf' | 'nameOf'>,
  machine?: NodeId,
): GraphResponse {
  const findingsAt = groupByEach(findings, ({ about }) => (about === undefined ? [] : [about]));
  const known = graph.subjects();
  const own = machine === undefined ? [] : known.filter((id) => parseSubject(id).node === machine);
  const clients =
    machine === undefined
      ? []
      : graph.clientsOf(subjectId('machine', machine)).flatMap((port) => graph.clientsOf(port));
  const starts = [
    ...findingsAt.keys(),
    ...(known.length > maxStarts ? [...own, ...graph.watchedSubjects(), ...clients] : []),
    ...known,
  ];
  const all = graph.reachableFrom(starts.slice(0, maxStarts), maxWalked);
  const chosen = [...(machine === undefined ? all : around(machine, all, graph))]
    .map(parseSubject)
    .filter(({ id, type }) => !resourceTypes.has(type) || findingsAt.has(id));
  const subjects = chosen.slice(0, maxSubjects);
  const listed = new Set(subjects.map(({ id }) => id));
  const isFailing = (id: SubjectId): boolean =>
    findingsAt.get(id)?.some(({ cause }) => kindOf(cause).effect !== undefined) === true;
  return {
    asOf,
    subjects: subjects.map(({ id, type, node, name }) => ({
      id,
      type,
      node,
      name: printable(name),
      text: printable([describeSubject(type, name), node && nameOf(node)].filter((part) => part !== '').join(' on ')),
      findings: (findingsAt.get(id) ?? []).map(({ key }) => key),
    })),
    edges: subjects.flatMap(({ id }) =>
      graph
        .needsOf(id)
        .filter(({ subject }) => listed.has(subject))
        .map(({ subject, origin = 'built-in', state = 'working' }) => ({
          from: id,
          to: subject,
          origin,
          state: isFailing(subject) || state === 'waiting' ? ('failing' as const) : state,
        })),
    ),
    isTruncated: chosen.length > subjects.length || starts.length > maxStarts || all.size >= maxWalked,
  };
}

/** Returns the subjects of a machine, all subjects that they need, and all subjects that need them. */
function around(machine: NodeId, all: ReadonlySet<SubjectId>, graph: Graph): Set<SubjectId> {
  const dependents = groupByEach(all, (id) => graph.needsOf(id).map(({ subject }) => subject));
  const own = [...all].filter((id) => parseSubject(id).node === machine);
  const above = new Set(own);
  for (const id of above) for (const dependent of dependents.get(id) ?? []) above.add(dependent);
  return new Set([...above, ...graph.reachableFrom(own)]);
}
