import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  clusterTag,
  type CoreRig,
  credentialRecord,
  descriptorRecord,
  epochMs,
  farewellRecord,
  firstBundleOf,
  rigWithPeer,
  sampleOf,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toySign } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { limits } from '../limits.ts';
import { appendSignature, encodeBundle, kinds, signingInputOfUnsignedBundle } from '../format/bundle.ts';

const peer = toyKey(1, 1);
const other = toyKey(1, 2);

function flipBit(bytes: Uint8Array, at: number): Uint8Array {
  return bytes.map((byte, i) => (i === at ? byte ^ 2 : byte));
}

describe('rejects a bundle (PROTOCOL 5.2)', () => {
  const cases: [string, (rig: CoreRig) => Uint8Array, string][] = [
    ['that is too short', () => new Uint8Array(20).fill(1), 'malformed'],
    ['of another version', () => flipBit(firstBundleOf(other), 0), 'unsupported-version'],
    ['of another cluster', () => flipBit(firstBundleOf(other), 3), 'wrong-cluster'],
    ['with a trailing byte', () => Uint8Array.from([...firstBundleOf(other), 0]), 'malformed'],
    ['of an unknown origin without a credential', () => sampleOf(other, 2), 'credential-missing'],
    [
      'that its origin did not sign',
      () => flipBit(firstBundleOf(other), firstBundleOf(other).length - 64),
      'signature-invalid',
    ],
    [
      'with the credential of another node',
      () => bundleOf(other, { sequence: 1, records: [credentialRecord(peer), sampleRecord()] }),
      'credential-wrong-node',
    ],
  ];
  it.each(cases)('%s', (_, make, reason) => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [make(rig)]);
    expect(rig.rejectionReasons()).toEqual([reason]);
    const rejects = ['oversized', 'malformed', 'wrong-cluster', 'signature-invalid'].includes(reason);
    expect(rig.closed.map(({ code }) => code)).toEqual(rejects ? [2] : []);
    expect(rig.engine.statistics().origins).toBe(1 - Number(rig.all('bundle-merged').length === 0));
  });
});

describe('applies the checks in the order of PROTOCOL 5.2:', () => {
  interface Defects {
    readonly version?: boolean;
    readonly cluster?: boolean;
    readonly trailing?: boolean;
    readonly ageMs?: number;
    readonly credential?: 'none' | 'of-another';
    readonly signature?: boolean;
  }
  const defects: readonly (readonly [reason: string, Defects])[] = [
    ['unsupported-version', { version: true }],
    ['wrong-cluster', { cluster: true }],
    ['malformed', { trailing: true }],
    ['too-old', { ageMs: limits.maxSampleAgeMs + 1 }],
    ['credential-missing', { credential: 'none' }],
    ['signature-invalid', { signature: true }],
    ['credential-wrong-node', { credential: 'of-another' }],
  ];
  /** A sample with these faults, signed over them but for its signature and its end. */
  function defectiveBundle({ version, cluster, trailing, credential, signature }: Defects): Uint8Array {
    const records =
      credential === 'none'
        ? [sampleRecord()]
        : [credentialRecord(credential === 'of-another' ? peer : other), sampleRecord()];
    const unsigned = encodeBundle({
      clusterTag: clusterTag.map((byte) => (cluster ? byte ^ 1 : byte)),
      origin: other.id,
      incarnation: 1,
      sequence: 1,
      timeMs: epochMs,
      lifetimeMs: 600_000,
      records,
    });
    if (version) unsigned[0] = 9;
    const bytes = appendSignature(unsigned, toySign(other.publicKey, signingInputOfUnsignedBundle(unsigned)));
    if (signature) bytes[unsigned.length] = (bytes[unsigned.length] as number) ^ 1;
    return trailing ? Uint8Array.from([...bytes, 0]) : bytes;
  }
  const fields = (one: Defects) => Object.keys(one);
  const pairs = defects.flatMap(([reason, first], i) =>
    defects.slice(i + 1).map(([later, second]) => ({ reason, later, first, second })),
  );
  it.each(pairs.filter(({ first, second }) => !fields(first).some((field) => fields(second).includes(field))))(
    '$reason before $later',
    ({ reason, first, second }) => {
      const { rig, connection } = rigWithPeer(peer);
      const { ageMs = 0 } = { ...first, ...second };
      rig.push(connection, [defectiveBundle({ ...first, ...second })], 'eager', { ageMs });
      expect(rig.rejectionReasons()).toEqual([reason]);
    },
  );

  it('departed before signature-invalid, for an origin that left', () => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [firstBundleOf(other)]);
    rig.push(connection, [bundleOf(other, { sequence: 2, records: [farewellRecord] })]);
    const requests = rig.push(connection, [flipBit(sampleOf(other, 3), sampleOf(other, 3).length - 64)]);
    expect(rig.rejectionReasons()).toEqual(['departed']);
    expect(requests.filter(({ type }) => type === 'verify-signature')).toEqual([]);
  });
});

