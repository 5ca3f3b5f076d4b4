import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  firstBundleOf,
  maxDatagramBytes,
  sampleOf,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { limits } from '../limits.ts';
import { decodeBundle } from '../format/bundle.ts';
import type { RelayedBundle } from '../format/message.ts';

const origin = toyKey(5, 3);

/** Updates of an origin come from one peer and go to the other. */
function rigWithSourceAndSink() {
  const rig = new CoreRig();
  const source = rig.connect(toyKey(5, 1));
  const sink = rig.connect(toyKey(5, 2));
  rig.push(source, [firstBundleOf(origin)]);
  rig.advance(100);
  rig.clear();
  return { rig, source, sink };
}

const sequences = (bundles: readonly Uint8Array[]) =>
  bundles.map((bytes) => {
    const decoding = decodeBundle(bytes);
    return decoding.ok ? decoding.value.sequence : 0;
  });

function passagesTo(rig: CoreRig, connection: number): RelayedBundle[] {
  return rig.messagesTo(connection).flatMap((message) => (message.type === 'push' ? message.bundles : []));
}

it('sends up to maxOutstandingMessages, and queues only the newest sample of an origin', () => {
  const { rig, source, sink } = rigWithSourceAndSink();
  rig.returnsCredit = false;
  for (let sequence = 2; sequence <= 60; sequence++) {
    rig.push(source, [sampleOf(origin, sequence)]);
    rig.advance(limits.batchMs + 1);
  }
  const handed = sequences(rig.pushedTo(sink));
  expect(rig.sent.filter(({ connection }) => connection === sink)).toHaveLength(limits.maxOutstandingMessages);
  expect(rig.engine.statistics().queuedBytes).toBe(sampleOf(origin, 60).length);
  rig.clear();
  rig.returnsCredit = true;
  rig.feed({ type: 'messages-sent', connection: sink, count: limits.maxOutstandingMessages });
  expect(handed).not.toContain(60);
  expect(sequences(rig.pushedTo(sink))).toEqual([60]);
  expect(rig.engine.statistics().queuedBytes).toBe(0);
});

it('queues at most maxWaitingMessages', () => {
  const { rig, sink } = rigWithSourceAndSink();
  rig.returnsCredit = false;
  const graft = {
    type: 'graft',
    wanted: [{ prefix: origin.publicKey.subarray(0, 8), incarnation: 0, sequence: 0 }],
  } as const;
  for (let i = 0; i < limits.maxOutstandingMessages + limits.maxWaitingMessages; i++) rig.receive(sink, graft);
  expect(rig.all('limit-reached')).toEqual([]);
  rig.receive(sink, graft);
  expect(rig.all('limit-reached')).toEqual([{ type: 'limit-reached', limit: 'maxWaitingMessages' }]);
});

it('drops queued bundles that are superseded (PROTOCOL 7.4)', () => {
  const { rig, source, sink } = rigWithSourceAndSink();
  rig.returnsCredit = false;
  for (let i = 0; i < limits.maxOutstandingMessages; i++)
    rig.receive(sink, { type: 'digest-reply', prefixes: [origin.publicKey.subarray(0, 8)], continueAt: null });
  rig.clear();
  rig.push(source, [sampleOf(origin, 2)]);
  // From the sink itself, so that it does not take the place of the other in its queue.
  rig.push(sink, [sampleOf(origin, 3)]);
  rig.returnsCredit = true;
  rig.feed({ type: 'messages-sent', connection: sink, count: limits.maxOutstandingMessages });
  rig.advance(limits.batchMs);
  expect(sequences(rig.pushedTo(sink))).toEqual([]);
  expect(rig.engine.statistics().queuedBytes).toBe(0);
});

it('sends a bundle at once to an idle peer, and batches bundles for a busy one', () => {
  const { rig, source, sink } = rigWithSourceAndSink();
  const keys = Array.from({ length: 4 }, (_, i) => toyKey(5, 10 + i));
  rig.push(source, [firstBundleOf(keys[0] as (typeof keys)[number])]);
  expect(rig.pushedTo(sink)).toHaveLength(1);
  for (const key of keys.slice(1)) rig.push(source, [firstBundleOf(key)]);
  expect(rig.pushedTo(sink)).toHaveLength(1);
  rig.advance(limits.batchMs);
  expect(rig.messagesTo(sink).filter(({ type }) => type === 'push')).toHaveLength(2);
  expect(rig.pushedTo(sink)).toHaveLength(4);
});

it('uses a stream only for a bundle that does not fit in a datagram', () => {
  const { rig, source, sink } = rigWithSourceAndSink();
  const large = (i: number, bytes: number) =>
    bundleOf(toyKey(5, 20 + i), {
      sequence: 1,
      records: [credentialRecord(toyKey(5, 20 + i)), { kind: 16, payload: new Uint8Array(bytes) }],
    });
  rig.push(source, [large(0, 500), large(1, 500), large(2, 3_000), large(3, 500)], 'graft');
  rig.advance(limits.batchMs);
  const sent = rig.sent.filter(({ connection, bytes }) => connection === sink && bytes[0] === 3);
  expect(passagesTo(rig, sink)).toHaveLength(4);
  for (const { channel, bytes } of sent) expect(channel).toBe(bytes.length > maxDatagramBytes ? 'stream' : 'datagram');
  expect(sent.filter(({ channel }) => channel === 'stream')).toHaveLength(1);
});

it('sends a long queue on streams, with many bundles in a message', () => {
  const { rig, source, sink } = rigWithSourceAndSink();
  rig.returnsCredit = false;
  for (let i = 0; i < limits.maxOutstandingMessages; i++)
    rig.receive(sink, { type: 'digest-reply', prefixes: [origin.publicKey.subarray(0, 8)], continueAt: null });
  rig.clear();
  for (let i = 0; i < 80; i++) rig.push(source, [firstBundleOf(toyKey(6, i))]);
  expect(rig.engine.statistics().queuedBytes).toBeGreaterThan(limits.datagramBacklogBytes);
  rig.returnsCredit = true;
  rig.feed({ type: 'messages-sent', connection: sink, count: limits.maxOutstandingMessages });
  rig.advance(limits.batchMs);
  expect(rig.pushedTo(sink)).toHaveLength(80);
  const pushes = rig.sent.filter(({ connection, bytes }) => connection === sink && bytes[0] === 3);
  expect(pushes.some(({ channel }) => channel === 'stream')).toBe(true);
  expect(pushes.length).toBeLessThan(20);
});

it('adds a hop, the time since arrival and half a round trip', () => {
  const { rig, source, sink } = rigWithSourceAndSink();
  rig.feed({ type: 'round-trip-measured', connection: sink, milliseconds: 30 });
  rig.push(source, [sampleOf(origin, 2)], 'eager', { hops: 3, ageMs: 100 });
  rig.push(source, [sampleOf(origin, 3)], 'eager', { hops: 3, ageMs: 100 });
  rig.advance(limits.batchMs);
  expect(passagesTo(rig, sink).map(({ hops, ageMs }) => ({ hops, ageMs }))).toEqual([
    { hops: 4, ageMs: 115 },
    { hops: 4, ageMs: 115 + limits.batchMs },
  ]);
});

it('relays a bundle beyond maxHops without counting further', () => {
  const { rig, source, sink } = rigWithSourceAndSink();
  rig.push(source, [sampleOf(origin, 2)], 'eager', { hops: limits.maxHops });
  rig.advance(100);
  expect(passagesTo(rig, sink).map(({ hops }) => hops)).toEqual([limits.maxHops]);
});
