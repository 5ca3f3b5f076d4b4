import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  farewellRecord,
  firstBundleOf,
  retirementRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { limits } from '../limits.ts';
import { compareBytes } from '../format/bytes.ts';
import type { Digest } from '../format/message.ts';
import { nextPrefix } from './anti-entropy.ts';

const last = new Uint8Array(8).fill(0xff);
const digestsTo = (rig: CoreRig, connection: number) =>
  rig.messagesTo(connection).filter((message): message is Digest => message.type === 'digest');

function rigWithOrigins(count: number) {
  const rig = new CoreRig();
  const feeder = rig.connect(toyKey(7, 1));
  for (let i = 0; i < count; i += 50)
    rig.push(
      feeder,
      Array.from({ length: Math.min(50, count - i) }, (_, j) => firstBundleOf(toyKey(8, i + j))),
      'graft',
    );
  rig.feed({ type: 'connection-closed', connection: feeder, reason: 'fed' });
  rig.advance(100);
  return rig;
}

/** Answers each digest as a peer that lacks nothing and wants nothing. */
function completeCatchUp(rig: CoreRig, connection: number): Digest[] {
  for (let answered = 0; answered < digestsTo(rig, connection).length; answered++)
    rig.receive(connection, { type: 'digest-reply', prefixes: [], continueAt: null });
  return digestsTo(rig, connection);
}

it('compares the whole store with a new peer once, in several digests', () => {
  const rig = rigWithOrigins(600);
  const connection = rig.connect(toyKey(7, 2), 'accepted', { peers: 3 });
  const digests = completeCatchUp(rig, connection);
  expect(digests.length).toBeGreaterThanOrEqual(3);
  expect(Math.max(...digests.map(({ entries }) => entries.length))).toBeLessThanOrEqual(limits.maxDigestEntries);
  const names = digests.flatMap(({ entries }) => entries.map((entry) => Buffer.from(entry.prefix).toString('hex')));
  expect(new Set(names).size).toBe(names.length);
  expect(names.length).toBe(rig.engine.statistics().origins);
  const stretches = digests.map(({ from, to }) => [from, to] as const).sort(([a], [b]) => compareBytes(a, b));
  expect(stretches[0]?.[0]).toEqual(new Uint8Array(8));
  expect(stretches.at(-1)?.[1]).toEqual(last);
  for (const [i, [from]] of stretches.entries())
    if (i > 0) expect(from).toEqual(nextPrefix(stretches[i - 1]?.[1] as Uint8Array));
});

it('resumes where the peer stopped, and waits for the next round if there was no progress', () => {
  const rig = rigWithOrigins(100);
  const connection = rig.connect(toyKey(7, 2), 'accepted', { peers: 3 });
  const [first] = digestsTo(rig, connection) as [Digest];
  const further = (first.entries[3] as Digest['entries'][number]).prefix;
  rig.receive(connection, { type: 'digest-reply', prefixes: [], continueAt: further });
  expect(digestsTo(rig, connection)[1]?.from).toEqual(further);
  rig.receive(connection, { type: 'digest-reply', prefixes: [], continueAt: further });
  expect(digestsTo(rig, connection)).toHaveLength(2);
  rig.advance(2 * limits.antiEntropyIntervalMs);
  expect(digestsTo(rig, connection)[2]?.from).toEqual(further);
});

it('resumes at most maxContinuations times in a round', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(7, 2), 'accepted', { peers: 3 });
  const goOnAt = (continueAt: Uint8Array) =>
    rig.receive(connection, { type: 'digest-reply', prefixes: [], continueAt });
  rig.clear();
  for (let i = 0; i < 100; i++) goOnAt(Uint8Array.from([0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, i]));
  expect(digestsTo(rig, connection)).toHaveLength(limits.maxContinuations);
  rig.clear();
  rig.advance(1.3 * limits.antiEntropyIntervalMs);
  const [begun] = digestsTo(rig, connection) as [Digest];
  goOnAt(nextPrefix(begun.from));
  expect(digestsTo(rig, connection)).toHaveLength(2);
});