it('ignores the rest of a message after a rejected bundle', () => {
  const { rig, connection } = rigWithPeer(peer);
  rig.push(connection, [new Uint8Array(3).fill(1), firstBundleOf(other)]);
  expect(rig.all('bundle-merged')).toEqual([]);
});

it('does not verify a bundle twice while the first check is pending', () => {
  const { rig, connection } = rigWithPeer(peer);
  const second = rig.connect(toyKey(1, 3));
  rig.defersAnswers = true;
  const bytes = firstBundleOf(other);
  expect(rig.push(connection, [bytes]).filter(({ type }) => type === 'verify-signature')).toHaveLength(1);
  expect(rig.push(second, [bytes]).filter(({ type }) => type === 'verify-signature')).toHaveLength(0);
  rig.release();
  expect(rig.all('bundle-merged')).toHaveLength(1);
  expect(rig.all('duplicate-received')).toHaveLength(1);
});

it('merges a bundle once even if it was verified twice because of a hash collision', () => {
  const { rig, connection } = rigWithPeer(peer);
  const [second, liar] = [rig.connect(toyKey(1, 3)), rig.connect(toyKey(1, 4))];
  const bytes = firstBundleOf(other);
  const alike = firstBundleOf(toyKey(1, 5));
  alike.set(bytes.subarray(bytes.length - 64, bytes.length - 60), alike.length - 64);
  rig.clear();
  rig.defersAnswers = true;
  rig.push(connection, [bytes]);
  rig.push(liar, [alike]);
  expect(rig.push(second, [bytes]).filter(({ type }) => type === 'verify-signature')).toHaveLength(1);
  rig.release();
  expect(rig.all('bundle-merged')).toHaveLength(1);
  expect(rig.all('duplicate-received')).toMatchObject([{ via: toyKey(1, 3).id }]);
});

it('proves an equivocation without verifying the credential of the second bundle', () => {
  const { rig, connection } = rigWithPeer(peer);
  rig.push(connection, [firstBundleOf(other)]);
  const rivals = [1, 2, 3].map((i) =>
    bundleOf(other, { sequence: 1, records: [{ kind: kinds.credential, payload: new Uint8Array(60).fill(i) }] }),
  );
  const requests = rivals
    .flatMap((rival) => rig.push(connection, [rival]))
    .map(({ type }) => type)
    .filter((type) => type.startsWith('verify-'));
  expect(requests).toEqual(['verify-signature']);
  expect(rig.all('equivocation-proven')).toHaveLength(1);
});

it('rejects bundles whose verification was pending when an equivocation was proven', () => {
  const { rig, connection } = rigWithPeer(peer);
  rig.push(connection, [firstBundleOf(other)]);
  rig.defersAnswers = true;
  rig.push(connection, [
    bundleOf(other, { sequence: 1, records: [sampleRecord(7)] }),
    sampleOf(other, 2),
    sampleOf(other, 3),
  ]);
  rig.release();
  expect(rig.all('bundle-merged')).toHaveLength(1);
  expect(rig.rejectionReasons()).toEqual(['equivocation', 'equivocation', 'equivocation']);
});

it('limits the pending verifications of one peer', () => {
  const { rig, connection } = rigWithPeer(peer);
  rig.defersAnswers = true;
  const bundles = Array.from({ length: limits.maxPeerPendingVerifications + 1 }, (_, i) =>
    bundleOf(other, { sequence: i + 1, records: [credentialRecord(other)] }),
  );
  for (let i = 0; i < bundles.length; i += 100) rig.push(connection, bundles.slice(i, i + 100));
  expect(rig.engine.statistics().pendingVerifications).toBe(limits.maxPeerPendingVerifications);
  expect(rig.rejectionReasons()).toEqual(['overloaded']);
});

it('rejects all bundles of an incarnation after an equivocation, and admits the next incarnation', () => {
  const { rig, connection } = rigWithPeer(peer);
  const second = bundleOf(other, { sequence: 1, records: [credentialRecord(other), descriptorRecord('another name')] });
  rig.push(connection, [firstBundleOf(other)]);
  rig.push(connection, [second]);
  expect(rig.all('equivocation-proven')).toMatchObject([{ origin: other.id, second }]);
  rig.push(connection, [sampleOf(other, 2)]);
  expect(rig.rejectionReasons()).toEqual(['equivocation', 'equivocation']);
  expect(rig.closed).toEqual([]);
  rig.push(connection, [firstBundleOf(other, 2)]);
  expect(rig.all('bundle-merged')).toHaveLength(2);
});

