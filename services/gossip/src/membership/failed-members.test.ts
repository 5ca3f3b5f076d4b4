/** What is kept of a member that failed, and how nodes that did not know it learn of it (PROTOCOL 5.13, 8.9). */
import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  epochMs,
  farewellRecord,
  firstBundleOf,
  lossReportOf,
  retirementRecord,
  sampleOf,
  type ToyKey,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toyCredentialFacts } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { kinds } from '../format/bundle.ts';
import type { CredentialFacts } from '../format/credential.ts';
import { type BundleReference, encodeBundleReferences } from '../format/node-lists.ts';
import { limits } from '../limits.ts';

const failed = toyKey(13, 2);
const peer = toyKey(13, 1);
const hourMs = 3_600_000;

const changes = (rig: CoreRig, key: ToyKey = failed) =>
  rig.all('member-changed').flatMap(({ origin, previous, state }) => (origin === key.id ? [[previous, state]] : []));

/** A core whose peer delivers the records of a member that failed an hour ago. `certificateEndMs`: virtual time. */
function newcomer({ certificateEndMs = Number.MAX_SAFE_INTEGER / 2 } = {}) {
  const rig = new CoreRig();
  rig.nowMs += 2 * hourMs;
  rig.checksValidity = true;
  const connection = rig.connect(peer);
  rig.credentialFacts = (bytes) => ({
    ...(toyCredentialFacts(bytes) as CredentialFacts),
    notAfterMs: epochMs + certificateEndMs,
  });
  rig.clear();
  rig.push(connection, [firstBundleOf(failed)], 'anti-entropy', { ageMs: hourMs });
  rig.push(connection, [sampleOf(failed, 2)], 'anti-entropy', { ageMs: hourMs - 1_000 });
  return { rig, connection };
}

it('admits an unknown origin with an old sample directly as failed, and keeps its records', () => {
  const { rig } = newcomer();
  rig.advance(5_000);
  expect(changes(rig)).toEqual([[null, 'failed']]);
  expect(rig.engine.bundlesOf(failed.id)).toHaveLength(2);
  rig.advance(2 * limits.retentionMs);
  expect(changes(rig)).toHaveLength(1);
  expect(rig.all('member-forgotten')).toEqual([]);
});

it('keeps an old record without a sample, which does not make the origin alive', () => {
  for (const certificateEndMs of [undefined, 1.5 * hourMs]) {
    const { rig, connection } = newcomer(certificateEndMs === undefined ? {} : { certificateEndMs });
    rig.advance(5_000);
    rig.push(connection, [lossReportOf(failed, [], 3)], 'anti-entropy', { ageMs: hourMs - 2_000 });
    expect(rig.rejectionReasons()).toEqual([]);
    expect(rig.engine.bundlesOf(failed.id)).toHaveLength(3);
    expect(changes(rig)).toEqual([[null, 'failed']]);
  }
});

it('does not relay old records of a failed origin', () => {
  const { rig } = newcomer();
  const other = rig.connect(toyKey(13, 3));
  rig.push(1, [sampleOf(failed, 3)], 'anti-entropy', { ageMs: hourMs - 2_000 });
  rig.advance(2_000);
  expect(rig.all('bundle-merged')).toHaveLength(3);
  expect(rig.pushedTo(other)).toEqual([]);
});

it('reports only the farewell of an unknown origin that left', () => {
  const { rig, connection } = newcomer();
  rig.push(connection, [bundleOf(failed, { sequence: 3, records: [farewellRecord] })], 'graft', { ageMs: 30_000 });
  rig.advance(5_000);
  expect(changes(rig)).toEqual([[null, 'left']]);
});

