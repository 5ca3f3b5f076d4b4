import type { TimelineEvent } from '@starling/contract';
import { expect, it } from 'vitest';
import { withRecorded } from './recorded-events.js';

type Happened = readonly [minute: number, type: TimelineEvent['type'], node: string, conditions?: string[]];

const dated = (happened: readonly Happened[]) =>
  happened.map(([minute, type, node, conditions], key) => ({
    ...{
      key,
      atMs: minute * 60_000,
      event: { type, node, name: node, time: '', text: '', ...(conditions && { conditions }) },
    },
  }));
/** The recorded events are requested at minute 100. */
const merged = (seen: readonly Happened[], recorded: readonly Happened[]) =>
  withRecorded(dated(seen), { events: dated(recorded), untilMs: 6_000_000 }, (node) => node !== 'forgotten').map(
    ({ atMs, event }) => `${atMs / 60_000} ${event.type} ${event.node}`,
  );

it('dates what a node saw at its own start by the times at which it happened', () => {
  const seen: Happened[] = [
    [90, 'joined', 'a'],
    [90, 'joined', 'b'],
    [90, 'condition', 'a', ['disk']],
    [91, 'failed', 'b'],
  ];
  const recorded: Happened[] = [
    [5, 'joined', 'a'],
    [20, 'condition', 'a', ['disk']],
    [30, 'failed', 'b'],
  ];
  expect(merged(seen, recorded)).toEqual(['5 joined a', '20 condition a', '30 failed b']);
});

it('keeps what the recorded events cannot know', () => {
  const seen: Happened[] = [
    [50, 'left', 'forgotten'],
    [60, 'peer-up', 'a'],
    [101, 'joined', 'c'],
  ];
  expect(merged(seen, [[20, 'joined', 'a']])).toEqual([
    '20 joined a',
    '50 left forgotten',
    '60 peer-up a',
    '101 joined c',
  ]);
});
