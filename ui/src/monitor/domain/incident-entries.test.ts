import { expect, it } from 'vitest';
import type { Finding } from '@starling/monitor/api';
import { findingOf } from '../../../../test/support/findings.ts';
import { entriesWithIncidents } from './incident-entries.ts';
import { type DatedIncident, withPresentFindings } from './logged-incidents.ts';
import { describeEnd } from '../../domain/timeline-entries.ts';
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
  return entriesWithIncidents([], incidents).map((entry) => [entry.text, entry.fromMs / minute, describeEnd(entry)]);
}

it('shows two outages of one subject as two entries, each with its own duration', () => {
  const busy = findingOn(1, 'io-pressure');
  expect(summary([incident(busy, 1, 3.35), incident(busy, 5.85, 7)])).toEqual([
    ['node-1: too much', 5.85, 'resolved after 1 min 09 s'],
    ['node-1: too much', 1, 'resolved after 2 min 21 s'],
  ]);
});

it('keeps the incidents of two machines apart unless they began and ended together', () => {
  const [first, second] = [findingOn(1, 'io-pressure'), findingOn(2, 'io-pressure')];
  expect(summary([incident(first, 1, 2), incident(second, 3, 4)])).toHaveLength(2);
  expect(summary([incident(first, 1, 2), incident(second, 1, 4)])).toHaveLength(2);
  expect(summary([incident(first, 1, null), incident(second, 3, null)])).toHaveLength(2);
  expect(summary([incident(first, 1, 2), incident(second, 1, null)])).toHaveLength(2);
  expect(summary([incident(first, 1, 2.5), incident(second, 1.25, 2.5)])).toEqual([
    ['2 machines wait for their disks', 1, 'resolved after 1 min 15 s to 1 min 30 s'],
  ]);
});

it('does not word the incidents of pairs as incidents of nodes', () => {
  const cutOf = (name: string): Finding => ({ ...findingOn(0, 'network-cut'), node: '', name, text: 'cut' });
  expect(summary([incident(cutOf('a'), 5, null), incident(cutOf('b'), 5, null)])).toEqual([
    ['a: cut (and 1 more like it)', 5, ''],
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
