/** Live samples at a reader and at a relay, and idle nodes (PROTOCOL 8.15, 8.16, 8.17). */
import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  firstBundleOf,
  lossReportOf,
  messagesOfType,
  roleKinds,
  sampleOf,
  sampleRecord,
  type ToyKey,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { kinds } from '../format/bundle.ts';
import { encodeCapabilities, protocolCapabilities } from '../format/capabilities.ts';
import { traceKindNumber } from '../format/trace.ts';
import { decodeWatched, encodeWatched } from '../format/watched.ts';
import { limits } from '../limits.ts';

const [left, right, far] = [1, 2, 3].map((i) => toyKey(21, i)) as [ToyKey, ToyKey, ToyKey];
const allCapabilities: string[] = Object.values(protocolCapabilities);
const idleSampleOf = (key: ToyKey, sequence: number) =>
  bundleOf(key, { sequence, lifetimeMs: 600_000, records: [sampleRecord()] });

/** An idle node with the peers `left` and `right`. The bundles of `far` arrive through `right`. */
function idleRig() {
  const rig = new CoreRig({ isIdleEnabled: true });
  const [toLeft, toRight] = [rig.connect(left), rig.connect(right)];
  for (const key of [left, right, far]) {
    const payload = encodeCapabilities({ kinds: [], names: allCapabilities });
    const announcement = bundleOf(key, { sequence: 2, records: [{ kind: kinds.capabilities, payload }] });
    for (const bundle of [firstBundleOf(key), announcement, idleSampleOf(key, 3)])
      rig.push(key === left ? toLeft : toRight, [bundle]);
  }
  rig.feed({ type: 'sampled', values: [1] });
  rig.advance(limits.awakeMs + 1);
  rig.feed({ type: 'sampled', values: [1] });
  expect(rig.engine.isIdle()).toBe(true);
  rig.clear();
  const sendLive = (reader: ToyKey, bytes: Uint8Array, hops = 1) =>
    rig.receive(toLeft, { type: 'live', reader: reader.publicKey.subarray(0, 8), bundle: { bytes, hops, ageMs: 0 } });
  return { rig, toLeft, toRight, sendLive };
}

const watchedBy = (key: ToyKey, sequence: number, leaseMs: number, asksForSamples = false) =>
  bundleOf(key, {
    sequence,
    records: [{ kind: kinds.watched, payload: encodeWatched({ ids: [], demand: { leaseMs, asksForSamples } }) }],
  });

describe('A reader', () => {
  function readerRig() {
    const parts = idleRig();
    parts.rig.feed({ type: 'network-watched' });
    parts.rig.advance(0);
    const newest = () => parts.rig.engine.shownBundlesOf(far.id)[0]?.bundle.sequence;
    return { ...parts, newest };
  }

  it('shows a live sample until a stored sample supersedes it, and neither stores nor relays it', () => {
    const { rig, toRight, sendLive, newest } = readerRig();
    rig.advance(1_000);
    rig.clear();
    sendLive(rig.key, sampleOf(far, 5));
    rig.advance(100);
    expect([newest(), rig.engine.bundlesOf(far.id)[0]?.bundle.sequence, rig.pushedTo(toRight)]).toEqual([5, 3, []]);
    rig.push(toRight, [idleSampleOf(far, 4)]);
    expect(newest()).toBe(5);
    rig.push(toRight, [idleSampleOf(far, 6)]);
    expect(rig.engine.shownBundlesOf(far.id)).toBe(rig.engine.bundlesOf(far.id));
  });

  it.each([
    ['with a false signature', sampleOf(far, 5).map((byte, i, { length }) => (i === length - 64 ? ~byte : byte))],
    ['that is older than a stored bundle', sampleOf(far, 2)],
    ['of another incarnation', sampleOf(far, 5, 0, 2)],
    ['with another record', watchedBy(far, 5, 0)],
    ['of an unknown node', sampleOf(toyKey(21, 4), 5)],
    ['that is no bundle', Uint8Array.of(1, 2, 3)],
  ])('drops a live sample %s, and keeps the peer that relayed it', (_, bytes) => {
    const { rig, sendLive, newest } = readerRig();
    rig.clear();
    sendLive(rig.key, bytes);
    expect([newest(), rig.all('bundle-merged'), rig.closed]).toEqual([3, [], []]);
  });
});

describe('A relay', () => {
  it('sends a live sample to the peer that delivers the bundles of the reader, until the lease ends', () => {
    const { rig, toRight, sendLive } = idleRig();
    const relayedCount = () => messagesOfType(rig, toRight, 'live').length;
    sendLive(far, sampleOf(left, 4));
    expect(relayedCount()).toBe(0);
    rig.push(toRight, [watchedBy(far, 4, 3_600_000)]);
    expect(sendLive(far, sampleOf(left, 5)).map(({ type }) => type)).not.toContain('verify-signature');
    sendLive(far, sampleOf(left, 6), limits.maxLiveHops);
    expect(relayedCount()).toBe(1);
    rig.advance(limits.maxLeaseMs);
    sendLive(far, sampleOf(left, 7));
    expect(relayedCount()).toBe(1);
  });

  it('takes a limited number of live samples from one peer', () => {
    const { rig, toRight, sendLive } = idleRig();
    rig.push(toRight, [watchedBy(far, 4, 10_000)]);
    for (let i = 0; i <= limits.maxLiveSamplesPerSecond; i++) sendLive(far, sampleOf(left, 4));
    expect(messagesOfType(rig, toRight, 'live')).toHaveLength(limits.maxLiveSamplesPerSecond);
    expect(rig.all('limit-reached').map(({ limit }) => limit)).toEqual(['maxLiveSamplesPerSecond']);
  });
});

