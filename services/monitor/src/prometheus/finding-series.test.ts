import { networkExposition } from '@starling/telemetry/prometheus';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../test/support/findings.ts';
import { createMonitorView, findingsOfView } from '../../../../test/support/monitor-view.ts';
import { other } from '../../../../test/support/network-view.ts';
import { findingExporter, openIncidents, seriesOfFindings } from './finding-series.ts';

it('the series of a full disk stay unchanged while its machine is missing, and end when it is forgotten', () => {
  const { now, core, view, apply } = createMonitorView();
  const findings = findingsOfView(view);
  const seriesOfDisk = () =>
    [
      ...networkExposition(view, seriesOfFindings({ findings: findings.current(), lastKnown: findings.lastKnown() })),
    ].filter((line) => line.includes('filesystem-full'));
  const full = { id: 'filesystem-full:/', sinceMs: 1, metric: 'm', value: 1, threshold: 0.9, text: '/ is full' };
  const conditions = [{ ...full, severity: 'critical' as const }];
  const descriptor = { name: 'db-1', version: '1', labels: {}, metrics: [], slowMetrics: [] };
  apply(core.merge({ origin: other, via: other, sequence: 1, descriptor, conditions }, now.monotonicMs));
  const whileAlive = seriesOfDisk();
  expect(whileAlive).toHaveLength(3);
  for (const state of ['suspect', 'failed'] as const) {
    apply({ type: 'member-changed', origin: other, state, previous: 'alive', incarnation: 1 });
    expect(seriesOfDisk()).toEqual(whileAlive);
  }
  apply({ type: 'member-forgotten', origin: other });
  expect(seriesOfDisk()).toEqual([]);
});

it('the last problem of an absent node counts apart from the absence, unless it has joined that incident', () => {
  const missing = { ...findingOf('a', 'missing'), incident: 'one' };
  const lastKnown = [{ ...findingOf('a', 'port-closed'), incident: 'one' }, findingOf('a', 'filesystem-full')];
  const sizes = openIncidents([missing], lastKnown).map(({ cause, affected }) => [cause.id, affected.length]);
  expect(sizes).toEqual([
    ['missing', 1],
    ['filesystem-full', 0],
  ]);
});

it('the series of a finding and of its incident name the Kubernetes cluster once', () => {
  const findings = [{ ...findingOf('a', 'missing'), kubernetesCluster: 'west' }];
  const lines = networkExposition({ eachNode: () => [], metrics: () => ({}) }, seriesOfFindings({ findings }));
  expect([...lines].flatMap((line) => line.match(/^\w+(?=\{)|k8s_cluster_name="\w+"/g) ?? [])).toEqual([
    'starling_finding',
    'k8s_cluster_name="west"',
    'starling_incident',
    'k8s_cluster_name="west"',
  ]);
});

it('only a node with the finding that it has shut down is overdue', () => {
  const findings = { recent: () => [findingOf('a', 'missing'), findingOf('b', 'shut-down')], lastKnown: () => [] };
  expect(findingExporter(findings, createMonitorView().view, other).overdueNodes()).toEqual(new Set(['b']));
});
