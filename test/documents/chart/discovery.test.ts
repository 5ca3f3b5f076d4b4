/** What nodes may read of the Kubernetes API. */
import { describe, expect, it } from 'vitest';
import { environmentOf, findObject, helmSkipReason, objects, podSpecs, tokens, valueAt } from './helm.ts';

const fixedSet = ['--set', 'node.kind=StatefulSet'];

describe.skipIf(helmSkipReason !== '')(`discovery through the Kubernetes API${helmSkipReason}`, () => {
  const on = [...fixedSet, '--set', 'discovery.endpointSlices.enabled=true'];
  const rulesOf = (args: readonly string[]) => findObject(objects(args), 'Role', 'starling-discovery')['rules'];
  const followed = ['get', 'list', 'watch'];
  const slices = { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: followed };
  const pods = { apiGroups: [''], resources: ['pods'], verbs: followed };
  const settingsOf = (args: readonly string[], nodes = 'StatefulSet starling') =>
    Object.entries(environmentOf(podSpecs(objects(args)).get(nodes))).filter(
      ([name]) => name.startsWith('STARLING_ABSENCE') || ['STARLING_ENDPOINT_SLICES', 'STARLING_LABELS'].includes(name),
    );

  it('is disabled by default', () => {
    expect(objects().filter(({ metadata }) => metadata.name === 'starling-discovery')).toEqual([]);
    expect(settingsOf([])).toEqual([]);
  });

  it('lets only the nodes read slices, pods and their StatefulSet', () => {
    expect(rulesOf(on)).toEqual([
      slices,
      pods,
      { apiGroups: ['apps'], resources: ['statefulsets'], resourceNames: ['starling'], verbs: followed },
    ]);
    expect(findObject(objects(on), 'RoleBinding', 'starling-discovery')).toMatchObject({
      roleRef: { kind: 'Role', name: 'starling-discovery' },
      subjects: [{ kind: 'ServiceAccount', name: 'starling', namespace: 'demo' }],
    });
  });

  it('configures what the nodes watch, and publishes the uid of each pod', () => {
    expect(settingsOf([...on, '--set', 'node.labels.zone=west'])).toEqual([
      ['STARLING_ENDPOINT_SLICES', 'demo/starling-gossip'],
      [
        'STARLING_ABSENCE_PODS',
        'app.kubernetes.io/component=node,app.kubernetes.io/instance=starling,app.kubernetes.io/name=starling',
      ],
      ['STARLING_ABSENCE_STATEFUL_SET', 'starling'],
      ['STARLING_LABELS', 'k8s.pod.uid=$(POD_UID),zone=west'],
    ]);
  });

  it('reads only slices without reasons, and no StatefulSet for a DaemonSet', () => {
    const few = [...on, '--set', 'discovery.endpointSlices.reasons=false'];
    expect(rulesOf(few)).toEqual([slices]);
    expect(settingsOf(few)).toEqual([['STARLING_ENDPOINT_SLICES', 'demo/starling-gossip']]);
    const daemons = [...on, '--set', 'node.kind=DaemonSet'];
    expect(rulesOf(daemons)).toEqual([slices, pods]);
    expect(settingsOf(daemons, 'DaemonSet starling').map(([name]) => name)).not.toContain(
      'STARLING_ABSENCE_STATEFUL_SET',
    );
  });

  it('gives pods a token and access to the API server in every certificate mode', () => {
    const shared = [
      ...fixedSet,
      '--set',
      'certificates.mode=shared,node.machineLabels=false,networkPolicy.enabled=true',
    ];
    const egressOf = (args: readonly string[]) =>
      JSON.stringify(valueAt(findObject(objects(args), 'NetworkPolicy', 'starling'), 'spec.egress'));
    expect(tokens(objects(shared))).toEqual([]);
    expect(tokens(objects([...shared, ...on]))).toEqual(['StatefulSet starling: node']);
    expect(egressOf(shared)).not.toContain('6443');
    expect(egressOf([...shared, ...on])).toContain('6443');
  });
});
