import { expect, it } from 'vitest';
import { mergeSlots, type Slot } from './slot-merge.ts';

type Seconds = readonly [observed: number, up: number];

const slotOf = ([observed, up]: Seconds): Slot => [1, observed, up, 0];

it.each<[string, Seconds, Seconds[], Seconds]>([
  [
    'a lone witness fills the time that nobody else has observed',
    [600, 600],
    [
      [600, 600],
      [900, 600],
    ],
    [900, 600],
  ],
  [
    'a gap of a few seconds, as after a restart, is filled too',
    [890, 890],
    [
      [900, 900],
      [900, 900],
    ],
    [900, 900],
  ],
  [
    'a lone witness changes no time that other nodes have observed',
    [900, 900],
    [
      [900, 900],
      [900, 0],
    ],
    [900, 900],
  ],
  [
    'a lone witness adds no more downtime than the gap has room for',
    [600, 600],
    [
      [600, 600],
      [900, 0],
    ],
    [900, 600],
  ],
  [
    'a lone witness adds no time from before this node knew the check',
    [900, 900],
    [
      [900, 900],
      [3_600, 900],
    ],
    [900, 900],
  ],
  [
    'a member that claims a little less time than the other witness of a gap invents no downtime',
    [600, 600],
    [
      [900, 900],
      [899, 0],
    ],
    [899, 899],
  ],
  [
    'a member invents no downtime either if most peers have the same gap',
    [600, 600],
    [
      [600, 600],
      [600, 600],
      [600, 600],
      [900, 900],
      [899, 599],
    ],
    [899, 899],
  ],
  [
    'a member hides no outage that two other witnesses of a gap have seen',
    [600, 600],
    [
      [600, 600],
      [600, 600],
      [600, 600],
      [900, 600],
      [900, 600],
      [899, 899],
    ],
    [899, 600],
  ],
  [
    'a node takes back the downtime that two other nodes contradict',
    [900, 600],
    [
      [900, 900],
      [900, 900],
    ],
    [900, 900],
  ],
])('%s', (_, own, others, expected) => {
  const copies = others.map((seconds) => [slotOf(seconds)]);
  const merged = mergeSlots([slotOf(own)], copies, () => 900, 2);
  expect(merged).toEqual([slotOf(expected)]);
  expect(mergeSlots(merged, copies, () => 900, 2)).toEqual(merged);
});