it('rejects the incarnation of an equivocation even after the origin was forgotten', () => {
  const { rig, connection } = rigWithPeer(peer);
  rig.push(connection, [
    firstBundleOf(other),
    bundleOf(other, { sequence: 1, records: [credentialRecord(other), sampleRecord(7)] }),
  ]);
  rig.forget(other);
  expect(rig.all('member-forgotten').map(({ origin }) => origin)).toContain(other.id);
  rig.clear();
  rig.push(connection, [firstBundleOf(other, 1, rig.nowMs), sampleOf(other, 2, rig.nowMs)]);
  expect(rig.rejectionReasons()).toEqual(['departed', 'departed']);
  rig.push(connection, [firstBundleOf(other, 2, rig.nowMs)]);
  expect(rig.all('bundle-merged')).toHaveLength(1);
});

it('rejects bundles after the farewell of an incarnation', () => {
  const { rig, connection } = rigWithPeer(peer);
  rig.push(connection, [firstBundleOf(other)]);
  rig.push(connection, [bundleOf(other, { sequence: 2, records: [farewellRecord] })]);
  rig.push(connection, [sampleOf(other, 3)]);
  expect(rig.rejectionReasons()).toEqual(['departed']);
  expect(rig.all('member-changed').map(({ state }) => state)).toEqual(['alive', 'left']);
});

describe('the timestamp of a bundle', () => {
  const dayMs = 86_400_000;
  const clocks = [-365 * dayMs, -dayMs, -90_000, 90_000, dayMs, 365 * dayMs];

  it.each(clocks)('%i ms off does not keep out a new origin, nor its later bundles', (offsetMs) => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [firstBundleOf(other, 1, offsetMs)]);
    rig.push(connection, [sampleOf(other, 2, 0), sampleOf(other, 3, -offsetMs)]);
    expect(rig.all('bundle-merged').map(({ bundle }) => bundle.sequence)).toEqual([1, 2, 3]);
  });
});

it('ignores a pushed sample of an unknown origin that is too old by its measured age, but not one of a known origin', () => {
  const { rig, connection } = rigWithPeer(peer);
  const old = { ageMs: limits.maxSampleAgeMs + 1 };
  rig.push(connection, [firstBundleOf(other)], 'eager', old);
  expect(rig.rejectionReasons()).toEqual(['too-old']);
  rig.push(connection, [firstBundleOf(other)], 'anti-entropy', { ageMs: limits.maxSampleAgeMs });
  rig.push(connection, [sampleOf(other, 2)], 'anti-entropy', old);
  expect(rig.all('bundle-merged')).toHaveLength(2);
});

it('rejects an expired credential even if the origin publishes it again', () => {
  const { rig, connection } = rigWithPeer(peer);
  const { credentialFacts } = rig;
  const endMs = epochMs + 10_000;
  rig.credentialFacts = (bytes) => {
    const facts = credentialFacts(bytes);
    return facts === null ? null : { ...facts, notAfterMs: endMs };
  };
  rig.push(connection, [firstBundleOf(other)]);
  rig.nowMs = 10_000 + limits.expiredCredentialGraceMs;
  rig.push(connection, [sampleOf(other, 2, rig.nowMs)]);
  expect(rig.all('bundle-merged')).toHaveLength(2);
  rig.nowMs += 1;
  rig.push(connection, [sampleOf(other, 3, rig.nowMs)]);
  rig.push(connection, [
    bundleOf(other, { sequence: 4, atMs: rig.nowMs, records: [credentialRecord(other), sampleRecord(1)] }),
  ]);
  expect(rig.rejectionReasons()).toEqual(['credential-expired', 'credential-expired']);
});

