import { submissionLimits } from '@starling/gossip';
import { kinds, limits } from '@starling/gossip/format';
import { expect, it } from 'vitest';
import { CoreRig } from '../../../../test/support/core-rig.ts';
import { recordKinds } from '../record-kind-list.ts';

it.each([1, 2, 3, 4, 5, 6])('an origin whose reports fill their room keeps every record (order %i)', (seed) => {
  const room = limits.maxOriginBytes - 2 * limits.maxBundleBytes;
  // No node publishes every kind, so the largest kinds take the places.
  const published = [...recordKinds].sort((a, b) => b.maxBytes - a.maxBytes).slice(0, submissionLimits.kinds);
  const share = Math.min(1, room / published.reduce((sum, { maxBytes }) => sum + maxBytes, 0));
  const records = published.map(({ number, maxBytes }) => ({
    kind: number,
    payload: new Uint8Array(Math.floor(maxBytes * share)),
  }));
  const kindRoles = new Map(recordKinds.flatMap(({ number, role }) => (role === undefined ? [] : [[number, role]])));
  const rig = new CoreRig({ kindRoles });
  const sample = (count: number): void => {
    for (let index = 0; index < count; index++) {
      rig.feed({ type: 'sampled', values: [1] });
      rig.advance(1_000);
    }
  };
  rig.feed({ type: 'records-submitted', records });
  sample(12);
  let random = seed * 7_919;
  for (let change = 0; change < 100; change++) {
    random = (random * 48_271) % 2_147_483_647;
    rig.feed({ type: 'records-submitted', records: [records[random % records.length]!] });
    sample(2);
  }
  sample(30);
  const currentKinds = rig.engine.bundlesOf(rig.key.id).flatMap((bundle) => bundle.currentKinds);
  const expectedKinds = [kinds.credential, kinds.descriptor, ...records.map(({ kind }) => kind)];
  expect(expectedKinds.filter((kind) => !currentKinds.includes(kind))).toEqual([]);
  // From now on, the node should publish only its regular measurements, and no other records.
  rig.clear();
  sample(3);
  expect(rig.all('bundle-merged').map((merged) => merged.kinds)).toEqual(Array(3).fill([kinds.sample]));
});
