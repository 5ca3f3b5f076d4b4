import type { TimelineEvent } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../test/support/findings.ts';
import { type DatedIncident, withPresentFindings } from '../monitor/domain/logged-incidents.ts';
import { viewOfSnapshot } from './network-view.ts';
import { idOf, nodeOf, snapshotOf } from './sample-network.fixture.ts';
import { timelineEntries } from './timeline-entries.ts';

const minute = 60_000;

type Happened = readonly [minute: number, type: TimelineEvent['type'], node: number];

const findingOn = (node: number, cause: string): Finding =>
  findingOf(idOf(node), cause, { name: `node-${node}`, severity: 'warning', isCondition: true, text: 'too much' });

function incident(finding: Finding, from: number, until: number | null): DatedIncident {
  const outcome = until === null ? 'open' : 'resolved';
  return { id: `${finding.key} ${from}`, outcome, finding, fromMs: from * minute, untilMs: until && until * minute };
}

function summary(happened: readonly Happened[], incidents: readonly DatedIncident[] = []): unknown[] {
  const events = happened.map(([at, type, node], key) => ({
    key,
    atMs: at * minute,
    event: { type, node: idOf(node), name: `node-${node}`, time: '', text: `node-${node} ${type}.` },
  }));
  return timelineEntries(events, incidents).map(({ text, fromMs, untilMs }) => [
    text,
    fromMs / minute,
    untilMs && untilMs / minute,
  ]);
}

it('makes one entry of the same events of several nodes within a short time', () => {
  const joins = [1, 2, 3].map((node): Happened => [node, 'joined', node]);
  expect(summary([...joins, [4, 'left', 1], [30, 'joined', 4]])).toEqual([
    ['node-4 joined.', 30, 30],
    ['node-1 left.', 4, 4],
    ['3 machines joined', 1, 3],
  ]);
});

it('folds all connections into one entry', () => {
  const happened: Happened[] = [
    [1, 'peer-up', 1],
    [50, 'peer-down', 1],
  ];
  expect(summary(happened)).toEqual([['2 connections opened or closed', 1, 50]]);
});

it('shows the incidents of one cause from the first start to the last end, and open incidents apart', () => {
  const incidents = [11, 14, null].map((until, i) => incident(findingOn(i + 1, 'io-pressure'), i + 1, until));
  expect(summary([], incidents)).toEqual([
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
  expect(summary([], incidents)).toEqual([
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
