/** Anti-entropy (spec/PROTOCOL.md section 9): answers to digests match a naive model, and exchanges end in equal stores. */
import * as fc from 'fast-check';
import { compareBytes, decodeBundle, encodeSlowSample, kinds, limits, toHex } from '@starling/gossip';
import { decodeMessage } from '@starling/gossip/format';
import { describe, expect, it } from 'vitest';
import type { DigestEntry } from '../../../services/gossip/src/format/message.ts';
import type { SimulatedNode } from '../simulator/src/simulated-node.ts';
import { CoreNetwork } from '../../support/core-network.ts';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  sampleRecord,
  type ToyKey,
  toyKey,
} from '../../support/core-rig.ts';
import { repetitions } from '../../support/repetitions.ts';

const keys = Array.from({ length: 8 }, (_, i) => toyKey(11, i)).sort((a, b) => (a.id < b.id ? -1 : 1));
const slowSample = {
  kind: kinds.slowSample,
  payload: encodeSlowSample({ descriptorSequence: 1, multiples: [] }),
};
const prefixOf = (key: ToyKey) => key.publicKey.subarray(0, 8);

/** The stored records of an origin: its first bundle, a later descriptor or none (0), and the newest sample. */
interface Known {
  readonly incarnation: number;
  readonly descriptorVersion: number;
  readonly sampled: number;
}

const known: fc.Arbitrary<Known> = fc.record({
  incarnation: fc.integer({ min: 1, max: 3 }),
  descriptorVersion: fc.integer({ min: 0, max: 3 }),
  sampled: fc.integer({ min: 5, max: 9 }),
});
const store = fc.array(fc.option(known, { nil: null }), { minLength: keys.length, maxLength: keys.length });

/** The current bundles, newest first. */
function bundlesOf(
  key: ToyKey,
  { incarnation, descriptorVersion: redescribed, sampled }: Known,
): { readonly sequence: number; readonly kinds: readonly number[]; readonly bytes: Uint8Array }[] {
  const list = [
    { sequence: sampled, kinds: [kinds.sample, kinds.slowSample], records: [sampleRecord(sampled), slowSample] },
    ...(redescribed > 0
      ? [{ sequence: 1 + redescribed, kinds: [kinds.descriptor], records: [descriptorRecord(`later ${redescribed}`)] }]
      : []),
    {
      sequence: 1,
      kinds: redescribed > 0 ? [kinds.credential] : [kinds.credential, kinds.descriptor],
      records: [credentialRecord(key), descriptorRecord()],
    },
  ];
  return list.map(({ sequence, kinds: held, records }) => ({
    sequence,
    kinds: held,
    bytes: bundleOf(key, { incarnation, sequence, records }),
  }));
}

/** spec/PROTOCOL.md 9.2, computed with big integers. */
function fingerprintOf(key: ToyKey, of: Known): number {
  const low32 = (value: bigint) => value & 0xffffffffn;
  return bundlesOf(key, of).reduce((sum, { sequence, kinds: held }) => {
    return held
      .filter((kind) => kind !== kinds.sample && kind !== kinds.slowSample)
      .reduce((rest, kind) => {
        let h =
          low32(BigInt(kind + 1) * 0x9e3779b1n) ^
          low32(BigInt(sequence)) ^
          low32((BigInt(sequence) >> 32n) * 0x85ebca6bn);
        h = low32((h ^ (h >> 16n)) * 0x85ebca6bn);
        h = low32((h ^ (h >> 13n)) * 0xc2b2ae35n);
        return (rest ^ Number(h ^ (h >> 16n))) >>> 0;
      }, sum);
  }, 0);
}

function rigHolding(of: readonly (Known | null)[], seed = 1): CoreRig {
  const rig = new CoreRig({ seed });
  const connection = rig.connect(toyKey(12, 1));
  of.forEach((one, i) => {
    const key = keys[i] as ToyKey;
    if (one !== null) for (const { bytes } of bundlesOf(key, one).reverse()) rig.push(connection, [bytes], 'graft');
  });
  return rig;
}

