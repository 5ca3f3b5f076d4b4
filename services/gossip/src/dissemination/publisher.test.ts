import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  firstBundleOf,
  metrics,
  roleKinds,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toyCredential } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { limits } from '../limits.ts';
import { decodeDescriptor } from '../format/descriptor.ts';
import { kinds } from '../format/bundle.ts';
import { decodeSample, decodeSlowSample } from '../format/sample.ts';

const others = metrics.map((metric) => ({ ...metric, name: 'other' }));
const sampled = { type: 'sampled', values: [5] } as const;
const published = (rig: CoreRig) =>
  rig
    .all('bundle-merged')
    .filter(({ origin }) => origin === rig.key.id)
    .map(({ bundle }) => bundle);
const kindsOf = (rig: CoreRig) => published(rig).map(({ records }) => records.map(({ kind }) => kind));
const sampleIn = (rig: CoreRig, at: number) =>
  decodeSample(published(rig)[at]?.records.find(({ kind }) => kind === kinds.sample)?.payload ?? new Uint8Array(0));

describe('a node publishes', () => {
  it('its credential and descriptor with the first sample only', () => {
    const rig = new CoreRig({ incarnation: 4 });
    rig.feed(sampled);
    rig.feed(sampled);
    expect(kindsOf(rig)).toEqual([
      [kinds.credential, kinds.descriptor, kinds.sample, kinds.capabilities],
      [kinds.sample],
    ]);
    expect(published(rig).map(({ incarnation, sequence }) => [incarnation, sequence])).toEqual([
      [4, 1],
      [4, 2],
    ]);
    expect([sampleIn(rig, 0), sampleIn(rig, 1)]).toMatchObject([
      { descriptorSequence: 1, multiples: [5] },
      { descriptorSequence: 1, multiples: [5] },
    ]);
  });

  it('a new descriptor with the first sample that refers to it', () => {
    const rig = new CoreRig();
    rig.feed(sampled);
    rig.feed({
      type: 'descriptor-changed',
      descriptor: { name: 'renamed', version: '1', labels: {}, metrics: [...metrics, ...others], slowMetrics: [] },
    });
    rig.feed({ type: 'sampled', values: [1, 2] });
    expect(kindsOf(rig)[1]).toEqual([kinds.descriptor, kinds.sample]);
    expect(decodeDescriptor(published(rig)[1]?.records[0]?.payload ?? new Uint8Array(0))?.name).toBe('renamed');
    expect(sampleIn(rig, 1)).toMatchObject({ descriptorSequence: 2, multiples: [1, 2] });
  });

  it('no new descriptor with a record that cannot wait, because the current samples refer to the old one', () => {
    const rig = new CoreRig();
    const [lost, other] = [toyKey(20, 1), toyKey(20, 2)];
    const connection = rig.connect(lost);
    rig.connect(other);
    rig.push(connection, [firstBundleOf(lost)]);
    rig.feed(sampled);
    rig.feed({
      type: 'descriptor-changed',
      descriptor: { name: 'renamed', version: '1', labels: {}, metrics, slowMetrics: [] },
    });
    rig.feed({ type: 'connection-closed', connection, reason: 'no answer', cause: 'lost' });
    rig.advance(1_000);
    rig.feed(sampled);
    expect(kindsOf(rig).slice(1)).toEqual([[kinds.lostPeers], [kinds.descriptor, kinds.sample]]);
  });

  it('slow values in a record of their own, and again with each descriptor', () => {
    const rig = new CoreRig();
    rig.feed({
      type: 'descriptor-changed',
      descriptor: { name: 'rig', version: '1', labels: {}, metrics, slowMetrics: others },
    });
    rig.feed({ ...sampled, slowValues: [7] });
    rig.feed(sampled);
    expect(kindsOf(rig)).toEqual([
      [kinds.credential, kinds.descriptor, kinds.sample, kinds.slowSample, kinds.capabilities],
      [kinds.sample],
    ]);
    const payload = published(rig)[0]?.records.at(-2)?.payload ?? new Uint8Array(0);
    expect(decodeSlowSample(payload)).toEqual({ descriptorSequence: 1, multiples: [7] });
    rig.nowMs += limits.republishIntervalMs;
    rig.feed(sampled);
    rig.feed({ ...sampled, slowValues: [8] });
    expect(kindsOf(rig).slice(2)).toEqual([
      [kinds.sample],
      [kinds.credential, kinds.descriptor, kinds.sample, kinds.slowSample, kinds.capabilities],
    ]);
  });

  it('a renewed credential with all records that shared its bundle, and application reports', () => {
    const rig = new CoreRig();
    rig.feed(sampled);
    rig.feed({ type: 'credential-renewed', credential: toyCredential(rig.key) });
    rig.feed({
      type: 'records-submitted',
      records: [
        { kind: 17, payload: new Uint8Array(3) },
        { kind: kinds.sample, payload: new Uint8Array(1) },
        { kind: kinds.end, payload: new Uint8Array(1) },
      ],
    });
    rig.feed(sampled);
    expect(kindsOf(rig)[1]).toEqual([kinds.credential, kinds.descriptor, kinds.sample, kinds.capabilities, 17]);
  });

  it('records that do not fit in one bundle in the next ones, and drops those that fit in none', () => {
    const rig = new CoreRig();
    rig.feed(sampled);
    rig.feed({
      type: 'records-submitted',
      records: [16, 17, 18].map((kind) => ({
        kind,
        payload: new Uint8Array(kind === 16 ? limits.maxBundleBytes : 9_000),
      })),
    });
    rig.feed(sampled);
    rig.feed(sampled);
    expect(kindsOf(rig).slice(1)).toEqual([
      [kinds.sample, 17],
      [kinds.sample, 18],
    ]);
    expect(rig.all('limit-reached')).toEqual([{ type: 'limit-reached', limit: 'maxBundleBytes' }]);
  });

  it('a pending record even if others are submitted again each time', () => {
    const rig = new CoreRig();
    rig.feed(sampled);
    rig.feed({ type: 'records-submitted', records: [{ kind: 20, payload: new Uint8Array(2_000) }] });
    for (let i = 0; i < 3; i++) {
      rig.feed({
        type: 'records-submitted',
        records: [16, 17].map((kind) => ({ kind, payload: new Uint8Array(7_500) })),
      });
      rig.feed(sampled);
    }
    expect(kindsOf(rig).flat()).toContain(20);
    expect(kindsOf(rig).flat()).toContain(17);
  });

  it('no more kinds of reports than are kept of one origin', () => {
    const rig = new CoreRig();
    rig.feed({
      type: 'records-submitted',
      records: Array.from({ length: 100 }, (_, i) => ({ kind: 16 + i, payload: new Uint8Array(4) })),
    });
    for (let i = 0; i < 5; i++) rig.feed(sampled);
    expect(rig.rejectionReasons()).toEqual([]);
    expect(new Set(kindsOf(rig).flat()).size).toBe(61 + 4);
    expect(rig.all('limit-reached')[0]).toEqual({ type: 'limit-reached', limit: 'maxKindsPerOrigin' });
  });

  it('nothing while maxUnsigned bundles await their signature', () => {
    const rig = new CoreRig();
    rig.defersAnswers = true;
    for (let i = 0; i < 40; i++) rig.feed(sampled);
    expect(rig.deferredAnswers.filter(({ type }) => type === 'signed')).toHaveLength(limits.maxUnsigned);
    expect(new Set(rig.all('limit-reached').map(({ limit }) => limit))).toEqual(new Set(['maxUnsigned']));
    rig.release();
    rig.feed(sampled);
    expect(published(rig).at(-1)?.sequence).toBe(limits.maxUnsigned + 1);
  });

  it('nothing after its farewell', () => {
    const rig = new CoreRig();
    const connection = rig.connect(toyKey(13, 1));
    rig.feed(sampled);
    rig.feed({ type: 'leaving' });
    rig.feed(sampled);
    rig.advance(limits.batchMs);
    expect(kindsOf(rig).at(-1)).toEqual([kinds.farewell]);
    expect(published(rig)).toHaveLength(2);
    expect(rig.pushedTo(connection).at(-1)).toEqual(published(rig).at(-1)?.bytes);
    expect(rig.departures).toBe(1);
  });
});