describe('a forgotten origin', () => {
  function forgottenOrigin() {
    const { rig } = rigWithPeer(peer);
    const connection = rig.connect(toyKey(1, 3));
    rig.push(connection, [firstBundleOf(other)]);
    rig.push(connection, [sampleOf(other, 9, rig.nowMs)]);
    rig.forget(other);
    expect(rig.all('member-forgotten').map(({ origin }) => origin)).toEqual([other.id]);
    rig.clear();
    return { rig, connection };
  }

  it('needs a new credential once the one of its tombstone has ended', () => {
    const { rig, connection } = forgottenOrigin();
    rig.wallOffsetMs = 4_000_000_001_000 - epochMs;
    rig.push(connection, [sampleOf(other, 10)]);
    expect(rig.rejectionReasons()).toEqual(['credential-missing']);
  });

  it('does not return by a bundle that is not beyond its tombstone, even weeks later', () => {
    const { rig, connection } = forgottenOrigin();
    rig.nowMs += 30 * 86_400_000;
    rig.push(connection, [bundleOf(other, { sequence: 9, records: [credentialRecord(other)] })]);
    expect(rig.rejectionReasons()).toEqual(['departed']);
  });

  it('returns by a newer bundle without a credential', () => {
    const { rig, connection } = forgottenOrigin();
    rig.push(connection, [sampleOf(other, 10, rig.nowMs), firstBundleOf(other)]);
    expect(rig.all('member-changed')).toMatchObject([{ origin: other.id, state: 'alive', previous: null }]);
    rig.push(
      connection,
      [bundleOf(other, { sequence: 1, records: [credentialRecord(other), descriptorRecord()] })],
      'graft',
    );
    expect(rig.rejectionReasons()).toEqual(['departed']);
  });

  it('does not return if its credential is no longer trusted', () => {
    const { rig, connection } = forgottenOrigin();
    rig.credentialFacts = () => null;
    rig.push(connection, [sampleOf(other, 10, rig.nowMs)]);
    expect(rig.rejectionReasons()).toEqual(['credential-untrusted-chain']);
  });
});

it('keeps origins whose credential is no longer trusted, as failed members', () => {
  const { rig, connection } = rigWithPeer(peer);
  for (let i = 0; i < 40; i++) rig.push(connection, [firstBundleOf(toyKey(7, i))]);
  const before = rig.engine.statistics();
  expect(before.targetDegree).toBeGreaterThan(4);
  rig.credentialFacts = () => null;
  rig.feed({ type: 'trust-changed' });
  rig.advance(15_000);
  expect(rig.all('member-changed').filter(({ state }) => state === 'failed')).toHaveLength(40);
  expect(rig.engine.statistics()).toMatchObject({ origins: before.origins, targetDegree: 1 });
});

describe('repeats the checks of the origin at the merge (PROTOCOL 5.2):', () => {
  it('after a farewell that arrived in the meantime', () => {
    const { rig, connection } = rigWithPeer(peer);
    rig.push(connection, [firstBundleOf(other)]);
    rig.defersAnswers = true;
    rig.push(connection, [bundleOf(other, { sequence: 2, records: [farewellRecord] }), sampleOf(other, 3)]);
    rig.release();
    rig.push(connection, [sampleOf(other, 4)]);
    expect(rig.all('bundle-merged').map(({ bundle }) => bundle.sequence)).toEqual([1, 2]);
    expect(rig.rejectionReasons()).toEqual(['departed', 'departed']);
  });

  it('after the last free place was taken in the meantime', () => {
    const { rig, connection } = rigWithPeer(peer);
    const room = limits.maxOrigins - 1;
    for (let i = 0; i < room; i += 50)
      rig.push(
        connection,
        Array.from({ length: Math.min(50, room - i) }, (_, j) => firstBundleOf(toyKey(2, i + j))),
      );
    expect(rig.engine.statistics().origins).toBe(room);
    rig.defersAnswers = true;
    rig.push(
      connection,
      [1, 2].map((i) => firstBundleOf(toyKey(3, i))),
    );
    rig.release();
    expect(rig.engine.statistics().origins).toBe(limits.maxOrigins);
    expect(rig.rejectionReasons()).toEqual(['too-many-origins']);
  });
});

it('does not verify an equivocating bundle twice while the first check is pending', () => {
  const { rig, connection } = rigWithPeer(peer);
  for (const bytes of [firstBundleOf(other), sampleOf(other, 2)]) rig.push(connection, [bytes]);
  const rival = bundleOf(other, { sequence: 2, records: [sampleRecord(7)] });
  rig.defersAnswers = true;
  expect(
    [1, 2, 3].flatMap(() => rig.push(connection, [rival])).filter(({ type }) => type === 'verify-signature'),
  ).toHaveLength(1);
  rig.release();
  expect(rig.all('equivocation-proven')).toHaveLength(1);
});

it('does not keep the messages in memory from which it retains bytes', () => {
  const { rig, connection } = rigWithPeer(peer);
  const descriptor = descriptorRecord('x'.repeat(200));
  const drafts = [
    { sequence: 1, records: [credentialRecord(other), descriptor, sampleRecord()] },
    { sequence: 2, records: [sampleRecord(2)] },
    { sequence: 2, records: [sampleRecord(7)] },
  ];
  for (const draft of drafts) rig.push(connection, [bundleOf(other, draft)]);
  const kept = [
    ...rig.all('credential-admitted').map(({ credential }) => credential),
    ...rig.all('equivocation-proven').flatMap(({ first, second }) => [first, second]),
  ];
  expect(kept).toHaveLength(3);
  for (const bytes of kept) expect(bytes.buffer.byteLength).toBe(bytes.length);
});
