import { expect, it } from 'vitest';
import { CoreRig, helloOf, firstBundleOf, sampleOf, toyKey } from '../../../test/support/core-rig.ts';
import { kinds } from './format/bundle.ts';
import { limits } from './limits.ts';

const peer = toyKey(14, 1);

it('gives the same outputs for the same inputs and the same seed', () => {
  const run = (seed: number) => {
    const rig = new CoreRig({ seed, advertise: '10.0.0.9:9740' });
    const connection = rig.connect(peer);
    rig.push(connection, [firstBundleOf(toyKey(14, 2))]);
    rig.feed({ type: 'discovered', addresses: Array.from({ length: 50 }, (_, i) => `10.1.1.${i}:9740`) });
    rig.advance(20_000);
    return JSON.stringify([
      rig.sent.map(({ connection: to, bytes }) => [to, Buffer.from(bytes).toString('hex')]),
      rig.events,
      rig.dialled,
      rig.closed,
    ]);
  };
  expect(run(5)).toBe(run(5));
  expect(run(5)).not.toBe(run(6));
});

it('always has a next wake-up, which is in the future after a step', () => {
  const rig = new CoreRig();
  for (let i = 0; i < 200; i++) {
    const next = rig.engine.nextWakeup();
    rig.nowMs = Math.max(rig.nowMs, next?.atMs ?? Number.NaN);
    rig.feed({ type: 'wake-up' });
    expect(rig.engine.nextWakeup()?.atMs).toBeGreaterThan(rig.nowMs);
  }
});

it('ignores messages of connections that are closed or were never opened', () => {
  const rig = new CoreRig();
  const connection = rig.connect(peer);
  rig.receiveBytes(connection, new Uint8Array(1));
  expect(rig.closed).toHaveLength(1);
  rig.clear();
  for (const id of [connection, 99]) {
    rig.push(id, [firstBundleOf(peer)]);
    rig.feed({ type: 'messages-sent', connection: id, count: 3 });
    rig.feed({ type: 'round-trip-measured', connection: id, milliseconds: 3 });
    rig.feed({ type: 'connection-closed', connection: id, reason: 'again' });
  }
  expect(rig.events).toEqual([]);
  expect(rig.closed).toEqual([]);
});

it('ignores answers to unknown requests', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'signed', request: 999, signature: new Uint8Array(64) });
  rig.feed({ type: 'signature-verified', request: 999, valid: true });
  rig.feed({ type: 'credential-verified', request: 999, result: { ok: false, reason: 'expired' } });
  rig.feed({ type: 'dial-failed', address: '10.0.0.1:1', reason: 'nobody' });
  expect(rig.events.map(({ type }) => type).filter((type) => type !== 'message-counted')).toEqual(['dial-failed']);
});

it('refuses a peer that sends a second hello', () => {
  const rig = new CoreRig();
  const connection = rig.connect(peer);
  rig.receive(connection, helloOf(peer));
  expect(rig.all('peer-refused')).toMatchObject([{ peer: peer.id, reason: 'a second hello' }]);
  expect(rig.all('peer-down')).toHaveLength(1);
});

it('merges a bundle whose sender disconnects during its verification', () => {
  const rig = new CoreRig();
  const connection = rig.connect(peer);
  rig.defersAnswers = true;
  rig.push(connection, [firstBundleOf(toyKey(14, 2))]);
  rig.feed({ type: 'connection-closed', connection, reason: 'gone' });
  rig.release();
  expect(rig.all('bundle-merged')).toHaveLength(1);
  expect(rig.engine.statistics().pendingVerifications).toBe(0);
});

it('completes leaving when all peers have the farewell, or at the deadline', () => {
  for (const returnsCredit of [true, false]) {
    const rig = new CoreRig();
    const connection = rig.connect(peer);
    rig.push(connection, [firstBundleOf(peer)]);
    rig.feed({ type: 'sampled', values: [1] });
    rig.advance(100);
    rig.returnsCredit = returnsCredit;
    rig.feed({ type: 'leaving' });
    expect(rig.departures).toBe(Number(returnsCredit));
    rig.advance(limits.farewellDeadlineMs);
    expect(rig.departures).toBe(1);
    rig.advance(5_000);
    expect(rig.departures).toBe(1);
  }
});

it('completes leaving at once without peers', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'sampled', values: [1] });
  rig.feed({ type: 'leaving' });
  expect(rig.departures).toBe(1);
});

it('gives read access to the current bundles of an origin, newest first', () => {
  const rig = new CoreRig();
  const origin = toyKey(14, 2);
  expect(rig.engine.bundlesOf(origin.id)).toEqual([]);
  const connection = rig.connect(peer);
  rig.push(connection, [firstBundleOf(origin)]);
  rig.push(connection, [sampleOf(origin, 2)]);
  const bundles = rig.engine.bundlesOf(origin.id);
  expect(bundles.map(({ bundle, currentKinds }) => [bundle.sequence, currentKinds])).toEqual([
    [2, [kinds.sample]],
    [1, [kinds.credential, kinds.descriptor]],
  ]);
});