it('republishes all records before the earlier ones are too old for new nodes (PROTOCOL 8.8)', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'records-submitted', records: [{ kind: kinds.firstReport, payload: Uint8Array.of(1) }] });
  const allKinds = [kinds.credential, kinds.descriptor, kinds.sample, kinds.capabilities, kinds.firstReport];
  for (let passedMs = 0; passedMs <= limits.maxSampleAgeMs; passedMs += 10_000) {
    rig.feed(sampled);
    rig.advance(10_000);
  }
  const bundles = rig.all('bundle-merged').map(({ bundle }) => bundle);
  const whole = bundles.filter(({ records }) => records.length === allKinds.length);
  expect(whole.map(({ records }) => records.map(({ kind }) => kind))).toEqual(whole.map(() => allKinds));
  expect(whole[0]).toBe(bundles[0]);
  const gapsMs = whole.slice(1).map(({ timeMs }, i) => timeMs - (whole[i]?.timeMs ?? 0));
  expect(gapsMs.length).toBeGreaterThan(0);
  expect(Math.max(...gapsMs)).toBeLessThanOrEqual(limits.republishIntervalMs + 10_000);
  expect(Math.min(...gapsMs)).toBeGreaterThanOrEqual(limits.republishIntervalMs / 2);
});

it('publishes an archive once, and never beside its credential (PROTOCOL 8.8)', () => {
  const rig = new CoreRig();
  const archive = [roleKinds.archive];
  rig.feed({ type: 'records-submitted', records: archive.map((kind) => ({ kind, payload: Uint8Array.of(1) })) });
  rig.feed(sampled);
  rig.feed(sampled);
  rig.nowMs += limits.republishIntervalMs;
  rig.feed(sampled);
  rig.feed(sampled);
  const whole = [kinds.credential, kinds.descriptor, kinds.sample, kinds.capabilities];
  expect(kindsOf(rig)).toEqual([whole, [kinds.sample, ...archive], whole, [kinds.sample]]);
});

