import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  firstBundleOf,
  rigWithPeer,
  sampleOf,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toyCredential, toyCredentialFacts } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { limits } from '../limits.ts';

const peer = toyKey(1, 1);
const other = toyKey(1, 2);

describe('a peer that relays rejected credentials (PROTOCOL 5.11)', () => {
  const { maxRejectedCredentialBurst, maxRejectedCredentialsPerSecond } = limits;
  /** A bundle of an origin that nobody admitted, with a credential of another. */
  const bundleOfUnknownOrigin = (i: number) =>
    bundleOf(toyKey(9, i), { sequence: 1, records: [credentialRecord(peer), sampleRecord()] });

  function rigWithCounter() {
    const { rig, connection } = rigWithPeer(peer);
    const checks = (from: number, count: number) => {
      let verifications = 0;
      for (let i = from; i < from + count; i++)
        verifications += rig
          .push(connection, [bundleOfUnknownOrigin(i)])
          .filter(({ type }) => type === 'verify-signature').length;
      return verifications;
    };
    return { rig, connection, checks };
  }

  it('is limited in burst and rate', () => {
    const { rig, checks } = rigWithCounter();
    expect(checks(0, 1_000)).toBe(maxRejectedCredentialBurst);
    expect(rig.rejectionReasons().filter((reason) => reason === 'too-many-rejected')).toHaveLength(
      1_000 - maxRejectedCredentialBurst,
    );
    expect(rig.all('limit-reached').map(({ limit }) => limit)).toContain('maxRejectedCredentialsPerSecond');
    rig.advance(2_000);
    expect(checks(1_000, 1_000)).toBe(2 * maxRejectedCredentialsPerSecond);
    expect(rig.closed).toEqual([]);
  });

  it('is charged for all verifications that were pending at the first rejection', () => {
    const { rig, checks } = rigWithCounter();
    rig.defersAnswers = true;
    expect(checks(0, 1_000)).toBe(1_000);
    rig.release();
    rig.advance(((1_000 - maxRejectedCredentialBurst) / maxRejectedCredentialsPerSecond) * 1_000 - 100);
    expect(checks(1_000, 10)).toBe(0);
    rig.advance(1_000);
    expect(checks(1_000, 10)).toBe(10);
  });

  it('can still relay bundles that need no verdict on a credential, and does not affect other peers', () => {
    const { rig, connection, checks } = rigWithCounter();
    rig.push(connection, [firstBundleOf(other)]);
    const second = rig.connect(toyKey(1, 3));
    checks(0, 1_000);
    rig.clear();
    rig.push(connection, [sampleOf(other, 2)]);
    rig.push(second, [firstBundleOf(toyKey(1, 4))]);
    expect(rig.all('bundle-merged').map(({ origin }) => origin)).toEqual([other.id, toyKey(1, 4).id]);
    rig.push(connection, [firstBundleOf(toyKey(1, 5))]);
    expect(rig.rejectionReasons()).toEqual(['too-many-rejected']);
  });

  it('keeps its limit when it reconnects', () => {
    const { rig, checks } = rigWithCounter();
    checks(0, 1_000);
    const again = rig.connect(peer, 'accepted', { incarnation: 2 });
    rig.clear();
    rig.push(again, [bundleOfUnknownOrigin(1_000)]);
    expect(rig.rejectionReasons()).toEqual(['too-many-rejected']);
  });

  it('is charged for credentials that the authority did not issue', () => {
    const { rig, connection } = rigWithCounter();
    rig.credentialFacts = () => null;
    for (let i = 0; i < 1_000; i++) rig.push(connection, [firstBundleOf(toyKey(9, i))]);
    expect(rig.rejectionReasons().filter((reason) => reason === 'credential-untrusted-chain')).toHaveLength(
      maxRejectedCredentialBurst,
    );
  });

  it('is charged for reused leaves', () => {
    const { rig, connection } = rigWithCounter();
    rig.credentialFacts = (bytes) => {
      const facts = toyCredentialFacts(bytes);
      return facts === null ? null : { ...facts, leafTbsFingerprint: peer.leaf };
    };
    for (let i = 0; i < 1_000; i++) rig.push(connection, [firstBundleOf(toyKey(9, i))]);
    expect(rig.rejectionReasons().filter((reason) => reason === 'leaf-reused')).toHaveLength(
      maxRejectedCredentialBurst,
    );
  });

  it('gets a new limit when the trusted roots change', () => {
    const { rig, connection, checks } = rigWithCounter();
    checks(0, 1_000);
    rig.feed({ type: 'trust-changed' });
    rig.push(connection, [firstBundleOf(other)]);
    expect(rig.all('bundle-merged').map(({ origin }) => origin)).toEqual([other.id]);
  });
});

