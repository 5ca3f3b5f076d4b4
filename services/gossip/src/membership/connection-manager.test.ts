import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  clusterTag,
  CoreRig,
  credentialRecord,
  helloOf,
  firstBundleOf,
  maxDatagramBytes,
  nonceOf,
  type ToyKey,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toyCredential } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { limits } from '../limits.ts';
import type { Hello } from '../format/message.ts';
import { peerCloseCodes } from './connection-manager.ts';

const peer = toyKey(2, 1);
const hello = (key: ToyKey = peer) => helloOf(key) as Hello;

describe('the handshake (PROTOCOL 7.2)', () => {
  it.each(['dialled', 'accepted'] as const)('connects a peer after a valid hello and proof, %s', (direction) => {
    const rig = new CoreRig();
    rig.connect(peer, direction);
    expect(rig.all('peer-up')).toMatchObject([{ peer: peer.id, direction }]);
    expect(
      rig
        .messagesTo(1)
        .map(({ type }) => type)
        .slice(0, 2),
    ).toEqual(['hello', 'proof']);
  });

  it('accepts a proof before the hello, and handles earlier messages afterwards', () => {
    const rig = new CoreRig();
    const connection = rig.open(peer);
    rig.push(connection, [firstBundleOf(toyKey(2, 2))]);
    expect(rig.all('bundle-merged')).toEqual([]);
    rig.receive(connection, { type: 'proof', signature: rig.proofOf(connection, peer, 'accepted') });
    rig.receive(connection, hello());
    expect(rig.all('peer-up')).toHaveLength(1);
    expect(rig.all('bundle-merged')).toHaveLength(1);
  });

  const refusals: [what: string, reason: string, act: (rig: CoreRig, connection: number) => void][] = [
    [
      'a hello of another cluster',
      'wrong cluster',
      (rig, connection) => rig.receive(connection, { ...hello(), clusterTag: clusterTag.map((byte) => byte + 1) }),
    ],
    ['a hello with its own node id', 'own identity', (rig, connection) => rig.receive(connection, hello(rig.key))],
    [
      'a credential for another node',
      'credential of another node',
      (rig, connection) =>
        rig.receive(connection, { ...hello(), credential: toyCredential({ ...toyKey(2, 2), leaf: peer.leaf }) }),
    ],
    [
      'a credential that the authority did not issue',
      'credential untrusted-chain',
      (rig, connection) =>
        rig.receive(connection, {
          ...hello(),
          credential: hello().credential.map((byte, i) => (i === 20 ? byte ^ 1 : byte)),
        }),
    ],
    ['a second hello', 'a second hello', (rig, connection) => [1, 2].forEach(() => rig.receive(connection, hello()))],
    [
      'a second proof',
      'a second proof',
      (rig, connection) =>
        [1, 2].forEach(() => rig.receive(connection, { type: 'proof', signature: new Uint8Array(64) })),
    ],
    ['malformed message', 'malformed message', (rig, connection) => rig.receiveBytes(connection, new Uint8Array(3))],
    [
      'a proof made for the other role',
      'its proof is not signed by the key that it names',
      (rig, connection) => {
        rig.receive(connection, hello());
        rig.receive(connection, { type: 'proof', signature: rig.proofOf(connection, peer, 'dialled') });
      },
    ],
    [
      'a proof of another connection, with another nonce',
      'its proof is not signed by the key that it names',
      (rig, connection) => {
        rig.receive(connection, hello());
        rig.receive(connection, {
          type: 'proof',
          signature: rig.proofOf(connection, peer, 'accepted', nonceOf(toyKey(2, 3))),
        });
      },
    ],
  ];
  it.each(refusals)('refuses %s', (_, reason, act) => {
    const rig = new CoreRig();
    const connection = rig.open(peer);
    act(rig, connection);
    expect(rig.all('peer-refused').map((refused) => refused.reason)).toEqual([reason]);
    expect(rig.closed.map(({ code }) => code)).toEqual([peerCloseCodes.refused]);
    expect(rig.all('peer-up')).toEqual([]);
    expect(rig.engine.statistics().connections).toBe(0);
  });

  it.each([
    ['maxEarlyMessages', limits.maxEarlyMessages, 0],
    // With 7 bytes around the bundle the message is as long as one may be.
    ['maxEarlyBytes', limits.maxEarlyBytes / limits.maxMessageBytes, limits.maxMessageBytes - 7],
  ] as const)('keeps early messages up to a limit and refuses the peer beyond it: %s', (limit, max, bundleBytes) => {
    const rig = new CoreRig();
    const connection = rig.open(peer);
    const overtake = () => rig.push(connection, [new Uint8Array(bundleBytes)]);
    for (let i = 0; i < max; i++) overtake();
    expect(rig.closed).toEqual([]);
    overtake();
    expect(rig.closed.map(({ code }) => code)).toEqual([peerCloseCodes.refused]);
    expect(rig.all('limit-reached')).toEqual([{ type: 'limit-reached', limit }]);
  });

  it('refuses a credential whose leaf is not the certificate of the TLS connection', () => {
    const rig = new CoreRig();
    const connection = rig.open({ ...peer, leaf: toyKey(2, 2).leaf });
    rig.receive(connection, hello());
    expect(rig.closed.map(({ code }) => code)).toEqual([peerCloseCodes.refused]);
  });

  it('closes connections that miss the handshake deadline, and only those', () => {
    const rig = new CoreRig();
    rig.connect(peer);
    const late = rig.open(toyKey(2, 2));
    rig.advance(limits.handshakeDeadlineMs - 10);
    expect(rig.closed).toEqual([]);
    rig.advance(20);
    expect(rig.closed.map(({ connection, code }) => [connection, code])).toEqual([[late, peerCloseCodes.late]]);
  });

  it('closes connections beyond maxConnections', () => {
    const rig = new CoreRig();
    for (let i = 0; i < limits.maxConnections + 1; i++) rig.open(toyKey(2, i));
    expect(rig.closed.map(({ code }) => code)).toEqual([peerCloseCodes.surplus]);
    expect(rig.engine.statistics().connections).toBe(limits.maxConnections);
  });
});

