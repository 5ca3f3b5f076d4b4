import { headlineOf } from '@starling/monitor/api';
import { type Condition, conditionsKind } from '@starling/telemetry/records';
import type { Finder } from '../core/findings/finder.ts';
import type { Findings } from '../core/findings/findings.ts';
import { beforeEach, expect, it } from 'vitest';
import { createMonitorView, findingsOfView } from '../../../../test/support/monitor-view.ts';
import { other, self, third, type ViewFixture } from '../../../../test/support/network-view.ts';
import { FindingChanges } from '../../../node/src/api/finding-changes.ts';
import { networkExposition } from '@starling/telemetry/prometheus';
import { seriesOfFindings } from '../prometheus/finding-series.ts';

const descriptor = { name: 'plover', version: '1', labels: {}, metrics: [], slowMetrics: [] };
const full: Condition = {
  id: 'filesystem-full:/data',
  severity: 'critical',
  sinceMs: Date.UTC(2026, 0, 1),
  metric: 'system.filesystem.utilization',
  value: 0.98,
  threshold: 0.97,
  text: '/data is 98.0 % full',
};

let { now, core, view, apply }: ViewFixture = createMonitorView();
let findings: Findings;
let sequence = 0;

beforeEach(() => {
  ({ now, core, view, apply } = createMonitorView());
  findings = findingsOfView(view);
});

const report = (conditions: readonly Condition[]) =>
  apply(
    core.merge(
      { origin: other, via: third, sequence: ++sequence, timeMs: now.wallMs, descriptor, conditions },
      now.monotonicMs,
    ),
  );
const reportGarbage = () => {
  const records = [{ kind: conditionsKind.number, payload: Uint8Array.of(200, 1, 2) }];
  apply(core.merge({ origin: other, via: third, sequence: ++sequence, records }, now.monotonicMs));
};
const sentences = () => findings.current().map(({ sentence }) => sentence);
const headline = () => headlineOf(view.statuses(), findings.current(), (iso) => iso.slice(0, 10));

it('a condition is a finding with a key, a subject, a sentence and its evidence', () => {
  report([full]);
  expect(findings.current()).toMatchObject([
    {
      key: `${other}/filesystem-full:/data`,
      subject: { type: 'node', nodes: [other] },
      severity: 'critical',
      since: '2026-01-01T00:00:00.000Z',
      sentence: 'plover: /data is 98.0 % full',
      evidence: { metric: 'system.filesystem.utilization', value: 0.98, threshold: 0.97 },
    },
  ]);
  report([]);
  expect(findings.current()).toEqual([]);
});

it('a node whose conditions cannot be read is unknown: neither well, nor resolved, nor as it was', () => {
  report([full]);
  findings.current();
  reportGarbage();
  expect(sentences()).toEqual([
    'plover: its state is unknown: here cannot read its records (conditions). Run the same version on both',
  ]);
  expect(findings.incidents()[0]).toMatchObject({ outcome: 'open', finding: { id: full.id } });
  expect(view.unreadable()).toMatchObject({ conditions: 1 });
  report([]);
  expect(sentences()).toEqual([]);
});

it('computes the findings once for all readers, until the view changes', () => {
  let runs = 0;
  findings.add({ findings: () => (runs++, []) });
  expect(findings.current()).toBe(findings.current());
  expect(runs).toBe(1);
  apply({ type: 'views-compared', agreeing: 1, total: 1, views: 1 });
  findings.current();
  expect(runs).toBe(2);
});

const lossyZone: Finder = () => [
  {
    subject: { type: 'zone', nodes: [self], name: 'zone-b' },
    id: 'loss:zone-b',
    cause: 'loss',
    severity: 'warning',
    text: 'loses 20 % of its packets',
    phrases: ['loses packets', 'lose packets'],
  },
];

it('the headline names the worst finding, whether it is about a zone or a node', () => {
  findings.add({ findings: lossyZone });
  report([]);
  expect(headline()).toBe('zone-b loses packets.');
  report([full]);
  expect(headline()).toBe('plover has a full disk (since 2026-01-01); 1 other problem.');
});

it('a feature can replace the findings of others', () => {
  findings.add({ findings: lossyZone, review: (all) => all.filter(({ isCondition }) => !isCondition) });
  report([full]);
  expect(sentences()).toEqual(['zone-b: loses 20 % of its packets']);
});

it('a stream repeats only the findings that began, changed or ended', () => {
  const changes = new FindingChanges(findings);
  const busy = { ...full, id: 'cpu-busy' };
  report([full, busy]);
  expect(changes.update()).toHaveLength(2);
  report([full, { ...busy, text: 'busier' }]);
  expect(changes.update()).toEqual([`${other}/cpu-busy`]);
  report([{ ...busy, text: 'busier' }]);
  expect(changes.update()).toEqual([`${other}/${full.id}`]);
  expect(changes.update()).toEqual([]);
});

it('Prometheus gets a series for each finding that stays the same while its value changes', () => {
  const series = () =>
    [...networkExposition(view, seriesOfFindings({ findings: findings.current() }))].filter((line) =>
      line.startsWith('starling_finding{'),
    );
  const expected = [
    `starling_finding{node="plover",id="${other}",cause="filesystem-full",problem="filesystem-full:/data",severity="critical",subject="node",summary="plover has a full disk",quiet="false"} 1\n`,
  ];
  report([full]);
  expect(series()).toEqual(expected);
  report([{ ...full, value: 0.99, text: '/data is 99.0 % full' }]);
  expect(series()).toEqual(expected);
});

it('a missing machine names the problems that it had last', () => {
  report([full]);
  findings.current();
  apply({ type: 'member-changed', origin: other, state: 'failed', previous: 'alive', incarnation: 1 });
  expect(findings.current()).toMatchObject([{ cause: 'missing', lastKnown: ['/data is 98.0 % full'] }]);
});

it('Prometheus gets one label for a cause and its victim, and their roles', () => {
  const draft = { subject: other, severity: 'critical', text: 'fails' } as const;
  const drafts = [
    { ...draft, cause: 'filesystem-full', about: `disk/${other}//srv` },
    { ...draft, cause: 'job-failed', about: `unit/${other}/db` },
  ];
  report([]);
  findings.add({ findings: () => drafts });
  const text = [...networkExposition(view, seriesOfFindings({ findings: findings.current() }))].join('');
  expect(text).toMatch(/"filesystem-full".*,incident="(\w{8})",role="cause"} 1\n.*,incident="\1",role="affected"} 1/);
});
