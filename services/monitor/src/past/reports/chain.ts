/** Finds the chain of services from the harm to the cause, while the graph still has the edges of the incident. */
import { printable } from '@starling/contract';
import { describeSubject, factsOf, type Finding, joinsOneService } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { parseSubject, type SubjectId } from '../../core/causes/subject.ts';
import { isHarm } from '../../core/findings/finding-kinds.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import type { IncidentEntries } from './entries.ts';
import { sortByHarm } from './headline.ts';
import { type ChainLink, reportLimits } from './kept.ts';

/** The search for the outermost victim starts from this many victims, and visits this many subjects from each. */
const maxStarts = 12;
const maxVisited = 2_000;

type NameOf = (node: string) => string;

/** Returns the longest chain from a harmed victim to the cause, or only the cause if the graph connects no victim. */
export function chainOf({ cause, victims }: IncidentEntries, graph: Graph, nameOf: NameOf): ChainLink[] {
  const target = cause.finding.about;
  if (target === undefined) return [];
  const starts = sortByHarm(victims)
    .slice(0, maxStarts)
    .map(({ finding }) => finding);
  const harmed = starts.filter(isHarm);
  const paths = (harmed.length > 0 ? harmed : starts).map(({ about = '' }) => pathBetween(about, target, graph));
  const chains = [...paths, [target]].map((path) => groupIntoServices(path, graph));
  const [longest = []] = chains.sort((a, b) => b.length - a.length);
  const kept =
    longest.length > reportLimits.maxLinks
      ? [...longest.slice(0, reportLimits.maxLinks - 1), ...longest.slice(-1)]
      : longest;
  const findings = [cause.finding, ...victims.map(({ finding }) => finding)];
  return kept.map((subjects) => {
    // The check of a service in the middle of the chain belongs to the link of that service.
    const checks = starts.flatMap(({ about = '' }) =>
      !kept[0]?.includes(about) && subjects.some((id) => isJoined(about, id, graph)) ? about : [],
    );
    const parts = [...new Set([...subjects, ...subjects.flatMap((id) => graph.unitsBehind(id))])];
    return { ...labelOf(parts, findings, nameOf), subjects: [...new Set([...parts, ...checks])] };
  });
}

function pathBetween(from: SubjectId, to: SubjectId, graph: Graph): SubjectId[] {
  const paths = new Map([[from, [from]]]);
  // A Map's iterator also visits the entries that are added during the iteration.
  for (const [id, path] of paths) {
    if (id === to) return path;
    if (paths.size > maxVisited) continue;
    for (const { subject } of graph.needsOf(id)) if (!paths.has(subject)) paths.set(subject, [...path, subject]);
  }
  return [];
}

/** Joins a port with its unit, and a Service with its workload. The first subject stays alone if it is a check. */
function groupIntoServices(path: readonly SubjectId[], graph: Graph): SubjectId[][] {
  const groups: SubjectId[][] = [];
  for (const [i, id] of path.entries()) {
    const previous = path[i - 1];
    const isConnection = parseSubject(id).type === 'path' && i < path.length - 1;
    const isPart =
      previous !== undefined && !(i === 1 && previous.startsWith('check/')) && isJoined(previous, id, graph);
    if (previous !== undefined && (isConnection || isPart)) groups.at(-1)?.push(id);
    else groups.push([id]);
  }
  return groups;
}

function isJoined(from: SubjectId, to: SubjectId, graph: Graph): boolean {
  return graph.needsOf(from).some(({ subject, origin }) => subject === to && joinsOneService({ from, to, origin }));
}

/** Returns the name of a service and where it runs, such as `redis` and `db-1, port 6379`. */
export function labelOf(
  ids: readonly SubjectId[],
  findings: readonly Finding[],
  nameOf: NameOf,
): Pick<ChainLink, 'name' | 'place'> {
  const subjects = ids.map(parseSubject);
  // A check that is joined with its port is named after the place at which the service runs.
  const first = subjects.find(({ type }) => type !== 'check' && type !== 'path') ?? subjects[0];
  if (first === undefined) return { name: '', place: '' };
  const own = findings.filter(({ about = '' }) => ids.includes(about));
  const machine = first.node === '' ? '' : nameOf(first.node);
  if (first.type === 'check') {
    const isWebPage = own.some((finding) => String(factsOf(finding).url).startsWith('http'));
    return { name: printable(first.name), place: machine ? `check on ${machine}` : isWebPage ? 'web check' : 'check' };
  }
  // A finding about the connections of a workload has the name of that workload.
  const caller = first.type === 'path' ? own.find(({ node }) => node === '') : undefined;
  if (caller !== undefined) return { name: printable(caller.name), place: '' };
  const nameOfType = (type: string): string | undefined => subjects.find((subject) => subject.type === type)?.name;
  const service =
    first.type === 'port' || first.type === 'unit' ? own.map((finding) => factsOf(finding).service).find(Boolean) : '';
  const name =
    service ||
    serviceNameOf(nameOfType('unit') ?? '') ||
    nameOfType('workload') ||
    nameOfType('check') ||
    describeSubject(first.type, first.name) ||
    machine;
  const port = nameOfType('port');
  const place = [machine, port === undefined ? '' : `port ${port}`].filter((part) => part !== '' && part !== name);
  return { name: printable(name), place: printable(place.join(', ')) };
}