it('does not resume outside of the range of its digest', () => {
  const rig = rigWithOrigins(600);
  const connection = rig.connect(toyKey(7, 2), 'accepted', { peers: 3 });
  const reply = (continueAt: Uint8Array | null) =>
    rig.receive(connection, { type: 'digest-reply', prefixes: [], continueAt });
  const latest = () => digestsTo(rig, connection).at(-1) as Digest;
  // The first one begins anywhere. Behind the last prefix there is nothing.
  if (compareBytes(latest().to, last) === 0) reply(null);
  const { to } = latest();
  expect(to).not.toEqual(last);
  rig.clear();
  reply(nextPrefix(to));
  expect(digestsTo(rig, connection)).toEqual([]);
});

it('resumes a regular digest in the next round where the peer stopped', () => {
  const rig = rigWithOrigins(100);
  const connection = rig.connect(toyKey(7, 2), 'accepted', { peers: 3 });
  completeCatchUp(rig, connection);
  const round = (continueAt: Uint8Array | null): Digest => {
    rig.clear();
    rig.advance(1.3 * limits.antiEntropyIntervalMs);
    const [digest] = digestsTo(rig, connection) as [Digest];
    rig.receive(connection, { type: 'digest-reply', prefixes: [], continueAt: continueAt ?? digest.from });
    return digest;
  };
  const further = (round(null).entries[3] as Digest['entries'][number]).prefix;
  expect(round(further).from).toEqual(new Uint8Array(8));
  expect(round(further).from).toEqual(further);
  expect(round(null).from).toEqual(new Uint8Array(8));
});

describe('the answer to a peer', () => {
  /** A core that holds more than its budgets allow to send, and how it is asked for it. */
  function overloadedRig() {
    const rig = new CoreRig();
    const feeder = rig.connect(toyKey(7, 1));
    const many = Array.from({ length: 100 }, (_, i) => toyKey(9, i));
    for (const key of many)
      rig.push(
        feeder,
        [
          bundleOf(key, {
            sequence: 1,
            records: [credentialRecord(key), { kind: 16, payload: new Uint8Array(15_000) }],
          }),
        ],
        'graft',
      );
    const ask = (connection: number) =>
      rig.receive(connection, {
        type: 'graft',
        wanted: many.map((key) => ({ prefix: key.publicKey.subarray(0, 8), incarnation: 0, sequence: 0 })),
      });
    const bytesTo = (connection: number) =>
      rig.pushedTo(connection, 'graft').reduce((sum, bytes) => sum + bytes.length, 0);
    const peers = Array.from({ length: 6 }, (_, i) => rig.connect(toyKey(7, 2 + i), 'accepted', { peers: 3 }));
    rig.clear();
    return { rig, peers, ask, bytesTo, reached: () => new Set(rig.all('limit-reached').map(({ limit }) => limit)) };
  }

  it('stays within the rate limit of the peer, which refills', () => {
    const { rig, peers, ask, bytesTo, reached } = overloadedRig();
    const [connection = 0] = peers;
    ask(connection);
    expect(bytesTo(connection)).toBeLessThanOrEqual(limits.maxDigestReplyBytes);
    expect(bytesTo(connection)).toBeGreaterThan(limits.maxDigestReplyBytes - 20_000);
    expect(reached()).toEqual(new Set(['maxDigestReplyBytes']));
    for (let i = 0; i < 20; i++) ask(connection);
    expect(bytesTo(connection)).toBeLessThanOrEqual(limits.antiEntropyPeerBytesPerSecond);
    expect(reached()).toEqual(new Set(['maxDigestReplyBytes', 'antiEntropyPeerBytesPerSecond']));
    const before = bytesTo(connection);
    rig.advance(500);
    ask(connection);
    expect(bytesTo(connection)).toBeGreaterThan(before);
  });

  it('stays within the rate limit for all peers (PROTOCOL 9.5)', () => {
    const { peers, ask, bytesTo, reached } = overloadedRig();
    for (const connection of peers) for (let i = 0; i < 5; i++) ask(connection);
    const sent = peers.reduce((sum, connection) => sum + bytesTo(connection), 0);
    expect(sent).toBeLessThanOrEqual(limits.antiEntropyBytesPerSecond);
    expect(sent).toBeGreaterThan(limits.antiEntropyBytesPerSecond - 40_000);
    expect(reached()).toContain('antiEntropyBytesPerSecond');
  });

  describe('that sent a digest', () => {
    const other = toyKey(7, 3);
    /** An engine that knows an origin, and what it answers to a digest with these entries. */
    function rigWithBundles(...bundles: readonly Uint8Array[]) {
      const rig = new CoreRig();
      const [feeder, connection] = [rig.connect(toyKey(7, 1)), rig.connect(toyKey(7, 2), 'accepted', { peers: 3 })];
      for (const bundle of bundles) rig.push(feeder, [bundle]);
      const answerTo = (entries: Digest['entries']) => {
        rig.clear();
        rig.receive(connection, { type: 'digest', from: new Uint8Array(8), to: last, entries });
        const wanted = rig
          .messagesTo(connection)
          .flatMap((message) => (message.type === 'digest-reply' ? message.prefixes : []));
        return { given: rig.pushedTo(connection, 'anti-entropy').length, wanted: wanted.length };
      };
      return { rig, answerTo };
    }
    const farewell = bundleOf(other, { sequence: 2, records: [farewellRecord] });

    it('contains unnamed origins only if they are present (PROTOCOL 9.3)', () => {
      expect(rigWithBundles(firstBundleOf(other)).answerTo([]).given).toBe(1);
      expect(rigWithBundles(firstBundleOf(other), farewell).answerTo([]).given).toBe(0);
      const { rig, answerTo } = rigWithBundles(firstBundleOf(other));
      rig.advance(60_000);
      expect(rig.all('member-changed').at(-1)?.state).toBe('failed');
      expect(answerTo([]).given).toBe(0);
      expect(
        answerTo([{ prefix: other.publicKey.subarray(0, 8), incarnation: 1, sequence: 0, fingerprint: 0 }]).given,
      ).toBe(1);
    });

    it('asks for a forgotten origin only beyond its tombstone (PROTOCOL 9.4)', () => {
      const retirement = bundleOf(other, { sequence: 2, records: [retirementRecord] });
      const { rig, answerTo } = rigWithBundles(firstBundleOf(other), retirement);
      rig.advance(limits.retentionMs + 60_000);
      expect(rig.all('member-forgotten')).toHaveLength(1);
      const entry = { prefix: other.publicKey.subarray(0, 8), incarnation: 1, sequence: 2, fingerprint: 0 };
      expect(answerTo([entry]).wanted).toBe(0);
      expect(answerTo([{ ...entry, sequence: 3 }]).wanted).toBe(1);
    });
  });

  it('is omitted if the entries of the digest are unordered or out of range', () => {
    const rig = rigWithOrigins(10);
    const connection = rig.connect(toyKey(7, 2), 'accepted', { peers: 3 });
    rig.clear();
    const entry = (byte: number) => ({
      prefix: new Uint8Array(8).fill(byte),
      incarnation: 1,
      sequence: 1,
      fingerprint: 0,
    });
    const from = new Uint8Array(8);
    for (const entries of [
      [entry(5), entry(4)],
      [entry(5), entry(5)],
    ])
      rig.receive(connection, { type: 'digest', from, to: last, entries });
    rig.receive(connection, { type: 'digest', from, to: new Uint8Array(8).fill(2), entries: [entry(3)] });
    rig.receive(connection, { type: 'digest', from: last, to: from, entries: [] });
    expect(rig.messagesTo(connection)).toEqual([]);
    expect(rig.closed).toEqual([]);
  });
});

