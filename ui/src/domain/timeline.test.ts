import type { TimelineEvent } from '@starling/contract';
import { expect, it } from 'vitest';
import { emptyTimeline, maxEvents, withEvents, withSnapshotEvents } from './timeline.ts';

const asOf = { node: '', name: '', time: '2026-11-24T12:00:10.000Z' };
const event = (second: number): TimelineEvent => ({
  type: 'joined',
  node: null,
  name: null,
  time: `2026-11-24T12:00:${String(second).padStart(2, '0')}.000Z`,
  text: '',
});

it('converts event times to the page clock', () => {
  const { events } = withEvents(emptyTimeline, [event(4), event(10), event(20)], asOf, 1_000_000);
  expect(events.map(({ atMs }) => atMs)).toEqual([994_000, 1_000_000, 1_000_000]);
});

it('accepts the extreme dates', () => {
  const { events } = withEvents(
    emptyTimeline,
    [{ ...event(1), time: '-271821-04-20T00:00:00.000Z' }],
    { ...asOf, time: '+275760-09-13T00:00:00.000Z' },
    1_000_000,
  );
  expect(events.map(({ atMs }) => atMs)).toEqual([0]);
});

it('keeps the newest events, each with a unique key', () => {
  let timeline = emptyTimeline;
  for (let i = 0; i < maxEvents + 10; i++) timeline = withEvents(timeline, [event(1)], asOf, i);
  expect(timeline.events).toHaveLength(maxEvents);
  expect(new Set(timeline.events.map(({ key }) => key)).size).toBe(maxEvents);
  expect(timeline.events.at(-1)?.key).toBe(maxEvents + 9);
});

it('keeps the events that a node no longer remembers, and none twice', () => {
  const before = withEvents(emptyTimeline, [event(1), event(2), event(3)], asOf, 1_000_000);
  const seconds = (events: readonly TimelineEvent[]) =>
    withSnapshotEvents(before, events, asOf, 1_000_000).events.map(({ atMs }) => atMs / 1_000 - 990);
  expect(seconds([event(2), event(3), event(4)])).toEqual([1, 2, 3, 4]);
  expect(seconds([])).toEqual([1, 2, 3]);
});
