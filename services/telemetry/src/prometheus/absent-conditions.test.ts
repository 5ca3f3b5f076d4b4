import { expect, it } from 'vitest';
import { createMonitorView, findingsOfView } from '../../../../test/support/monitor-view.ts';
import { other } from '../../../../test/support/network-view.ts';
import { networkExposition } from './network-exposition.ts';

it('the series of a full disk stay unchanged while its machine is missing, and end when it is forgotten', () => {
  const { now, core, view, apply } = createMonitorView();
  const findings = findingsOfView(view);
  const seriesOfDisk = () =>
    [...networkExposition(view, { findings: findings.current(), lastKnown: findings.lastKnown() })].filter((line) =>
      line.includes('filesystem-full'),
    );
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
