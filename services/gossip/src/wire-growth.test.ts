/** What lets later releases add to the protocol (PROTOCOL 4.13, 4.14, 7.1, 8.8, 9.2). */
import { describe, expect, it } from 'vitest';
import { CoreNetwork } from '../../../test/support/core-network.ts';
import {
  bundleOf,
  CoreRig,
  firstBundleOf,
  helloOf,
  roleKinds,
  type ToyKey,
  toyKey,
} from '../../../test/support/core-rig.ts';
import { kinds } from './format/bundle.ts';
import { decodeCapabilities, encodeCapabilities } from './format/capabilities.ts';
import { decodeMessage, encodeMessage } from './format/codec.ts';
import type { DigestEntry } from './format/message.ts';
import type { SubmittedRecord } from './input.ts';
import { limits } from './limits.ts';

const peer = toyKey(15, 1);
const other = toyKey(15, 2);
const announcement = (key: ToyKey, names: string[]) =>
  bundleOf(key, {
    sequence: 2,
    records: [{ kind: kinds.capabilities, payload: encodeCapabilities({ kinds: [40], names }) }],
  });
const ownBundles = (rig: CoreRig) => rig.engine.bundlesOf(rig.key.id);

describe('a message of a later release', () => {
  it.each([10, 255])('of type %i is counted, and its sender stays connected', (type) => {
    const rig = new CoreRig();
    const connection = rig.connect(peer);
    rig.clear();
    rig.receiveBytes(connection, Uint8Array.of(type, 1, 2));
    expect(rig.events).toEqual([
      { type: 'message-counted', direction: 'received', kind: 'unknown', bytes: 3, bundles: 0 },
    ]);
    expect(rig.engine.statistics().peers).toBe(1);
  });

  it('does not disturb the handshake, nor does a longer hello', () => {
    const rig = new CoreRig();
    const connection = rig.open(peer);
    rig.receiveBytes(connection, Uint8Array.of(10));
    rig.receiveBytes(connection, Uint8Array.of(...encodeMessage(helloOf(peer)), 1, 2, 3));
    rig.receive(connection, { type: 'proof', signature: rig.proofOf(connection, peer, 'accepted') });
    expect(rig.all('peer-up')).toMatchObject([{ peer: peer.id }]);
  });
});

describe('capabilities', () => {
  it('are published with the first sample, with those of the application', () => {
    const rig = new CoreRig({ understoodKinds: [40], capabilities: ['obeys-silences'] });
    rig.feed({ type: 'sampled', values: [1] });
    expect(decodeCapabilities(ownBundles(rig)[0]?.bundle.payload(kinds.capabilities) ?? new Uint8Array())).toEqual({
      kinds: [0, 1, 2, 3, 5, 7, 10, 11, 12, 40, 202],
      names: ['keeps-events', 'live-records', 'obeys-silences', 'present-first', 'rests', 'skips-unknown', 'sparse'],
    });
  });

  it('are missing at each peer and member until it announces them', () => {
    const rig = new CoreRig();
    const connection = rig.connect(peer);
    expect(rig.engine.nodesWithout(40)).toEqual([peer.id]);
    rig.push(connection, [firstBundleOf(peer), firstBundleOf(other)]);
    rig.push(connection, [announcement(peer, ['a'])]);
    expect(rig.engine.nodesWithout(40)).toEqual([other.id]);
    rig.push(connection, [announcement(other, ['b'])]);
    expect([40, 'a', 'b'].map((one) => rig.engine.nodesWithout(one))).toEqual([[], [other.id], [peer.id]]);
    expect(rig.engine.nodesWithout(41)).toHaveLength(2);
  });

  it('of a peer end when it restarts, before its first bundle arrives', () => {
    const rig = new CoreRig();
    const connection = rig.connect(peer);
    rig.push(connection, [firstBundleOf(peer)]);
    rig.push(connection, [announcement(peer, ['a'])]);
    rig.connect(peer, 'accepted', { incarnation: 2 });
    expect(rig.engine.nodesWithout('a')).toEqual([peer.id]);
  });
});

