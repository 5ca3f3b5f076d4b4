/** The edges between the parts of a Kubernetes cluster, and from the checks that its pods probe. */
import { type GraphPart, type Need, type SubjectId, subjectId } from '../base/graph/subject.js';
import type { FinderView } from '../finder.js';
import { clusterHealthKind } from './record.js';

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

export function clusterGraph({ nodes, record }: FinderView): GraphPart {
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
  };
}