const entryOf = (key: ToyKey, one: Known): DigestEntry => ({
  prefix: prefixOf(key),
  incarnation: one.incarnation,
  sequence: one.sampled,
  fingerprint: fingerprintOf(key, one),
});
const named = (bytes: Uint8Array) => {
  const decoding = decodeBundle(bytes);
  return decoding.ok
    ? `${decoding.value.origin.slice(0, 16)} ${decoding.value.incarnation}:${decoding.value.sequence}`
    : '';
};

/** The rules of 9.3 and 9.4 for one origin. */
function expectedAnswer(
  key: ToyKey,
  ours: Known | null,
  theirs: Known | null,
  underway: boolean,
): { readonly sent: string[]; readonly wanted: boolean } {
  if (ours === null) return { sent: [], wanted: theirs !== null };
  const all = bundlesOf(key, ours).map(({ bytes }) => named(bytes));
  if (theirs === null) return { sent: all, wanted: false };
  if (ours.incarnation !== theirs.incarnation)
    return { sent: ours.incarnation > theirs.incarnation ? all : [], wanted: ours.incarnation < theirs.incarnation };
  if (ours.descriptorVersion !== theirs.descriptorVersion) return { sent: all, wanted: true };
  if (underway) return { sent: [], wanted: false };
  return {
    sent: bundlesOf(key, ours)
      .filter(({ sequence }) => sequence > theirs.sampled)
      .map(({ bytes }) => named(bytes)),
    wanted: theirs.sampled > ours.sampled,
  };
}

describe('the answer to a digest', () => {
  it('matches a naive model', async () => {
    await fc.assert(
      fc.property(store, store, fc.boolean(), (ours, theirs, underway) => {
        const rig = rigHolding(ours);
        if (!underway) rig.advance(limits.inFlightPeriods * 1_000 + 500);
        const connection = rig.connect(toyKey(12, 2), 'accepted', { peers: 4 });
        rig.clear();
        const own = { prefix: rig.key.publicKey.subarray(0, 8), incarnation: 9, sequence: 9, fingerprint: 0 };
        const entries = [
          ...theirs.flatMap((one, i) => (one === null ? [] : [entryOf(keys[i] as ToyKey, one)])),
          own,
        ].sort((a, b) => compareBytes(a.prefix, b.prefix));
        rig.receive(connection, { type: 'digest', from: new Uint8Array(8), to: new Uint8Array(8).fill(0xff), entries });
        const expected = keys.map((key, i) => expectedAnswer(key, ours[i] ?? null, theirs[i] ?? null, underway));
        expect(rig.pushedTo(connection, 'anti-entropy').map(named)).toEqual(expected.flatMap(({ sent }) => sent));
        const request = rig.messagesTo(connection).find((message) => message.type === 'digest-reply');
        const wanted = request?.type === 'digest-reply' ? request.prefixes.map(toHex) : [];
        const others = wanted.filter((prefix) => prefix !== toHex(own.prefix));
        expect(others).toEqual(keys.filter((_, i) => expected[i]?.wanted).map((key) => toHex(prefixOf(key))));
      }),
    );
  });

  it('covers only the requested range of ids', async () => {
    await fc.assert(
      fc.property(store, fc.nat(7), fc.nat(7), (ours, a, b) => {
        const rig = rigHolding(ours);
        const connection = rig.connect(toyKey(12, 2), 'accepted', { peers: 4 });
        rig.clear();
        const [from, to] = [Math.min(a, b), Math.max(a, b)];
        rig.receive(connection, {
          type: 'digest',
          from: prefixOf(keys[from] as ToyKey),
          to: prefixOf(keys[to] as ToyKey),
          entries: [],
        });
        const expected = keys.flatMap((key, i) =>
          i < from || i > to ? [] : expectedAnswer(key, ours[i] ?? null, null, false).sent,
        );
        expect(rig.pushedTo(connection, 'anti-entropy').map(named)).toEqual(expected);
      }),
    );
  });

  it('stops at its size limit and tells where the next digest continues', () => {
    const rig = new CoreRig();
    const feeder = rig.connect(toyKey(12, 1));
    const many = Array.from({ length: 30 }, (_, i) => toyKey(13, i));
    for (const key of many)
      rig.push(
        feeder,
        [
          bundleOf(key, {
            sequence: 1,
            records: [credentialRecord(key), { kind: kinds.firstReport, payload: new Uint8Array(15_000) }],
          }),
        ],
        'graft',
      );
    const connection = rig.connect(toyKey(12, 2), 'accepted', { peers: 4 });
    let from = new Uint8Array(8);
    const received: string[] = [];
    for (let i = 0; i < 10; i++) {
      rig.clear();
      rig.receive(connection, { type: 'digest', from, to: new Uint8Array(8).fill(0xff), entries: [] });
      const pushed = rig.pushedTo(connection, 'anti-entropy');
      expect(pushed.reduce((sum, bytes) => sum + bytes.length, 0)).toBeLessThanOrEqual(limits.maxDigestReplyBytes);
      received.push(...pushed.map(named));
      const request = rig.messagesTo(connection).find((message) => message.type === 'digest-reply');
      if (request?.type !== 'digest-reply' || request.continueAt === null) break;
      from = new Uint8Array(request.continueAt);
    }
    expect(new Set(received).size).toBe(received.length);
    expect(received.length).toBe(many.length);
  });
});

