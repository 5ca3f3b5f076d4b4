import { hash, randomBytes } from 'node:crypto';
import { kinds, limits } from '@starling/gossip';
import { expect, it, vi } from 'vitest';
import { bundleOf, CoreRig, firstBundleOf, toyKey } from '../../../../test/support/core-rig.ts';
import { encodeCapabilities } from '../../../gossip/src/format/capabilities.ts';
import { decodeMessage, encodeMessage } from '../../../gossip/src/format/codec.ts';
import { compressMessage } from '../../../gossip/src/format/compression.ts';
import { zlibCompression as compression } from './zlib-compression.ts';

const peer = toyKey(15, 1);
const kind = 40;
const list = new TextEncoder().encode(Array.from({ length: 200 }, (_, i) => `team-${i}.example is down`).join());

function connect(names: string[]) {
  const rig = new CoreRig({ compression });
  const connection = rig.connect(peer);
  const records = [{ kind: kinds.capabilities, payload: encodeCapabilities({ kinds: [], names }) }];
  rig.push(connection, [firstBundleOf(peer)]);
  rig.push(connection, [bundleOf(peer, { sequence: 2, records })]);
  rig.feed({ type: 'sampled', values: [1] });
  rig.advance(100);
  rig.clear();
  return { rig, connection };
}

function publish(payload: Uint8Array, names: string[]) {
  const { rig } = connect(names);
  rig.feed({ type: 'records-submitted', records: [{ kind, payload, isUrgent: true }] });
  return rig.sent[0] as CoreRig['sent'][number];
}

function compressedPushOf(payload: Uint8Array, count = 1) {
  const bundles = Array(count).fill({
    hops: 1,
    ageMs: 0,
    bytes: bundleOf(peer, { sequence: 3, records: [{ kind, payload }] }),
  });
  return Uint8Array.of(17, ...compression.deflate(encodeMessage({ type: 'push', path: 'eager', bundles })));
}

it('sends a long list compressed, and still on a stream', () => {
  const { bytes, channel } = publish(list, ['deflate']);
  expect([bytes[0], channel]).toEqual([17, 'stream']);
  expect(bytes.length).toBeLessThan(list.length / 5);
  expect(compression.inflate(bytes.subarray(1), limits.maxMessageBytes)).toEqual(publish(list, []).bytes);
});

it.each([
  ['a list to a peer without deflate', list, []],
  ['a short record', list.subarray(0, 500), ['deflate']],
  ['a record that the peer would refuse to expand', new Uint8Array(12_000), ['deflate']],
])('does not compress %s', (_, payload, names) => {
  expect(decodeMessage(publish(payload, names).bytes)?.type).toBe('push');
});

it.each([
  ['text', list, 1],
  ['random bytes', hash('shake256', '', { outputLength: 3_000, outputEncoding: 'buffer' }), 0],
])('calls DEFLATE for events with %s only if that is promising', (_, value, calls) => {
  const { rig } = connect(['deflate']);
  using deflate = vi.spyOn(compression, 'deflate');
  rig.feed({ type: 'events-submitted', events: [{ topic: 'keys', value }] });
  expect([rig.sent.length, deflate.mock.calls.length]).toEqual([1, calls]);
});

it('leaves a message as it is if it would not get shorter', () => {
  const message = randomBytes(3_000);
  expect(compressMessage(message, compression)).toBe(message);
});

it('merges the bundle of a compressed push, and counts the bytes that have travelled', () => {
  const { rig, connection } = connect([]);
  const message = compressedPushOf(list);
  rig.receiveBytes(connection, message);
  expect(rig.all('bundle-merged').map(({ bundle }) => bundle.records[0]?.payload)).toEqual([list]);
  expect(rig.all('message-counted')[0]).toMatchObject({ kind: 'push', bytes: message.length });
});

it.each([
  ['is empty', Uint8Array.of(17)],
  ['is no push', Uint8Array.of(17, ...compression.deflate(Uint8Array.of(10)))],
  ['is cut off', compressedPushOf(list).subarray(0, 300)],
  ['expands too much', compressedPushOf(new Uint8Array(12_000))],
  ['expands beyond the size of a message', compressedPushOf(randomBytes(10_000), 7)],
])('refuses a peer whose compressed message %s', (_, message) => {
  const { rig, connection } = connect([]);
  rig.receiveBytes(connection, message);
  expect(rig.closed).toMatchObject([{ reason: 'malformed message' }]);
});