describe('many handshakes with one certificate (PROTOCOL 6.8)', () => {
  const begin = (rig: CoreRig) => Array.from({ length: limits.maxConnections }, () => rig.open(peer));

  it('are limited, also after the first ones have timed out', () => {
    const rig = new CoreRig();
    begin(rig);
    expect(rig.engine.statistics().connections).toBe(limits.maxHandshakesPerLeaf);
    expect(new Set(rig.closed.map(({ code }) => code))).toEqual(new Set([peerCloseCodes.surplus]));
    rig.connect(toyKey(2, 2));
    expect(rig.all('peer-up')).toHaveLength(1);
    rig.advance(limits.handshakeDeadlineMs);
    expect(rig.engine.statistics().connections).toBe(1);
    begin(rig);
    expect(rig.engine.statistics().connections).toBe(1 + limits.maxHandshakesPerLeaf);
  });

  it('do not count once they are complete', () => {
    const rig = new CoreRig();
    rig.connect(peer);
    begin(rig);
    expect(rig.engine.statistics().connections).toBe(1 + limits.maxHandshakesPerLeaf);
  });

  it('are not limited if the certificate is shared', () => {
    const rig = new CoreRig();
    const shared = { fingerprint: new Uint8Array(32), uri: 'spiffe://sim/shared' };
    for (let i = 0; i < 20; i++)
      rig.feed({
        type: 'connection-opened',
        connection: i,
        direction: 'accepted',
        address: `10.9.0.${i}:1`,
        localFingerprint: rig.key.leaf,
        peer: shared,
        maxDatagramBytes,
      });
    expect(rig.engine.statistics().connections).toBe(20);
  });
});