describe('volatile kinds', () => {
  function pathOf(bytes: Uint8Array) {
    const message = decodeMessage(bytes);
    return message?.type === 'push' ? message.path : (message?.type ?? '');
  }

  /** The bytes that anti-entropy sends after a peer missed one record of 50 bytes of an origin with one of 5,000. */
  function repairedBytes(kind: number, sampleIntervalMs: number, seed: number) {
    const network = new CoreNetwork({ seed, sampleIntervalMs });
    const [a, b] = [network.start(), network.start()];
    const publish = (records: SubmittedRecord[]) => {
      network.act(() => network.world.give(a, { type: 'records-submitted', records }));
      network.run(sampleIntervalMs);
      for (const node of [a, b]) network.publish(node, 1);
      network.run(20);
    };
    network.connectLine([a, b]);
    publish([{ kind: roleKinds.steady, payload: new Uint8Array(5_000) }]);
    for (let i = 0; i < 3; i++) publish([]);
    const isLost = (bytes: Uint8Array) => ['ihave', 'eager'].includes(pathOf(bytes));
    network.world.transport.drops = (from, _to, bytes) => from === a && isLost(bytes);
    network.messages.length = 0;
    network.act(() =>
      network.world.give(a, {
        type: 'records-submitted',
        records: [{ kind, payload: new Uint8Array(50), isUrgent: true }],
      }),
    );
    network.run(sampleIntervalMs * 0.9);
    network.world.transport.drops = null;
    for (const node of [a, b]) network.publish(node, 1);
    for (let i = 0; i < 3; i++) publish([]);
    return network.messages
      .filter(({ bytes }) => pathOf(bytes) === 'anti-entropy')
      .reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  it.each([1_000, 10_000])('do not cause their origin to be sent again, at an interval of %i ms', (intervalMs) => {
    for (let seed = 1; seed <= 5; seed++) {
      expect(repairedBytes(kinds.firstVolatile - 1, intervalMs, seed)).toBeGreaterThan(5_000);
      expect(repairedBytes(kinds.firstVolatile, intervalMs, seed)).toBeLessThan(300);
    }
  });

  function digestsAroundVolatileRecord() {
    const rig = new CoreRig();
    const connection = rig.connect(peer);
    rig.push(connection, [firstBundleOf(peer), firstBundleOf(other)]);
    const nextDigest = () => {
      rig.clear();
      rig.advance(limits.digestReplyDeadlineMs + 1_500);
      for (let i = 0; i < 3; i++) rig.receive(connection, { type: 'digest-reply', prefixes: [], continueAt: null });
      const entries = rig
        .messagesTo(connection)
        .flatMap((message) => (message.type === 'digest' ? message.entries : []));
      return entries
        .reverse()
        .find(({ prefix }) => Buffer.from(prefix).equals(other.publicKey.subarray(0, 8))) as DigestEntry;
    };
    const before = nextDigest();
    const records = [{ kind: kinds.lastVolatile, payload: Uint8Array.of(1) }];
    rig.push(connection, [bundleOf(other, { sequence: 2, records })]);
    return { rig, connection, before, after: nextDigest() };
  }

  it('are left out of the fingerprint', () => {
    const { before, after } = digestsAroundVolatileRecord();
    expect(after.fingerprint).toBe(before.fingerprint);
  });

  it('cause no repair', () => {
    const { rig, connection, before } = digestsAroundVolatileRecord();
    rig.clear();
    rig.receive(connection, {
      type: 'digest',
      from: before.prefix,
      to: before.prefix,
      entries: [{ ...before, sequence: 2 }],
    });
    expect(rig.messagesTo(connection)).toEqual([{ type: 'digest-reply', prefixes: [], continueAt: null }]);
  });
});

describe('an origin with many kinds', () => {
  it('loses no record although each small one shares a bundle with a large one that is superseded', () => {
    const rig = new CoreRig();
    for (let i = 1; i <= 20; i++) {
      const large = { kind: kinds.firstReport, payload: new Uint8Array(14_000) };
      rig.feed({ type: 'records-submitted', records: [large, { kind: large.kind + i, payload: Uint8Array.of(i) }] });
      rig.feed({ type: 'sampled', values: [1] });
      rig.advance(1_000);
    }
    expect(rig.all('bundle-merged').flatMap(({ dropped }) => dropped)).toEqual([]);
    expect(ownBundles(rig).flatMap(({ currentKinds }) => currentKinds)).toHaveLength(25);
  });

  it('publishes an urgent record at once, but not before its first sample', () => {
    const rig = new CoreRig();
    const submit = (kind: number) =>
      rig.feed({ type: 'records-submitted', records: [{ kind, payload: Uint8Array.of(1), isUrgent: true }] });
    submit(40);
    expect(ownBundles(rig)).toEqual([]);
    rig.feed({ type: 'sampled', values: [1] });
    submit(41);
    expect(ownBundles(rig).map(({ currentKinds }) => currentKinds)).toEqual([[41], [0, 1, 2, 12, 40]]);
  });

  it('loses no urgent record that is submitted while the first sample awaits its admission', () => {
    const rig = new CoreRig();
    rig.defersAnswers = true;
    rig.feed({ type: 'sampled', values: [1] });
    rig.feed({ type: 'records-submitted', records: [{ kind: 41, payload: Uint8Array.of(1), isUrgent: true }] });
    // The driver answers requests in their order, so a second signature precedes the first verification.
    while (rig.deferredAnswers.length > 0) rig.feed(rig.deferredAnswers.shift()!);
    rig.release();
    rig.advance(1_000);
    rig.feed({ type: 'sampled', values: [1] });
    expect(ownBundles(rig).flatMap(({ currentKinds }) => currentKinds)).toContain(41);
  });
});