describe('an exchange', () => {
  /** Two nodes that publish once; the rest of their stores comes from a third node that leaves. */
  function createPair(seed: number, stores: readonly (readonly (Known | null)[])[]): CoreNetwork {
    const network = new CoreNetwork({ seed });
    for (const store of stores) {
      const [node, feeder] = [network.start(), network.start()];
      network.connectLine([feeder, node]);
      network.run(100);
      network.publish(node, 1);
      store.forEach((one, i) => {
        const bundles = one === null ? [] : bundlesOf(keys[i] as ToyKey, one).reverse();
        for (const { bytes } of bundles) network.send(feeder, node, bytes);
      });
      network.act(() => network.world.leave(feeder));
    }
    return network;
  }

  const currentBundles = (node: SimulatedNode, others: readonly SimulatedNode[]) =>
    [...keys, ...others.map(({ key }) => key)].flatMap(({ id }) =>
      (node.engine?.bundlesOf(id) ?? []).map(({ bundle }) => toHex(bundle.bytes)),
    );

  it('of two cores ends in equal stores, without the broadcast tree', async () => {
    await fc.assert(
      fc.property(store, store, fc.nat(10_000), (one, other, seed) => {
        const network = createPair(seed, [one, other]);
        const [a, , b] = network.world.nodes as [SimulatedNode, SimulatedNode, SimulatedNode];
        network.world.transport.drops = (_from, _to, bytes) => {
          const message = decodeMessage(bytes);
          return message?.type === 'push'
            ? message.path !== 'anti-entropy'
            : ['ihave', 'graft', 'prune'].includes(message?.type ?? '');
        };
        network.connectLine([a, b]);
        network.run(4_000);
        expect(currentBundles(a, [a, b])).toEqual(currentBundles(b, [a, b]));
        expect(currentBundles(a, [a, b]).length).toBeGreaterThanOrEqual(2);
      }),
      { numRuns: repetitions(40) },
    );
  });

  it('leaves nothing to send after it has ended', () => {
    const network = createPair(31, [[], []]);
    const [a, , b] = network.world.nodes as [SimulatedNode, SimulatedNode, SimulatedNode];
    network.connectLine([a, b]);
    network.run(4_000);
    network.events.length = 0;
    network.run(5_000);
    const ended = network.events.flatMap(({ event }) => (event.type === 'anti-entropy-ended' ? [event] : []));
    expect(ended.length).toBeGreaterThan(4);
    expect(ended.filter(({ sent, received }) => sent > 0 || received > 0)).toEqual([]);
  });
});
