/** The edges between the parts of a Kubernetes cluster, and from the checks that its pods probe. */
import { groupBy } from '@starling/contract';
import { type GraphPart, type Need, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { type Observation, observationsOf } from './observations.ts';
import { clusterHealthKind } from './record.ts';

/** What each part needs as seen from the same machine, or from all machines. */
const neededParts: Readonly<Record<string, readonly string[]>> = {
  dns: ['services', 'egress'],
  'upstream-dns': ['dns'],
  'api-server': ['egress'],
  'kube-proxy': ['api-server'],
  writes: ['api-server'],
  scheduler: ['writes'],
  controllers: ['writes'],
};

export function clusterGraph(view: FinderView): GraphPart {
  const { nodes, record } = view;
  let observations: ReadonlyMap<string, readonly Observation[]> | undefined;
  let isCluster: boolean | undefined;
  const parts = (node: string, names: readonly string[]): SubjectId[] =>
    names.map((name) => subjectId('cluster', node, name));
  return {
    needsOf: ({ type, node, name }): Need[] => {
      isCluster ??= nodes.some(({ id }) => record(clusterHealthKind, id) !== undefined);
      if (!isCluster || (node !== '' && record(clusterHealthKind, node) === undefined)) return [];
      // Nobody knows whether a check probes a Service, so these parts are only probable causes.
      if (type === 'check')
        return parts(node, ['dns', 'services', 'kube-proxy', 'egress']).map((subject) => ({
          subject,
          origin: 'learned',
          isAssumed: true,
        }));
      if (type === 'resolver') return parts(node, ['dns', 'upstream-dns']).map((subject) => ({ subject }));
      if (type === 'route')
        return parts(node, ['services', 'kube-proxy']).map((subject) => ({
          subject,
          origin: 'learned',
          isAssumed: true,
        }));
      if (type !== 'cluster') return [];
      const needed = Object.hasOwn(neededParts, name) ? (neededParts[name] ?? []) : [];
      return [...parts(node, needed), ...parts('', [name])].map((subject) => ({ subject }));
    },
    // No fault passes through a part that is measured and healthy. While DNS answers, nothing below DNS explains its clients.
    workedAtMs: ({ type, node, name }) => {
      if (type !== 'cluster' || node !== '') return undefined;
      observations ??= groupBy(observationsOf(view), ({ part }) => part);
      const clusters = [...groupBy(observations.get(name) ?? [], ({ scope }) => scope).values()];
      return clusters.length > 0 && clusters.every(worksOnMostMachines) ? Number.POSITIVE_INFINITY : undefined;
    },
  };
}

function worksOnMostMachines(observations: readonly Observation[]): boolean {
  const healthy = observations.filter(
    ({ phase, quality }) => phase === 'working' && quality.slow === null && quality.unreliable === null,
  );
  return healthy.length > observations.length / 2;
}
