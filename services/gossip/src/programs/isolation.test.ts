import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  firstBundleOf,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { limits } from '../limits.ts';

const gapsOf = (rig: CoreRig) => rig.all('events-missed').map(({ origin }) => origin);

it('a stall is a gap under the own id only if it lasts as long as an event lives', () => {
  const rig = new CoreRig();
  for (const milliseconds of [20_000, limits.eventLogMs]) rig.feed({ type: 'stalled', milliseconds });
  expect(gapsOf(rig)).toEqual([rig.key.id]);
});

it.each([
  [20, 0],
  [40, 1],
])('a member that has had no peer for %i s reports %i gaps on its return', (seconds, count) => {
  const rig = new CoreRig();
  const node = toyKey(1, 1);
  const connection = rig.connect(node);
  rig.push(connection, [firstBundleOf(node)]);
  rig.feed({ type: 'connection-closed', connection, reason: 'no answer' });
  rig.advance(1_000 * seconds);
  rig.connect(node);
  expect(gapsOf(rig)).toEqual(Array(count).fill(rig.key.id));
});

it.each([
  ['a split of 5 minutes are no gap', 5, 1, 0],
  ['a split of 11 minutes are one gap', 11, 1, 1],
  ['being dead for 11 minutes are no gap', 11, 2, 0],
])('nodes that return after %s', (_, minutes, incarnation, count) => {
  const rig = new CoreRig();
  const relay = rig.connect(toyKey(1, 1));
  const nodes = [toyKey(1, 2), toyKey(1, 3)];
  for (const node of nodes) rig.push(relay, [firstBundleOf(node)]);
  const atMs = 60_000 * minutes;
  rig.advance(atMs);
  for (const node of nodes) {
    const records = [credentialRecord(node), descriptorRecord(), sampleRecord()];
    rig.push(relay, [bundleOf(node, { incarnation, sequence: 1_000, atMs, records })]);
  }
  expect(rig.all('member-changed').at(-1)).toMatchObject({ previous: 'failed', state: 'alive' });
  expect(gapsOf(rig)).toEqual(Array(count).fill(rig.key.id));
});