it('verifies the credential of a failed origin for the time of the bundle, and never makes it alive by an expired one', () => {
  const { rig, connection } = newcomer({ certificateEndMs: 1.5 * hourMs });
  rig.advance(5_000);
  expect(changes(rig)).toEqual([[null, 'failed']]);
  rig.push(connection, [sampleOf(failed, 5)]);
  rig.push(connection, [bundleOf(failed, { sequence: 6, records: [credentialRecord(failed)] })]);
  rig.push(connection, [firstBundleOf(toyKey(13, 4))]);
  rig.push(connection, [firstBundleOf(toyKey(13, 4))], 'anti-entropy', { ageMs: 0.4 * hourMs });
  expect(rig.rejectionReasons()).toEqual([
    'credential-missing',
    'credential-expired',
    'credential-expired',
    'credential-expired',
  ]);
  expect(changes(rig)).toHaveLength(1);
});

it('makes a failed origin alive again by a new bundle, not by an old one', () => {
  const { rig, connection } = newcomer();
  rig.advance(5_000);
  rig.push(connection, [sampleOf(failed, 5)], 'anti-entropy', { ageMs: 60_000 });
  expect(changes(rig)).toEqual([[null, 'failed']]);
  rig.push(connection, [sampleOf(failed, 6)]);
  expect(changes(rig).slice(1)).toEqual([['failed', 'alive']]);
});

it('suspects an unknown origin with old records while this node has no peers', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'records-restored', bundles: [{ bytes: firstBundleOf(failed), ageMs: 20_000 }] });
  rig.advance((limits.restoreGracePeriods + 1) * 1_000);
  expect(changes(rig)).toEqual([[null, 'suspect']]);
  rig.connect(peer);
  rig.advance((limits.minSuspectPeriods + 1) * 1_000);
  expect(changes(rig).slice(1)).toEqual([['suspect', 'failed']]);
});

it('releases the leaf of a failed origin after retentionMs, until the origin returns', () => {
  const rig = new CoreRig();
  const connection = rig.connect(peer);
  const rebuilt = toyKey(13, 5);
  // The rebuilt machine has a new key and the same certificate.
  rig.credentialFacts = (bytes) => ({
    ...(toyCredentialFacts(bytes) as CredentialFacts),
    ...(toyCredentialFacts(bytes)?.nodeId === rebuilt.id && { leafTbsFingerprint: failed.leaf }),
  });
  rig.push(connection, [firstBundleOf(failed)]);
  rig.advance(limits.retentionMs - 1_000);
  rig.push(connection, [firstBundleOf(rebuilt)]);
  expect(rig.rejectionReasons()).toEqual(['leaf-reused']);
  rig.advance(limits.rejectedCredentialMs);
  rig.push(connection, [firstBundleOf(rebuilt)]);
  expect(changes(rig, rebuilt)).toEqual([[null, 'alive']]);
  expect(changes(rig).at(-1)).toEqual(['suspect', 'failed']);
  rig.push(connection, [sampleOf(failed, 2)]);
  expect(rig.rejectionReasons().slice(1)).toEqual(['leaf-reused']);
});

it('keeps the credentials of failed origins that were valid at their last heartbeat when the roots change', () => {
  const { rig } = newcomer({ certificateEndMs: 1.5 * hourMs });
  rig.feed({ type: 'trust-changed' });
  expect(rig.all('member-forgotten')).toEqual([]);
  rig.credentialFacts = () => null;
  rig.feed({ type: 'trust-changed' });
  expect(rig.all('member-untrusted').map(({ origin }) => origin)).toContain(failed.id);
});

it('forgets the origins that failed longest ago beyond maxFailedOrigins', () => {
  const rig = new CoreRig();
  const connection = rig.connect(peer);
  const oldest = [3, 500];
  for (let i = 0; i < limits.maxFailedOrigins + oldest.length; i++)
    rig.push(connection, [firstBundleOf(toyKey(14, i))], 'anti-entropy', { ageMs: hourMs + oldest.indexOf(i) });
  rig.advance(5_000);
  expect(rig.all('member-forgotten').map(({ origin }) => origin)).toEqual(oldest.map((i) => toyKey(14, i).id));
  expect(rig.all('limit-reached').map(({ limit }) => limit)).toEqual(['maxFailedOrigins']);
});

