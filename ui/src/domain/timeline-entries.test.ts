import type { TimelineEvent } from '@starling/contract';
import { expect, it } from 'vitest';
import { idOf } from './sample-network.fixture.ts';
import { timelineEntries } from './timeline-entries.ts';

const minute = 60_000;

type Happened = readonly [minute: number, type: TimelineEvent['type'], node: number];

function summary(happened: readonly Happened[]): unknown[] {
  const events = happened.map(([at, type, node], key) => ({
    key,
    atMs: at * minute,
    event: { type, node: idOf(node), name: `node-${node}`, time: '', text: `node-${node} ${type}.` },
  }));
  return timelineEntries(events).map(({ text, fromMs, untilMs }) => [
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