it('repeats a steady report only with a renewed credential (PROTOCOL 8.8)', () => {
  const rig = new CoreRig();
  const steady = [roleKinds.steady];
  rig.feed({ type: 'records-submitted', records: steady.map((kind) => ({ kind, payload: Uint8Array.of(1) })) });
  rig.feed(sampled);
  rig.nowMs += limits.republishIntervalMs;
  rig.feed(sampled);
  rig.feed({ type: 'credential-renewed', credential: toyCredential(rig.key) });
  rig.feed(sampled);
  const whole = [kinds.credential, kinds.descriptor, kinds.sample, kinds.capabilities];
  const withSteady = [...whole, ...steady].sort((a, b) => a - b);
  expect(kindsOf(rig)).toEqual([withSteady, whole, withSteady]);
});

describe('a received bundle of the own key (PROTOCOL 8.5)', () => {
  function receiveOwnBundle(incarnation: number, sequence: number) {
    const rig = new CoreRig({ incarnation: 3 });
    rig.feed(sampled);
    const connection = rig.connect(toyKey(13, 1));
    rig.push(connection, [
      bundleOf(rig.key, { incarnation, sequence, records: [credentialRecord(rig.key), sampleRecord(9)] }),
    ]);
    return { rig, connection };
  }

  it('of a later incarnation makes the node persist a higher one and republish everything', () => {
    const { rig } = receiveOwnBundle(9, 1);
    expect(rig.all('own-identity-conflict')).toMatchObject([{ incarnation: 9, sequence: 1, repeated: false }]);
    expect(rig.persisted).toEqual([10]);
    rig.feed(sampled);
    expect(published(rig).at(-1)).toMatchObject({ incarnation: 10, sequence: 1 });
    expect(kindsOf(rig).at(-1)).toEqual([kinds.credential, kinds.descriptor, kinds.sample, kinds.capabilities]);
    expect(rig.rejectionReasons()).toEqual(['own-identity']);
  });

  it('makes it repeat its history too, which it otherwise never repeats', () => {
    const rig = new CoreRig({ incarnation: 3 });
    rig.feed({ type: 'records-submitted', records: [{ kind: roleKinds.steady, payload: Uint8Array.of(1) }] });
    rig.feed(sampled);
    rig.push(rig.connect(toyKey(13, 1)), [firstBundleOf(rig.key, 9)], 'anti-entropy');
    rig.feed(sampled);
    expect(published(rig).at(-1)?.incarnation).toBe(10);
    expect(kindsOf(rig).at(-1)).toContain(roleKinds.steady);
  });

  it('of this incarnation that the node did not issue does so too', () => {
    for (const sequence of [1, 2]) expect(receiveOwnBundle(3, sequence).rig.persisted).toEqual([4]);
  });

  it('is one conflict, even if several bundles arrive at once', () => {
    const rig = new CoreRig({ incarnation: 3 });
    rig.feed(sampled);
    const connection = rig.connect(toyKey(13, 1));
    const bundles = [9, 1].map((sequence) =>
      bundleOf(rig.key, { incarnation: 3, sequence, records: [credentialRecord(rig.key), sampleRecord(9)] }),
    );
    rig.push(connection, bundles, 'anti-entropy');
    expect(rig.all('own-identity-conflict')).toMatchObject([{ incarnation: 3, sequence: 9, repeated: false }]);
    expect(rig.persisted).toEqual([4]);
  });

  it('that arrives before the farewell is signed does not suppress the farewell', () => {
    const rig = new CoreRig({ incarnation: 3 });
    rig.feed(sampled);
    const connection = rig.connect(toyKey(13, 1));
    rig.defersAnswers = true;
    rig.feed({ type: 'leaving' });
    const signed = rig.deferredAnswers.splice(0);
    rig.defersAnswers = false;
    rig.push(connection, [
      bundleOf(rig.key, { incarnation: 5, sequence: 9, records: [credentialRecord(rig.key), sampleRecord(9)] }),
    ]);
    for (const answer of signed) rig.feed(answer);
    expect(kindsOf(rig).at(-1)).toEqual([kinds.farewell]);
    expect(published(rig).at(-1)?.incarnation).toBe(6);
  });

  it('of an earlier incarnation is no conflict', () => {
    const { rig } = receiveOwnBundle(2, 50);
    expect(rig.persisted).toEqual([]);
    expect(rig.all('own-identity-conflict')).toEqual([]);
  });

  it('has no effect within conflictIntervalMs of the last conflict', () => {
    const { rig, connection } = receiveOwnBundle(9, 1);
    rig.push(connection, [bundleOf(rig.key, { incarnation: 20, sequence: 1, records: [sampleRecord(9)] })]);
    expect(rig.all('own-identity-conflict').map(({ repeated }) => repeated)).toEqual([false, true]);
    expect(rig.persisted).toEqual([10]);
    rig.nowMs += limits.conflictIntervalMs;
    rig.push(connection, [bundleOf(rig.key, { incarnation: 20, sequence: 2, records: [sampleRecord(9)] })]);
    expect(rig.persisted).toEqual([10, 21]);
  });

  it('with an invalid signature only closes the connection', () => {
    const rig = new CoreRig({ incarnation: 3 });
    const connection = rig.connect(toyKey(13, 1));
    const bytes = bundleOf(rig.key, { incarnation: 9, sequence: 1, records: [sampleRecord(9)] });
    rig.push(connection, [bytes.map((byte, i) => (i === bytes.length - 64 ? byte ^ 1 : byte))]);
    expect(rig.persisted).toEqual([]);
    expect(rig.closed).toHaveLength(1);
  });
});
