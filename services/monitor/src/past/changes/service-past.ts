/** Selects the changes and the series of one service. Messages use the same path and the same rule of owners (relevance.ts). */
import { filterOf } from '@starling/contract';
import { type Change, isOwnerOnPath, partsOfServices, type ServicePast } from '@starling/monitor/api';
import { Graph } from '../../core/causes/graph.ts';
import { parseSubject, type SubjectId } from '../../core/causes/subject.ts';
import { probeSeriesOf, servicesAmong, usageSeriesOf } from '../common/selected-series.ts';
import { belongsElsewhere, isKnown } from './relevance.ts';

/** The search for the parts of a service, and the walk along its path, each end after this many subjects. */
const maxSubjects = 5_000;
const maxChartedChecks = 3;

export function pastOfService(id: SubjectId, graph: Graph, changes: readonly Change[]): ServicePast {
  const isSite = parseSubject(id).type === 'check';
  // Two sites may share a port, so a site does not get the other parts of that port's service.
  const parts = isSite ? sitesOf(id, graph) : partsOf(id, graph);
  const path = graph.reachableFrom(parts, maxSubjects, isKnown);
  const names = parts.map(parseSubject).flatMap(({ type, name }) => (type === 'check' ? name : []));
  const checks = [...new Set(names)].slice(0, maxChartedChecks);
  const requests = { by: 'site', filter: filterOf('site', checks), node: '' };
  const ofChecks = [
    ...probeSeriesOf(checks),
    { title: 'Real requests', metric: 'starling.site.requests', ...requests },
    { title: 'Failed requests', metric: 'starling.site.failed_requests', ...requests },
  ];
  // A site uses the CPU and the memory of all services on its path.
  const running = isSite ? [...path] : parts;
  return {
    ...servicesAmong(running),
    series: [...(checks.length === 0 ? [] : ofChecks), ...usageSeriesOf(running)],
    changes: changesOnPath(changes, path, graph),
  };
}

function sitesOf(id: SubjectId, graph: Graph): SubjectId[] {
  const { name } = parseSubject(id);
  const checks = graph.subjects().filter((other) => parseSubject(other).type === 'check');
  return name === '' ? checks : [id, ...checks.filter((other) => parseSubject(other).name === name)];
}

function partsOf(id: SubjectId, graph: Graph): SubjectId[] {
  const subjects = graph.reachableFrom([id, ...graph.subjects().slice(0, maxSubjects / 2)], maxSubjects);
  const edges = [...subjects].flatMap((from) =>
    graph.needsOf(from).map(({ subject, origin }) => ({ from, to: subject, origin })),
  );
  return [...partsOfServices([id], edges)];
}

function changesOnPath(changes: readonly Change[], path: ReadonlySet<SubjectId>, graph: Graph): Change[] {
  const machines = new Set([...path].map((id) => parseSubject(id).node));
  return changes.filter((change) => {
    const { type, node, subject, owners = [] } = change;
    if (node !== '') return machines.has(node) && !belongsElsewhere(change, path, graph);
    // An Ingress is no subject of the graph, and leads only to the Services of its own namespace.
    const objects = owners.length > 0 ? owners : [`namespace//${subject.split('/')[0]}`];
    return type === 'mark' || objects.some((owner) => isOwnerOnPath(owner, path));
  });
}
