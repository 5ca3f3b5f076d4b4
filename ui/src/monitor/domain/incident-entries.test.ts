import { expect, it } from 'vitest';
import type { Finding } from '@starling/monitor/api';
import { findingOf } from '../../../../test/support/findings.ts';
import { entriesWithIncidents } from './incident-entries.ts';
import { type DatedIncident, withPresentFindings } from './logged-incidents.ts';
import { viewOfSnapshot } from '../../domain/network-view.ts';
import { idOf, nodeOf, snapshotOf } from '../../domain/sample-network.fixture.ts';

const minute = 60_000;

const findingOn = (node: number, cause: string): Finding =>
  findingOf(idOf(node), cause, { name: `node-${node}`, severity: 'warning', isCondition: true, text: 'too much' });

function incident(finding: Finding, from: number, until: number | null): DatedIncident {
  const outcome = until === null ? 'open' : 'resolved';
  return { id: `${finding.key} ${from}`, outcome, finding, fromMs: from * minute, untilMs: until && until * minute };
}

function summary(incidents: readonly DatedIncident[]): unknown[] {
  return entriesWithIncidents([], incidents).map(({ text, fromMs, untilMs }) => [
    text,
    fromMs / minute,
    untilMs && untilMs / minute,
  ]);
}

it('shows the incidents of one cause from the first start to the last end, and open incidents apart', () => {
  const incidents = [11, 14, null].map((until, i) => incident(findingOn(i + 1, 'io-pressure'), i + 1, until));
  expect(summary(incidents)).toEqual([
    ['node-3: too much', 3, null],
    ['2 machines wait for their disks', 1, 14],
  ]);
});

it('counts the repeated incidents of one node, and does not word a pair as a node', () => {
  const busy = findingOn(1, 'io-pressure');
  const cutOf = (name: string): Finding => ({ ...findingOn(0, 'network-cut'), node: '', name, text: 'cut' });
  const incidents = [
    incident(busy, 1, 2),
    incident(busy, 3, 4),
    incident(cutOf('a'), 5, 9),
    incident(cutOf('b'), 6, 7),
  ];
  expect(summary(incidents)).toEqual([
    ['a: cut (and 1 more like it)', 5, 9],
    ['node-1 waits for its disks, 2 times', 1, 4],
  ]);
});

it('adds a present finding only if the log has no open incident for it', () => {
  const snapshot = snapshotOf([nodeOf(0)]);
  const view = viewOfSnapshot(snapshot, 60 * minute);
  const since = new Date(Date.parse(snapshot.asOf.time) - 10 * minute).toISOString();
  const [logged, returned] = [1, 2].map((node) => ({ ...findingOn(node, 'cpu-busy'), since })) as [Finding, Finding];
  const all = withPresentFindings([incident(logged, 49, null), incident(returned, 5, 6)], [logged, returned], view);
  expect(all.map(({ finding, fromMs, outcome }) => `${finding.name} ${fromMs / minute} ${outcome}`)).toEqual([
    'node-2 5 resolved',
    'node-1 49 open',
    'node-2 50 open',
  ]);
});
