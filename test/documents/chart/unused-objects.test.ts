import { expect, it } from 'vitest';
import { has, type KubernetesObject, objects, variants } from './helm.ts';

/** An object of these kinds does nothing unless another object names it. */
const passiveKinds = ['ClusterRole', 'ConfigMap', 'Issuer', 'PriorityClass', 'Role', 'Secret', 'ServiceAccount'];

/** Returns the passive objects that no other object names. Grafana finds the dashboards by their label. */
function unusedObjects(all: readonly KubernetesObject[]): string[] {
  const bodies = all.map(({ metadata: _metadata, ...body }) => JSON.stringify(body));
  return all
    .filter(({ kind, metadata }) => passiveKinds.includes(kind) && !/-(?:dashboard|more)$/.test(metadata.name))
    .filter(({ metadata }) => !bodies.some((body) => body.includes(`${metadata.name}"`)))
    .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
}

it.runIf(has('helm')).each(variants)('$name: the chart creates no object that nothing uses', ({ file }) => {
  expect(unusedObjects(objects(['--values', file]))).toEqual([]);
});
