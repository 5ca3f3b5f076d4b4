/** What a node does differently once the size of the network lengthens its intervals. */
import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  firstBundleOf,
  metrics,
  roleKinds,
  sampleOf,
  sampleRecord,
  toyKey,
} from '../../../test/support/core-rig.ts';
import { kinds } from './format/bundle.ts';
import { encodeCapabilities, protocolCapabilities } from './format/capabilities.ts';
import { limits, republishIntervalMs } from './limits.ts';

const members = 1_000;
const intervalMs = 10_000;
const payload = encodeCapabilities({ kinds: [], names: Object.values(protocolCapabilities) });

/** The members promise no further bundle. The first two are the peers. */
function largeNetwork(isIdleEnabled = false) {
  const rig = new CoreRig({ isIdleEnabled });
  const [source = 0, sink = 0] = [1, 2].map((i) => rig.connect(toyKey(9, i)));
  for (let i = 1; i < members; i++) {
    const key = toyKey(9, i);
    const records = [credentialRecord(key), descriptorRecord(), sampleRecord(), { kind: kinds.capabilities, payload }];
    rig.push(source, [bundleOf(key, { sequence: 1, lifetimeMs: 0, records })]);
  }
  const descriptor = { name: 'rig', version: '1', labels: {}, metrics: [], slowMetrics: metrics };
  rig.feed({ type: 'descriptor-changed', descriptor });
  /** Counts the own bundles with this kind. */
  const run = (milliseconds: number, kind: number) => {
    rig.clear();
    for (let passedMs = 0; passedMs < milliseconds; passedMs += intervalMs) {
      rig.feed({ type: 'sampled', values: [], slowValues: [1] });
      rig.advance(intervalMs);
    }
    return rig.all('bundle-merged').filter((event) => event.origin === rig.key.id && event.kinds.includes(kind)).length;
  };
  run(intervalMs, kinds.sample);
  return { rig, source, sink, run };
}

describe('In a large network, a node', () => {
  it('repeats its credential rarely (PROTOCOL 8.8)', () => {
    const { run } = largeNetwork();
    expect(run(2 * limits.republishIntervalMs, kinds.credential)).toBe(0);
    expect(run(republishIntervalMs(members), kinds.credential)).toBeGreaterThan(0);
  });

  it('rests, except for a waiting record and while a member lacks the capability (PROTOCOL 8.20)', () => {
    const { rig, source, run } = largeNetwork(true);
    run(7 * intervalMs, kinds.sample);
    expect(run(12 * intervalMs, kinds.sample)).toBe(2);
    rig.feed({ type: 'records-submitted', records: [{ kind: kinds.firstReport, payload }] });
    expect(run(intervalMs, kinds.firstReport)).toBe(1);
    const names = Object.values(protocolCapabilities).filter((name) => name !== protocolCapabilities.rests);
    const records = [{ kind: kinds.capabilities, payload: encodeCapabilities({ kinds: [], names }) }];
    rig.push(source, [bundleOf(toyKey(9, 7), { sequence: 2, lifetimeMs: 0, records })]);
    expect(run(12 * intervalMs, kinds.sample)).toBe(12);
  });

  it('publishes slow values with every tenth measurement, although each has them (PROTOCOL 4.7)', () => {
    expect(largeNetwork().run(30 * intervalMs, kinds.slowSample)).toBe(3);
  });

  it('lets samples wait for others, but no urgent record (PROTOCOL 7.4)', () => {
    const { rig, source, sink } = largeNetwork();
    rig.clear();
    for (const i of [3, 4, 5]) rig.push(source, [sampleOf(toyKey(9, i), 2)]);
    rig.advance(limits.sampleBatchMs - 1);
    expect(rig.pushedTo(sink)).toHaveLength(1);
    rig.push(source, [bundleOf(toyKey(9, 6), { sequence: 2, records: [{ kind: kinds.firstReport, payload }] })]);
    expect(rig.pushedTo(sink)).toHaveLength(4);
  });
});

it('a new text of a condition causes no urgent bundle in a network of 200 (PROTOCOL 8.15)', () => {
  const rig = new CoreRig({ isIdleEnabled: true });
  const connection = rig.connect(toyKey(9, 1));
  for (let i = 1; i < 200; i++) rig.push(connection, [firstBundleOf(toyKey(9, i))]);
  rig.feed({ type: 'sampled', values: [1] });
  const isSentAtOnce = (isUrgent: boolean) => {
    rig.clear();
    rig.feed({ type: 'records-submitted', records: [{ kind: roleKinds.faults, payload, isUrgent }] });
    rig.advance(1_000);
    return rig.all('bundle-merged').some((merged) => !merged.kinds.includes(kinds.sample));
  };
  expect([isSentAtOnce(false), isSentAtOnce(true)]).toEqual([false, true]);
});

describe('A member whose credential was published hours ago (PROTOCOL 5.13)', () => {
  it.each([
    ['is alive for a node that joins', Number.NEGATIVE_INFINITY],
    ['is alive also if a slow clock dates that before its certificate', -60_000],
  ])('%s', (_, validFromMs) => {
    const rig = new CoreRig();
    const connection = rig.connect(toyKey(9, 1));
    const origin = toyKey(9, 2);
    rig.validFromMs = validFromMs;
    rig.push(connection, [sampleOf(origin, 200)], 'anti-entropy');
    rig.push(connection, [firstBundleOf(origin)], 'anti-entropy', { ageMs: 8 * 3_600_000 });
    expect(rig.all('member-changed').map(({ state }) => state)).toEqual(['alive']);
    expect(rig.rejectionReasons()).toEqual([]);
  });
});