describe('a rejected credential (PROTOCOL 5.11)', () => {
  const bundleWithCredential = (sequence: number) =>
    bundleOf(other, { sequence, records: [credentialRecord(other), sampleRecord(sequence)] });

  it('is rejected again without verification for rejectedCredentialMs, whichever peer relays it', () => {
    const { rig, connection } = rigWithPeer(peer);
    const second = rig.connect(toyKey(1, 3));
    rig.credentialFacts = () => null;
    const verificationsOf = (from: number, sequence: number) =>
      rig.push(from, [bundleWithCredential(sequence)]).filter(({ type }) => type === 'verify-signature').length;
    expect(verificationsOf(connection, 1)).toBe(1);
    for (let sequence = 2; sequence <= 2 * limits.maxRejectedCredentialBurst; sequence++)
      expect(verificationsOf(sequence % 2 === 0 ? connection : second, sequence)).toBe(0);
    expect(new Set(rig.rejectionReasons())).toEqual(new Set(['credential-untrusted-chain']));
    rig.advance(limits.rejectedCredentialMs);
    expect(verificationsOf(connection, 2_000)).toBe(1);
  });

  it('is verified again with another origin, or after the trusted roots have changed', () => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [bundleOf(toyKey(9, 1), { sequence: 1, records: [credentialRecord(other), sampleRecord()] })]);
    expect(rig.rejectionReasons()).toEqual(['credential-wrong-node']);
    rig.push(connection, [bundleWithCredential(1)]);
    expect(rig.all('bundle-merged').map(({ origin }) => origin)).toEqual([other.id]);
    rig.credentialFacts = () => null;
    rig.feed({ type: 'trust-changed' });
    rig.push(connection, [bundleWithCredential(2)]);
    rig.credentialFacts = toyCredentialFacts;
    rig.feed({ type: 'trust-changed' });
    rig.push(connection, [bundleWithCredential(3)]);
    expect(rig.all('bundle-merged').map(({ bundle }) => bundle.sequence)).toEqual([1, 3]);
  });

  it('is charged to its origin if that is known, not to the peer', () => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [firstBundleOf(other)]);
    rig.credentialFacts = () => null;
    // The signature of the simulator leaves room for other credentials of the same content.
    const renewed = (i: number) => ({
      kind: 0,
      payload: Uint8Array.from([...toyCredential(other).slice(0, -2), i >> 8, i & 255]),
    });
    for (let i = 0; i < 1_000; i++)
      rig.push(connection, [bundleOf(other, { sequence: 2 + i, records: [renewed(i), sampleRecord(i)] })]);
    expect(rig.rejectionReasons().filter((reason) => reason === 'credential-untrusted-chain')).toHaveLength(
      limits.maxBundleBurst - 1,
    );
    expect(new Set(rig.rejectionReasons())).toEqual(new Set(['credential-untrusted-chain', 'too-frequent']));
    rig.credentialFacts = toyCredentialFacts;
    rig.push(connection, [firstBundleOf(toyKey(1, 4))]);
    expect(rig.all('bundle-merged').at(-1)?.origin).toBe(toyKey(1, 4).id);
  });
});

it('remembers the rejected credentials of the latest origins only (PROTOCOL 5.11)', () => {
  const rig = new CoreRig();
  const count = limits.maxRejectedCredentials + 1;
  const bundle = (i: number) =>
    bundleOf(toyKey(9, i), { sequence: 1, records: [credentialRecord(peer), sampleRecord()] });
  // Several peers, so that none reaches its rate limit.
  const connections = Array.from({ length: 8 }, (_, i) => rig.connect(toyKey(8, i)));
  for (let i = 0; i < count; i++) rig.push(connections[i % 8] as number, [bundle(i)]);
  const isVerified = (i: number) =>
    rig.push(connections[0] as number, [bundle(i)]).some(({ type }) => type === 'verify-signature');
  expect([1, count - 1, 0].map(isVerified)).toEqual([false, false, true]);
});
