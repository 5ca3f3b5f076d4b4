/** What one origin may cost, which an honest one never reaches (PROTOCOL 4.2, 5.10). */
import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  credentialRecord,
  firstBundleOf,
  rigWithPeer,
  sampleOf,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toyCredential } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { limits } from '../limits.ts';
import { decodeBundle, kinds } from '../format/bundle.ts';

const peer = toyKey(1, 1);
const other = toyKey(1, 2);

describe('an origin with more than maxOriginBytes', () => {
  const large = (sequence: number) =>
    bundleOf(other, { sequence, records: [{ kind: 16 + sequence, payload: new Uint8Array(16_000) }] });
  /** Newest first: so many have room. */
  const numbers = Array.from({ length: 40 }, (_, i) => 41 - i);
  const room = 8;

  it.each([
    ['in order', [...numbers].reverse()],
    ['backwards', numbers],
  ])('keeps its newest bundles when they arrive %s', (_, order) => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [firstBundleOf(other)]);
    for (const sequence of order) rig.push(connection, [large(sequence)]);
    const { currentBundles } = rig.contents(toyKey(1, 9));
    const held = currentBundles
      .map((hex) => decodeBundle(Buffer.from(hex, 'hex')))
      .map((decoding) => (decoding.ok ? decoding.value.sequence : 0));
    expect(held).toEqual([...numbers.slice(0, room), 1]);
    expect(rig.closed).toEqual([]);
    expect(rig.all('limit-reached').map(({ limit }) => limit)).toContain('maxOriginBytes');
  });

  it('does not get the credential of a bundle that no longer fits at the merge', () => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [firstBundleOf(other)]);
    rig.clear();
    rig.defersAnswers = true;
    for (const sequence of numbers.slice(0, room)) rig.push(connection, [large(sequence)]);
    const renewed = toyCredential(other, { notAfterS: 4_000_000_001 });
    rig.push(connection, [
      bundleOf(other, {
        sequence: 2,
        records: [
          { kind: kinds.credential, payload: renewed },
          { kind: 99, payload: new Uint8Array(15_000) },
        ],
      }),
    ]);
    rig.release();
    expect(rig.rejectionReasons()).toEqual(['too-many-bytes']);
    expect(rig.all('credential-admitted')).toEqual([]);
  });
});

describe('the rate limit of an origin (PROTOCOL 5.10)', () => {
  const { maxBundleBurst, maxBundlesPerSecond } = limits;

  it('rejects bundles beyond it before their signature is verified', () => {
    const { rig, connection } = rigWithPeer(peer);
    const pushSamples = (from: number, count: number) => {
      rig.clear();
      for (let sequence = from; sequence < from + count; sequence++)
        rig.push(connection, [sequence === 1 ? firstBundleOf(other) : sampleOf(other, sequence)]);
      return { merged: rig.all('bundle-merged').length, refused: rig.rejectionReasons() };
    };
    const first = pushSamples(1, maxBundleBurst + 50);
    expect(first.merged).toBeGreaterThanOrEqual(maxBundleBurst);
    expect(first.merged).toBeLessThan(maxBundleBurst + 50);
    expect(new Set(first.refused)).toEqual(new Set(['too-frequent']));
    rig.advance(1_000);
    const later = pushSamples(maxBundleBurst + 51, 2 * maxBundlesPerSecond);
    expect(later.merged).toBeGreaterThanOrEqual(maxBundlesPerSecond - 1);
    expect(later.merged).toBeLessThanOrEqual(maxBundlesPerSecond + 1);
    expect(rig.closed).toEqual([]);
  });

  it('is not charged for bundles that a peer replays', () => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [firstBundleOf(other)]);
    const liar = rig.connect(toyKey(1, 3));
    const refused = bundleOf(other, { sequence: 100, records: [credentialRecord(peer), sampleRecord()] });
    const tooMuch = bundleOf(other, { sequence: 9, records: [{ kind: 99, payload: new Uint8Array(16_000) }] });
    const filling = Array.from({ length: 8 }, (_, i) =>
      bundleOf(other, { sequence: 10 + i, records: [{ kind: 16 + i, payload: new Uint8Array(16_000) }] }),
    );
    rig.push(connection, filling.slice(0, 4));
    rig.push(connection, filling.slice(4));
    rig.clear();
    let checked = 0;
    for (let i = 0; i < 2 * maxBundleBurst; i++) {
      rig.push(liar, [refused]);
      checked += rig.push(liar, [tooMuch]).filter(({ type }) => type === 'verify-signature').length;
    }
    expect(checked).toBe(0);
    expect(new Set(rig.rejectionReasons())).toEqual(new Set(['credential-wrong-node', 'too-many-bytes']));
    for (let sequence = 110; sequence < 110 + maxBundleBurst / 2; sequence++)
      rig.push(connection, [sampleOf(other, sequence)]);
    expect(rig.all('bundle-merged')).toHaveLength(maxBundleBurst / 2);
  });

  it('is charged for each verified bundle, even if it is superseded at the merge', () => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [firstBundleOf(other)]);
    rig.clear();
    rig.defersAnswers = true;
    const count = maxBundleBurst + 4 * maxBundlesPerSecond;
    for (let sequence = count; sequence > 1; sequence--) rig.push(connection, [sampleOf(other, sequence)]);
    rig.release();
    expect(rig.all('bundle-merged')).toHaveLength(1);
    const isMerged = (sequence: number) => {
      rig.clear();
      rig.push(connection, [sampleOf(other, sequence)]);
      return rig.all('bundle-merged').length === 1;
    };
    rig.advance(3_000);
    expect(isMerged(count + 1)).toBe(false);
    rig.advance(2_000);
    expect(isMerged(count + 2)).toBe(true);
  });
});

it('limits the number of kinds that are kept of one origin', () => {
  const { rig, connection } = rigWithPeer(peer);
  rig.push(connection, [firstBundleOf(other)]);
  for (let sequence = 2; sequence <= 100; sequence++)
    rig.push(connection, [
      bundleOf(other, { sequence, records: [{ kind: 16 + sequence, payload: new Uint8Array(10) }] }),
    ]);
  expect(rig.engine.bundlesOf(other.id)).toHaveLength(limits.maxKindsPerOrigin);
  expect(rig.all('limit-reached').map(({ limit }) => limit)).toContain('maxKindsPerOrigin');
});