describe('A live record', () => {
  const report = { kind: traceKindNumber, payload: Uint8Array.of(2) };

  it.each([
    ['goes only to a reader that accepts it', allCapabilities, 10_000, { live: 1, broadcast: 0 }],
    ['is broadcast for a reader of 0.10.0', ['skips-unknown'], 10_000, { live: 0, broadcast: 1 }],
    ['is broadcast while no reader is known', allCapabilities, 0, { live: 0, broadcast: 1 }],
  ])('%s', (_, names, leaseMs, expected) => {
    const { rig, toLeft, toRight } = idleRig();
    const records = [{ kind: kinds.capabilities, payload: encodeCapabilities({ kinds: [], names }) }];
    rig.push(toRight, [bundleOf(far, { sequence: 4, records }), watchedBy(far, 5, leaseMs)]);
    rig.advance(100);
    rig.clear();
    rig.feed({ type: 'records-submitted', records: [{ ...report, isUrgent: true, isLive: true }] });
    rig.advance(100);
    const live = messagesOfType(rig, toRight, 'live').length;
    expect({ live, broadcast: rig.pushedTo(toLeft).length }).toEqual(expected);
  });

  it('is relayed on a stream, unlike a live sample', () => {
    const { rig, toRight, sendLive } = idleRig();
    rig.push(toRight, [watchedBy(far, 4, 10_000)]);
    const bundles = [sampleOf(left, 4), bundleOf(left, { sequence: 5, records: [report] })];
    const sent = bundles.flatMap((bytes) => sendLive(far, bytes)).filter((output) => output.type === 'send');
    expect(sent.map(({ channel }) => channel)).toEqual(['datagram', 'stream']);
  });

  it('is passed on by the reader if its signature is valid, and is not stored', () => {
    const { rig, sendLive } = idleRig();
    rig.feed({ type: 'network-watched' });
    rig.advance(0);
    rig.clear();
    const bytes = bundleOf(far, { sequence: 4, records: [report] });
    sendLive(rig.key, bytes.with(-64, ~bytes.at(-64)!));
    sendLive(rig.key, bytes);
    expect(rig.all('live-record-received').map(({ origin }) => origin)).toEqual([far.id]);
    expect(rig.engine.shownBundlesOf(far.id)[0]?.bundle.sequence).toBe(3);
  });
});

describe('An idle node', () => {
  it('stays idle after an event', () => {
    const { rig, toRight } = idleRig();
    const faults = { kind: roleKinds.faults, payload: Uint8Array.of(0) };
    rig.push(toRight, [bundleOf(far, { sequence: 4, records: [faults] })]);
    expect(rig.engine.isIdle()).toBe(true);
  });

  it('wakes when another process uses its key, so that it publishes its new incarnation at once', () => {
    const { rig, toLeft } = idleRig();
    expect(rig.push(toLeft, [firstBundleOf(rig.key, 2)]).map(({ type }) => type)).toContain('measure');
    expect(rig.engine.isIdle()).toBe(false);
  });

  it('answers a flood of requests with one sample each second', () => {
    const { rig, toRight } = idleRig();
    let answers = 0;
    for (let i = 0; i < 100; i++) {
      rig.push(toRight, [watchedBy(far, 4 + i, 0, true)]);
      rig.nowMs += 50;
      if (!rig.feed({ type: 'wake-up' }).some(({ type }) => type === 'measure')) continue;
      rig.feed({ type: 'sampled', values: [1] });
      answers += 1;
    }
    expect(answers).toBe(5);
  });

  it('asks for samples when a called member stays silent that nobody has reported lost', () => {
    const { rig, toLeft } = idleRig();
    rig.push(toLeft, [lossReportOf(left, [{ nodeId: far.id, incarnation: 1, sequence: 3 }], 4)]);
    const demand = () => {
      const payload = rig.engine.bundlesOf(rig.key.id)[0]?.bundle.payload(kinds.watched);
      return payload ? decodeWatched(payload)?.demand : undefined;
    };
    rig.advance(1_900);
    expect(demand()).toBeUndefined();
    rig.advance(400);
    expect(demand()).toEqual({ leaseMs: 0, asksForSamples: true });
  });

  it('answers a report of a loss whatever age its sender states', () => {
    const { rig, toLeft } = idleRig();
    rig.advance(5_000);
    const report = lossReportOf(left, [{ nodeId: far.id, incarnation: 1, sequence: 3 }], 4);
    rig.push(toLeft, [report], 'eager', { ageMs: 65_000 });
    rig.nowMs += 100;
    expect(rig.feed({ type: 'wake-up' })).toContainEqual({ type: 'measure' });
  });

  it('calls the roll for a dead member although an earlier report has named the last bundle of that member', () => {
    const { rig, toLeft, toRight } = idleRig();
    const lost = [{ nodeId: far.id, incarnation: 1, sequence: 4 }];
    rig.push(toLeft, [lossReportOf(left, lost, 4)]);
    rig.push(toRight, [idleSampleOf(far, 4), idleSampleOf(right, 4)]);
    rig.advance(10_000);
    rig.push(toLeft, [lossReportOf(left, lost, 5)]);
    rig.advance(6_000);
    expect(rig.all('member-changed')).toContainEqual(expect.objectContaining({ origin: far.id, state: 'failed' }));
  });
});
