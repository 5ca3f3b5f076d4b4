/** Where the chart puts its objects and pods, and as which users the containers run. */
import { describe, expect, it } from 'vitest';
import { chart, findObject, helmSkipReason, notes, objects, podSpecs, valueAt } from './helm.ts';

describe.skipIf(helmSkipReason !== '')(`the chart${helmSkipReason}`, () => {
  const nodePodWith = (...args: string[]) => valueAt(findObject(objects(args), 'DaemonSet'), 'spec.template.spec');
  const termsOf = (pod: unknown) =>
    valueAt(pod, 'affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms');
  const exclusions = [
    { key: 'eks.amazonaws.com/compute-type', operator: 'NotIn', values: ['fargate'] },
    { key: 'type', operator: 'NotIn', values: ['virtual-kubelet'] },
  ];

  it('keeps the DaemonSet off Fargate and virtual kubelets, also beside an affinity of the user', () => {
    expect(termsOf(nodePodWith())).toEqual([{ matchExpressions: exclusions }]);
    const pool = { key: 'pool', operator: 'Exists' };
    const name = { key: 'metadata.name', operator: 'In', values: ['a'] };
    const required = { nodeSelectorTerms: [{ matchExpressions: [pool] }, { matchFields: [name] }] };
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
    expect(termsOf(nodePodWith('--set-json', `node.affinity=${JSON.stringify(affinity)}`))).toEqual([
      { matchExpressions: [pool, ...exclusions] },
      { matchFields: [name], matchExpressions: exclusions },
    ]);
  });

  it('has no affinity with the values for GKE Autopilot', () => {
    expect(valueAt(nodePodWith('--values', `${chart}/values-autopilot.yaml`), 'affinity')).toBeUndefined();
  });

  it.each([
    ['nameOverride=', 64_740, '64740:1000'],
    ['node.runAsUser=null', undefined, '1000:1000'],
    ['podSecurityContext.runAsUser=4000', undefined, '4000:1000'],
  ])('with %s runs the node container as %s, and gives the identity to %s', (value, user, owner) => {
    const pod = nodePodWith('--set', value);
    expect(valueAt(pod, 'containers.0.securityContext.runAsUser')).toBe(user);
    expect(valueAt(pod, 'initContainers.0.command')).toEqual(['chown', '--recursive', owner, '/var/lib/starling']);
  });

  it('can run the mount helper as root, without capabilities', () => {
    expect(
      valueAt(nodePodWith('--set', 'node.mountHelper.runAsRoot=true'), 'initContainers.1.securityContext'),
    ).toMatchObject({ runAsUser: 0, runAsNonRoot: false, capabilities: { drop: ['ALL'] } });
  });

  it.each(['default', 'everything'])(
    'with namespaceOverride names the namespace of the release only for Helm (%s)',
    (variant) => {
      const options = ['--values', `${chart}/ci/${variant}.yaml`, '--set', 'namespaceOverride=elsewhere'];
      const text = JSON.stringify(objects(options)) + notes(options);
      expect(text).toContain('elsewhere');
      const forHelm = /helm (?:test|upgrade) [\w/ ]+ --namespace demo|"HELM_RELEASE_OF_STARLING","value":"demo/g;
      expect(text.replaceAll(forHelm, '').match(/.{0,40}\bdemo\b.{0,40}/g)).toBeNull();
    },
  );

  it('can keep service meshes out of every pod', () => {
    const all = objects(['--set', 'disableSidecarInjection=true']);
    const pods = all.flatMap((object) => (object.kind === 'Pod' ? object : (valueAt(object, 'spec.template') ?? [])));
    const optedOut = {
      labels: { 'sidecar.istio.io/inject': 'false' },
      annotations: { 'linkerd.io/inject': 'disabled' },
    };
    expect(pods).toMatchObject([...podSpecs(all)].map(() => ({ metadata: optedOut })));
  });
});