it('sends the newest bundle of a forgotten origin to that origin only, when it returns from an old disk', () => {
  const rig = new CoreRig();
  const [restored, other] = [toyKey(7, 5), toyKey(7, 6)];
  const informed = rig.connect(other);
  const later = firstBundleOf(restored, 6, rig.nowMs);
  rig.push(informed, [later]);
  rig.forget(restored);
  expect(rig.all('member-forgotten')).toHaveLength(1);
  const prefix = restored.publicKey.slice(0, 8);
  const digest = {
    type: 'digest',
    from: prefix,
    to: prefix,
    entries: [{ prefix, incarnation: 6, sequence: 1, fingerprint: 0 }],
  } as const;
  rig.clear();
  for (const connection of [rig.connect(restored), informed]) rig.receive(connection, digest);
  expect(
    rig.sent.filter(({ bytes }) => bytes[0] === 3).map(({ connection }) => rig.pushedTo(connection, 'anti-entropy')),
  ).toEqual([[later]]);
});

it('increments a prefix, and wraps around after the last', () => {
  expect(nextPrefix(Uint8Array.from([0, 0, 0, 0, 0, 0, 1, 0xff]))).toEqual(Uint8Array.from([0, 0, 0, 0, 0, 0, 2, 0]));
  expect(nextPrefix(last)).toEqual(new Uint8Array(8));
});
