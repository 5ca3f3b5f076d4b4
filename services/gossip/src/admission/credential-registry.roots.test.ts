/** What becomes of credentials when the trusted roots change (PROTOCOL 5.9). */
import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  firstBundleOf,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toyCredentialFacts } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import type { BundleRecord } from '../format/bundle.ts';
import type { CredentialFacts } from '../format/credential.ts';

const [first, second] = [toyKey(15, 1), toyKey(15, 2)];

it('verifies all credentials but its own again when the trusted roots change', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(15, 3));
  rig.feed({ type: 'sampled', values: [1] });
  for (const key of [first, second]) rig.push(connection, [firstBundleOf(key)]);
  expect(rig.feed({ type: 'trust-changed' }).filter(({ type }) => type === 'verify-credential')).toHaveLength(2);
  expect(rig.all('member-untrusted')).toEqual([]);
});

describe('when the trusted roots change (PROTOCOL 5.9)', () => {
  const old = credentialRecord(first);
  const renewed = { ...old, payload: old.payload.map((byte, i, all) => (i === all.length - 1 ? 1 : byte)) };
  const isRenewed = (bytes: Uint8Array) => bytes[bytes.length - 1] === 1;

  /** Returns a rig whose origin has published two credentials. The second credential ends `endsMs` later. */
  function rigWithTwoCredentials(endsMs: number) {
    const rig = new CoreRig();
    const connection = rig.connect(toyKey(15, 3));
    const trusted = new Set([true, false]);
    rig.credentialFacts = (bytes) => {
      const facts = toyCredentialFacts(bytes);
      return facts === null || !trusted.has(isRenewed(bytes))
        ? null
        : {
            ...facts,
            notAfterMs: 2e12 + (isRenewed(bytes) ? endsMs : 0),
            leafTbsFingerprint: new Uint8Array(32).fill(isRenewed(bytes) ? 1 : 2),
          };
    };
    const publish = (sequence: number, ...records: BundleRecord[]) =>
      rig.push(connection, [bundleOf(first, { sequence, records: [...records, sampleRecord(sequence)] })]);
    publish(1, old);
    return { rig, connection, publish, distrust: (isOfRenewed: boolean) => trusted.delete(isOfRenewed) };
  }

  it('an origin stays known if its published credential is valid under the new roots', () => {
    const { rig, publish, distrust } = rigWithTwoCredentials(-1_000);
    publish(2, renewed);
    distrust(false);
    rig.feed({ type: 'trust-changed' });
    publish(3);
    expect(rig.rejectionReasons()).toEqual([]);
    expect(rig.all('member-untrusted')).toEqual([]);
    expect(rig.all('credential-admitted').map(({ facts }) => facts.notAfterMs)).toEqual([2e12, 2e12 - 1_000]);
    // The leaf of the other one is free.
    rig.credentialFacts = (bytes) => ({
      ...(toyCredentialFacts(bytes) as CredentialFacts),
      leafTbsFingerprint: new Uint8Array(32).fill(2),
    });
    rig.connect(second);
    expect(rig.all('leaf-reused')).toEqual([]);
  });

  it('an origin is untrusted if its published credential is rejected too, or its leaf belongs to another node', () => {
    const refused = rigWithTwoCredentials(-1_000);
    refused.publish(2, renewed);
    for (const one of [true, false]) refused.distrust(one);
    refused.rig.feed({ type: 'trust-changed' });
    expect(refused.rig.all('member-untrusted')).toHaveLength(1);

    const taken = rigWithTwoCredentials(-1_000);
    taken.publish(2, renewed);
    const { credentialFacts } = taken.rig;
    taken.rig.credentialFacts = (bytes) => ({
      ...(toyCredentialFacts(bytes) as CredentialFacts),
      leafTbsFingerprint: new Uint8Array(32).fill(1),
    });
    taken.rig.connect(second);
    taken.rig.credentialFacts = credentialFacts;
    taken.distrust(false);
    taken.rig.feed({ type: 'trust-changed' });
    expect(taken.rig.all('leaf-reused')).toMatchObject([{ first: second.id, second: first.id }]);
    expect(taken.rig.all('member-untrusted')).toHaveLength(1);
  });

  it('an untrusted origin stays known, and is heard again only with a trusted credential', () => {
    const { rig, publish, distrust } = rigWithTwoCredentials(-1_000);
    distrust(false);
    rig.feed({ type: 'trust-changed' });
    publish(2);
    publish(3, old);
    publish(4, renewed);
    publish(5);
    expect(rig.rejectionReasons()).toEqual(['credential-missing', expect.stringMatching(/^credential-/)]);
    expect(rig.all('bundle-merged').map(({ bundle }) => bundle.sequence)).toEqual([1, 4, 5]);
    expect(rig.all('member-forgotten')).toEqual([]);
  });

  it('a node asks for the bundles of an untrusted origin only if a peer has newer bundles', () => {
    const { rig, connection, distrust } = rigWithTwoCredentials(0);
    distrust(false);
    rig.feed({ type: 'trust-changed' });
    const prefix = first.publicKey.slice(0, 8);
    const { incarnation } = rig.all('bundle-merged').find(({ origin }) => origin === first.id)!.bundle;
    for (const sequence of [1, 2]) {
      const entries = [{ prefix, incarnation, sequence, fingerprint: 0 }];
      rig.receive(connection, { type: 'digest', from: prefix, to: prefix, entries });
    }
    const replies = rig.messagesTo(connection).filter((message) => message.type === 'digest-reply');
    expect(replies.map(({ prefixes }) => prefixes.length)).toEqual([0, 1]);
  });

  it('all stored bundles of an untrusted origin are restored, also if several have its credential', () => {
    const rig = new CoreRig();
    rig.credentialFacts = () => null;
    const bundles = [bundleOf(first, { sequence: 2, records: [old, sampleRecord(2)] }), firstBundleOf(first)].map(
      (bytes) => ({ bytes, ageMs: 0 }),
    );
    rig.feed({ type: 'records-restored', bundles, failed: [first.id] });
    expect(rig.engine.bundlesOf(first.id).map(({ bundle }) => bundle.sequence)).toEqual([2, 1]);
  });

  it('a verdict on a replaced credential is ignored', () => {
    const { rig, publish, distrust } = rigWithTwoCredentials(1_000);
    distrust(false);
    rig.defersAnswers = true;
    rig.feed({ type: 'trust-changed' });
    const verdicts = rig.deferredAnswers.splice(0);
    rig.defersAnswers = false;
    publish(2, renewed);
    for (const verdict of verdicts) rig.feed(verdict);
    expect(rig.all('member-untrusted')).toEqual([]);
    expect(verdicts).toHaveLength(1);
    expect(rig.all('credential-admitted')).toHaveLength(2);
  });
});