const dismissalOf = (key: ToyKey, sequence: number, incarnation = 1): BundleReference => ({
  nodeId: key.id,
  incarnation,
  sequence,
});
const dismissals = (...all: BundleReference[]) => ({ kind: kinds.dismissals, payload: encodeBundleReferences(all) });
const forgotten = (rig: CoreRig) => rig.all('member-forgotten').map(({ origin }) => origin);

it('forgets a failed origin that this node dismisses, and publishes the dismissal', () => {
  const { rig, connection } = newcomer();
  rig.advance(5_000);
  rig.feed({ type: 'records-submitted', records: [dismissals(dismissalOf(failed, 2))] });
  rig.feed({ type: 'sampled', values: [1] });
  expect(forgotten(rig)).toEqual([failed.id]);
  rig.advance(100);
  const other = new CoreRig({ seed: 2 });
  const link = other.connect(peer);
  other.push(link, [firstBundleOf(failed)]);
  other.advance(30_000);
  other.push(link, rig.pushedTo(connection));
  expect(forgotten(other)).toEqual([failed.id]);
});

it('does not report a failed origin that was dismissed before this node learned of it', () => {
  const rig = new CoreRig();
  const connection = rig.connect(peer);
  const records = [credentialRecord(peer), dismissals(dismissalOf(failed, 2))];
  rig.push(connection, [bundleOf(peer, { sequence: 1, records })]);
  rig.push(connection, [firstBundleOf(failed)], 'anti-entropy', { ageMs: hourMs });
  rig.advance(5_000);
  expect(forgotten(rig)).toEqual([failed.id]);
  expect(changes(rig)).toEqual([]);
});

it('misses a dismissed origin again if it returned before it failed', () => {
  const rig = new CoreRig();
  const connection = rig.connect(peer);
  for (const bytes of [firstBundleOf(failed), sampleOf(failed, 3)]) rig.push(connection, [bytes]);
  const publish = (sequence: number, ...all: BundleReference[]) =>
    rig.push(connection, [bundleOf(peer, { sequence, records: [credentialRecord(peer), dismissals(...all)] })]);
  publish(1, dismissalOf(failed, 2));
  rig.advance(30_000);
  publish(2, dismissalOf(failed, 1));
  expect(changes(rig).at(-1)).toEqual(['suspect', 'failed']);
  expect(forgotten(rig)).toEqual([]);
  publish(3, dismissalOf(failed, 3));
  publish(4, dismissalOf(failed, 1));
  expect(forgotten(rig)).toEqual([failed.id]);
});

it('learns of a farewell that it missed, even if the others have forgotten the origin', () => {
  const { rig, connection } = newcomer();
  rig.advance(5_000);
  const farewell = bundleOf(failed, { sequence: 3, records: [retirementRecord] });
  const informed = new CoreRig({ seed: 2 });
  const link = informed.connect(peer);
  for (const bytes of [firstBundleOf(failed), farewell]) informed.push(link, [bytes]);
  informed.advance(limits.retentionMs + 2_000);
  expect(forgotten(informed)).toEqual([failed.id]);
  informed.clear();
  const entry = { prefix: failed.publicKey.slice(0, 8), incarnation: 1, sequence: 2, fingerprint: 0 };
  const digest = { type: 'digest', from: new Uint8Array(8), to: new Uint8Array(8).fill(0xff) } as const;
  informed.receive(link, { ...digest, entries: [entry] });
  expect(informed.pushedTo(link, 'anti-entropy')).toEqual([farewell]);
  rig.push(connection, [farewell], 'anti-entropy', { ageMs: limits.retentionMs });
  rig.advance(1_000);
  expect(changes(rig).slice(1)).toEqual([['failed', 'left']]);
  expect(forgotten(rig)).toEqual([failed.id]);
});

