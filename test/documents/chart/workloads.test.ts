/** The values for workloads, rights, annotations and production. */
import { describe, expect, it } from 'vitest';
import { chart, environmentOf, findObject, helmSkipReason, objects, podSpecs, valueAt } from './helm.ts';

const environment = (...args: string[]) => environmentOf(podSpecs(objects(args)).get('DaemonSet starling'));
const choices = (...args: string[]) => {
  const { STARLING_WORKLOADS, STARLING_KUBERNETES_PARTIAL_FAULTS } = environment(...args);
  return [STARLING_WORKLOADS, STARLING_KUBERNETES_PARTIAL_FAULTS];
};
const everything = ['--values', `${chart}/ci/everything.yaml`, '--set', 'certificates.requestPolicy.enabled=true'];

describe.skipIf(helmSkipReason !== '')(`the chart${helmSkipReason}`, () => {
  it('notifies about workloads and partial faults, unless a value only shows them', () => {
    expect(choices()).toEqual(['notify', 'notify']);
    const asked = ['--set', 'node.partialFaults=show,node.workloadNamespaces={shop,!team-*}'];
    expect(choices(...asked)).toEqual(['notify', 'show']);
    expect(environment(...asked)['STARLING_WORKLOAD_NAMESPACES']).toBe('shop,!team-*');
  });

  it.each(['node.workloads=off', 'node.workloads=false', 'node.consumers=false'])(
    'reads no workload with %s',
    (value) => {
      expect(environment('--set', value)).not.toHaveProperty('STARLING_WORKLOADS');
      expect(JSON.stringify(findObject(objects(['--set', value]), 'ClusterRole'))).not.toMatch(/deployments|pods/);
    },
  );

  it('creates no role and no binding with rbac.create=false', () => {
    const kinds = (...args: string[]) => objects([...everything, ...args]).filter(({ kind }) => kind.includes('Role'));
    expect(kinds()).not.toEqual([]);
    expect(kinds('--set', 'rbac.create=false')).toEqual([]);
    expect(objects(['--set', 'rbac.create=false']).filter(({ kind }) => kind.includes('Role'))).toEqual([]);
  });

  it.each([[[]], [everything]])('gives commonAnnotations to every object, below those of the object (%j)', (values) => {
    const all = objects([...values, '--set', 'commonAnnotations.team=ops,ui.service.annotations.team=web']);
    const others = all.filter(
      ({ metadata }) => metadata.labels !== undefined && metadata.annotations?.['team'] !== 'ops',
    );
    expect(others.map(({ kind, metadata }) => `${kind} ${metadata.annotations?.['team']}`)).toEqual(['Service web']);
  });

  it('stores each machine once in production, has an alert for each cause, and keeps one web UI during a drain', () => {
    const production = objects(['--values', `${chart}/values-production.yaml`]);
    const enabled = objects(['--set', 'monitoring.enabled=true']);
    for (const kind of ['PodMonitor', 'PrometheusRule'])
      expect(findObject(production, kind, 'starling')['spec']).toEqual(findObject(enabled, kind, 'starling')['spec']);
    expect(valueAt(findObject(production, 'PodDisruptionBudget'), 'spec')).toMatchObject({
      maxUnavailable: 1,
      selector: { matchLabels: { 'app.kubernetes.io/component': 'ui' } },
    });
  });

  it('uses no hostPath and no system priority class with the values for GKE Autopilot', () => {
    const all = objects(['--values', `${chart}/values-autopilot.yaml`]);
    expect(JSON.stringify(all)).not.toMatch(/hostPath|system-node-critical|"hostNetwork"/);
    expect(environmentOf(podSpecs(all).get('DaemonSet starling'))).toHaveProperty('STARLING_WORKLOADS');
  });
});