describe('a connected node that breaks the protocol (PROTOCOL 7.2)', () => {
  let sequence = 0;
  const falselySigned = () => {
    const bytes = bundleOf(toyKey(2, 3), { sequence: ++sequence, records: [credentialRecord(toyKey(2, 3))] });
    bytes[bytes.length - 64] = (bytes[bytes.length - 64] as number) ^ 1;
    return bytes;
  };
  const violations: [string, (rig: CoreRig, connection: number) => unknown][] = [
    ['a false signature', (rig, connection) => rig.push(connection, [falselySigned()])],
    ['malformed message', (rig, connection) => rig.receiveBytes(connection, new Uint8Array(3))],
    ['a second hello', (rig, connection) => rig.receive(connection, hello())],
    [
      'a violation that the transport found',
      (rig, connection) =>
        rig.feed({ type: 'connection-closed', connection, reason: 'a message is too long', cause: 'violation' }),
    ],
  ];
  it.each(violations)('is banned for banMs after %s', (_, violate) => {
    const rig = new CoreRig();
    violate(rig, rig.connect(peer));
    expect(rig.closed.map(({ code }) => code)).toEqual([peerCloseCodes.refused]);
    rig.clear();
    rig.advance(limits.banMs - 1);
    const requests = rig.receive(rig.open(peer), hello()).map(({ type }) => type);
    expect(requests).not.toContain('verify-credential');
    expect(rig.closed.map(({ code }) => code)).toEqual([peerCloseCodes.refused]);
    rig.connect(toyKey(2, 2));
    rig.advance(1);
    rig.connect(peer);
    expect(rig.all('peer-up').map(({ peer: id }) => id)).toEqual([toyKey(2, 2).id, peer.id]);
  });

  it('is refused once, however many of its false signatures are pending', () => {
    const rig = new CoreRig();
    const verified = () =>
      rig
        .push(rig.connect(peer), Array.from({ length: 100 }, falselySigned))
        .filter(({ type }) => type === 'verify-signature').length;
    expect(verified()).toBe(100);
    expect(rig.all('peer-refused')).toHaveLength(1);
    expect(verified()).toBe(0);
  });

  it('is banned even if it has reconnected before the violation is found', () => {
    const rig = new CoreRig();
    const first = rig.connect(peer);
    rig.defersAnswers = true;
    rig.push(first, [falselySigned()]);
    const answers = rig.deferredAnswers.splice(0);
    rig.defersAnswers = false;
    rig.feed({ type: 'connection-closed', connection: first, reason: 'gone' });
    const second = rig.connect(peer);
    const third = rig.open(peer);
    rig.receive(third, hello());
    for (const answer of answers) rig.feed(answer);
    expect(rig.closed.map(({ connection, code }) => [connection, code])).toEqual([
      [second, peerCloseCodes.refused],
      [third, peerCloseCodes.refused],
    ]);
    rig.connect(peer);
    expect(rig.all('peer-up')).toHaveLength(2);
  });

  it('is not banned if its hello came from somebody else, or its proof or credential was refused', () => {
    const rig = new CoreRig();
    const named = rig.open(peer);
    rig.receive(named, hello());
    rig.receive(named, hello());
    const proven = rig.open(peer);
    rig.receive(proven, { ...hello(), credential: toyCredential(toyKey(2, 2)) });
    rig.receive(proven, { type: 'proof', signature: rig.proofOf(proven, peer, 'accepted') });
    expect(rig.closed.map(({ code }) => code)).toEqual([peerCloseCodes.refused, peerCloseCodes.refused]);
    rig.connect(peer);
    expect(rig.all('peer-up')).toHaveLength(1);
  });
});

describe('two connections of one node', () => {
  const [smaller, larger] = [toyKey(2, 1), toyKey(2, 2), toyKey(2, 3), toyKey(2, 4)].sort((a, b) =>
    a.id < b.id ? -1 : 1,
  ) as [ToyKey, ToyKey];
  const kept = (rig: CoreRig, first: number, second: number) =>
    rig.closed.some(({ connection }) => connection === first) ? second : first;

  it.each(['dialled', 'accepted'] as const)(
    'are reduced to the one that the smaller id dialled, when the first was %s',
    (first) => {
      for (const key of [smaller, larger]) {
        const rig = new CoreRig();
        const one = rig.connect(key, first);
        const other = rig.connect(key, first === 'dialled' ? 'accepted' : 'dialled');
        const dialledByUs = first === 'dialled' ? one : other;
        const dialledByThem = first === 'dialled' ? other : one;
        expect(kept(rig, one, other)).toBe(rig.key.id < key.id ? dialledByUs : dialledByThem);
        expect(rig.closed.map(({ code }) => code)).toEqual([peerCloseCodes.replaced]);
      }
    },
  );

  it('are reduced to the newer one if their directions are equal or their incarnations differ', () => {
    for (const [directions, incarnation] of [
      [['accepted', 'accepted'], 1],
      [['dialled', 'accepted'], 2],
      [['accepted', 'dialled'], 2],
    ] as const) {
      const rig = new CoreRig();
      const one = rig.connect(peer, directions[0]);
      const other = rig.connect(peer, directions[1], { incarnation });
      expect(kept(rig, one, other)).toBe(other);
      expect(rig.engine.statistics().peers).toBe(1);
    }
  });
});