it('does not report a node that failed minutes ago as alive, nor one that is alive as failed', () => {
  const rig = new CoreRig();
  rig.advance(60_000);
  const connection = rig.connect(peer);
  const alive = toyKey(13, 6);
  for (const key of [failed, alive]) rig.push(connection, [firstBundleOf(key)], 'anti-entropy', { ageMs: 300_000 });
  rig.push(connection, [sampleOf(alive, 2)], 'graft');
  rig.advance(5_000);
  expect([changes(rig), changes(rig, alive)]).toEqual([
    [[null, 'failed']],
    [
      [null, 'alive'],
      ['alive', 'suspect'],
    ],
  ]);
});

it('keeps an origin that shut down, with records that arrive after its farewell', () => {
  const { rig, connection } = newcomer({ certificateEndMs: 1.5 * hourMs });
  const push = (bytes: Uint8Array) => rig.push(connection, [bytes], 'anti-entropy', { ageMs: hourMs - 2_000 });
  push(bundleOf(failed, { sequence: 4, records: [farewellRecord] }));
  push(sampleOf(failed, 3));
  expect(rig.engine.bundlesOf(failed.id).map(({ bundle }) => bundle.sequence)).toEqual([4, 3, 1]);
  rig.advance(2 * limits.retentionMs);
  expect([changes(rig), forgotten(rig)]).toEqual([[[null, 'left']], []]);
});

it('forgets an origin that shut down when it is dismissed', () => {
  const rig = new CoreRig();
  const connection = rig.connect(peer);
  for (const bytes of [firstBundleOf(failed), bundleOf(failed, { sequence: 2, records: [farewellRecord] })])
    rig.push(connection, [bytes]);
  const records = [credentialRecord(peer), dismissals(dismissalOf(failed, 2))];
  rig.push(connection, [bundleOf(peer, { sequence: 1, records })]);
  rig.advance(1_000);
  expect(forgotten(rig)).toEqual([failed.id]);
});

it('restores an origin that had failed as failed at once, and gives another one time to start', () => {
  const rig = new CoreRig();
  const slow = toyKey(13, 6);
  const bundles = [failed, slow].map((key) => ({ bytes: firstBundleOf(key), ageMs: 20_000 }));
  rig.feed({ type: 'records-restored', bundles, failed: [failed.id] });
  expect(changes(rig)).toEqual([[null, 'failed']]);
  const connection = rig.connect(peer);
  for (const key of [failed, slow]) rig.push(connection, [sampleOf(key, 2)], 'anti-entropy', { ageMs: 19_000 });
  rig.advance((limits.restoreGracePeriods - 1) * 1_000);
  expect([changes(rig), changes(rig, slow)]).toEqual([[[null, 'failed']], []]);
  rig.advance(2_000);
  expect(changes(rig, slow)).toEqual([[null, 'failed']]);
});

it('does not revive a restored origin when the first peer has a later record that is old too', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'records-restored', bundles: [{ bytes: firstBundleOf(failed), ageMs: 20_000 }] });
  rig.advance((limits.restoreGracePeriods + 1) * 1_000);
  rig.push(rig.connect(peer), [sampleOf(failed, 2)], 'anti-entropy', { ageMs: 80_000 });
  rig.advance(10_000);
  expect(changes(rig).map(([, state]) => state)).toEqual(['suspect', 'failed']);
});

it('keeps a restored origin whose root is no longer trusted, and reports only a damaged bundle as rejected', () => {
  const rig = new CoreRig();
  rig.credentialFacts = () => null;
  const damaged = firstBundleOf(peer).subarray(0, 60);
  const bundles = [firstBundleOf(failed), damaged].map((bytes) => ({ bytes, ageMs: 20_000 }));
  rig.feed({ type: 'records-restored', bundles });
  expect(rig.all('member-untrusted')).toMatchObject([{ origin: failed.id }]);
  expect(rig.engine.bundlesOf(failed.id)).toHaveLength(1);
  expect(rig.rejectionReasons()).toEqual(['malformed']);
});
