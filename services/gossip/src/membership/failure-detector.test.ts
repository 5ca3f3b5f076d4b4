import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  epochMs,
  retirementRecord,
  firstBundleOf,
  messagesOfType,
  sampleOf,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toyCredentialFacts } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { limits } from '../limits.ts';
import type { CredentialFacts } from '../format/credential.ts';
import { equalBytes } from '../format/bytes.ts';

const origin = toyKey(11, 2);
const states = (rig: CoreRig) =>
  rig
    .all('member-changed')
    .filter((event) => event.origin === origin.id)
    .map(({ state }) => state);

it('does not fail a suspect while this node has no peers, nor right after the first one returned', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(11, 1));
  rig.push(connection, [firstBundleOf(origin)]);
  rig.feed({ type: 'connection-closed', connection, reason: 'cut off' });
  rig.advance(120_000);
  rig.connect(toyKey(11, 1));
  rig.advance(2_000);
  expect(states(rig)).toEqual(['alive', 'suspect']);
  rig.advance(limits.failurePeriods * 1_000);
  expect(states(rig)).toEqual(['alive', 'suspect', 'failed']);
});

it('asks two other peers for an origin that it suspects, since only its newest bundle may be missing', () => {
  const rig = new CoreRig();
  const [first, ...others] = [1, 3, 4].map((i) => rig.connect(toyKey(11, i))) as [number, number, number];
  rig.push(first, [firstBundleOf(origin)]);
  const asked = () =>
    [first, ...others].filter((connection) =>
      messagesOfType(rig, connection, 'graft').some(({ wanted }) =>
        wanted.some(({ prefix, sequence }) => equalBytes(prefix, origin.publicKey.subarray(0, 8)) && sequence === 1),
      ),
    );
  while (states(rig).at(-1) === 'alive') {
    expect(asked()).toEqual([]);
    rig.advance(500);
  }
  expect(asked()).toHaveLength(2);
});

it.each(['graft', 'anti-entropy'] as const)(
  'believes no peer that states a great age for the bundles of a live origin: path %s',
  (path) => {
    const rig = new CoreRig();
    const [liar, honest] = [5, 6].map((i) => rig.connect(toyKey(11, i))) as [number, number];
    const publish = (sequence: number) =>
      bundleOf(origin, { sequence, atMs: 5_000 * sequence, lifetimeMs: 6_000, records: [sampleRecord()] });
    rig.push(honest, [firstBundleOf(origin)]);
    for (let sequence = 2; sequence < 10; sequence++) {
      rig.push(liar, [publish(sequence)], path, { ageMs: 600_000 });
      rig.push(honest, [publish(sequence)]);
      rig.advance(5_000);
    }
    expect(states(rig)).toEqual(['alive']);
  },
);

it('does not forget live members when this node gets a peer again after a long time', () => {
  for (let offsetMs = 0; offsetMs < 2_000; offsetMs += 100) {
    const rig = new CoreRig();
    const first = rig.connect(toyKey(11, 1));
    rig.push(first, [firstBundleOf(origin)]);
    rig.feed({ type: 'connection-closed', connection: first, reason: 'cut off' });
    rig.advance(2 * limits.retentionMs + offsetMs);
    const second = rig.connect(toyKey(11, 1));
    rig.advance(1_500);
    rig.push(second, [sampleOf(origin, 2)]);
    expect(rig.all('member-forgotten')).toEqual([]);
    expect(states(rig).at(-1)).toBe('alive');
  }
});

it('forgets a retired origin a fixed time after its farewell, however late it learned of it', () => {
  for (const ageMs of [0, limits.retentionMs / 2]) {
    const rig = new CoreRig();
    const connection = rig.connect(toyKey(11, 1));
    for (const bytes of [firstBundleOf(origin), bundleOf(origin, { sequence: 2, records: [retirementRecord] })])
      rig.push(connection, [bytes], 'anti-entropy', { ageMs });
    rig.advance(limits.retentionMs - ageMs - 1_000);
    expect(rig.all('member-forgotten')).toEqual([]);
    rig.advance(3_000);
    expect(rig.all('member-forgotten')).toMatchObject([{ origin: origin.id }]);
    expect(rig.engine.statistics()).toMatchObject({ origins: 0, tombstones: 1 });
  }
});

it('suspects an origin without samples after the lifetime of its bundle', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(11, 1));
  rig.push(connection, [bundleOf(origin, { sequence: 1, records: [credentialRecord(origin)] })]);
  rig.advance(600_000 + limits.suspicionPeriods * 1_000 - 2_000);
  expect(states(rig)).toEqual(['alive']);
  rig.advance(4_000);
  expect(states(rig)).toEqual(['alive', 'suspect']);
});

it.each([0, Number.MAX_SAFE_INTEGER])(
  'suspects an origin with an unlimited lifetime (%i s) when its credential expires',
  (lifetimeMs) => {
    const rig = new CoreRig();
    const connection = rig.connect(toyKey(11, 1));
    const endsMs = 3_000_000;
    rig.credentialFacts = (bytes) => ({
      ...(toyCredentialFacts(bytes) as CredentialFacts),
      notAfterMs: epochMs + endsMs,
    });
    rig.push(connection, [bundleOf(origin, { sequence: 1, lifetimeMs, records: [credentialRecord(origin)] })]);
    rig.advance(endsMs + limits.expiredCredentialGraceMs - rig.nowMs - 1_000);
    expect(states(rig)).toEqual(['alive']);
    rig.advance(2_000);
    expect(states(rig)).toEqual(['alive', 'suspect']);
    rig.advance(limits.failurePeriods * 1_000 + limits.retentionMs + 2_000);
    expect(states(rig)).toEqual(['alive', 'suspect', 'failed']);
  },
);

/**
 * How long after its last heartbeat an origin failed, when that arrived so late after the first bundle, with this lifetime; and how
 * long it was suspect, milliseconds.
 */
function measureFailure(lateMs: number, lifetimeMs = 1_200): { readonly afterMs: number; readonly suspectMs: number } {
  const rig = new CoreRig();
  rig.advance(60_000);
  const connection = rig.connect(toyKey(11, 1));
  rig.push(connection, [
    bundleOf(origin, { sequence: 1, lifetimeMs, records: [credentialRecord(origin), descriptorRecord()] }),
  ]);
  rig.advance(1_000);
  const saidMs = rig.nowMs;
  rig.advance(lateMs);
  rig.push(connection, [sampleOf(origin, 2)], 'anti-entropy', { ageMs: lateMs });
  let suspectAtMs = 0;
  while (states(rig).at(-1) !== 'failed') {
    rig.advance(50);
    if (states(rig).at(-1) === 'alive') suspectAtMs = rig.nowMs;
  }
  return { afterMs: rig.nowMs - saidMs, suspectMs: rig.nowMs - suspectAtMs };
}

it('does not restart the time to failure for a delayed heartbeat, but keeps a minimum for an aged one', () => {
  const inTime = measureFailure(0);
  const late = measureFailure(9_000);
  expect(Math.abs(late.afterMs - inTime.afterMs)).toBeLessThanOrEqual(1_500);
  const aged = measureFailure(60_000, 600_000);
  expect(aged.suspectMs).toBeGreaterThanOrEqual(limits.minSuspectPeriods * 1_000 - 50);
  expect(aged.suspectMs).toBeLessThanOrEqual(limits.minSuspectPeriods * 1_000 + 1_500);
});

it('does not count an older bundle as a heartbeat', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(11, 1));
  rig.push(connection, [firstBundleOf(origin), sampleOf(origin, 3)]);
  rig.push(connection, [sampleOf(origin, 3)]);
  while (states(rig).at(-1) !== 'suspect') rig.advance(500);
  rig.push(connection, [bundleOf(origin, { sequence: 2, records: [{ kind: 16, payload: new Uint8Array(1) }] })]);
  expect(rig.all('bundle-merged').at(-1)?.bundle.sequence).toBe(2);
  expect(states(rig).at(-1)).toBe('suspect');
});

it('stretches the sample interval with the number of present members', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(11, 1));
  const count = 1.5 * limits.maxSamplesPerSecond - 1;
  for (let i = 0; i < count; i += 50)
    rig.push(
      connection,
      Array.from({ length: Math.min(50, count - i) }, (_, j) => firstBundleOf(toyKey(12, i + j))),
      'graft',
    );
  expect(rig.engine.sampleIntervalMs()).toBe(1_500);
  rig.credentialFacts = () => null;
  rig.feed({ type: 'trust-changed' });
  rig.advance(15_000);
  expect(rig.engine.sampleIntervalMs()).toBe(1_000);
});

it('does not count a stall of this process as an interval between heartbeats', () => {
  const suspectedAfter = (stallMs: number) => {
    const rig = new CoreRig();
    const connection = rig.connect(toyKey(11, 1));
    rig.push(connection, [firstBundleOf(origin)]);
    for (let sequence = 2; sequence < 40; sequence++) {
      rig.advance(1_000);
      if (sequence < 37) {
        rig.nowMs += stallMs;
        rig.feed({ type: 'stalled', milliseconds: stallMs });
      }
      rig.push(connection, [sampleOf(origin, sequence, rig.nowMs)]);
    }
    const heartbeatAtMs = rig.nowMs;
    while (states(rig).at(-1) !== 'suspect') rig.advance(50);
    return rig.nowMs - heartbeatAtMs;
  };
  expect(suspectedAfter(5_000)).toBe(suspectedAfter(0));
});

it('moves a deadline by no more than the length of a stall', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(11, 1));
  rig.push(connection, [firstBundleOf(origin)]);
  rig.nowMs += 300_000;
  rig.feed({ type: 'stalled', milliseconds: 300_000 });
  rig.advance(10_000);
  expect(states(rig)).toEqual(['alive', 'suspect']);
});

/** Lets the process stall for 1.5 s of every 2.2 s, and calls `afterStall` each time. */
function keepStalling(rig: CoreRig, durationMs: number, afterStall: () => void = () => undefined): void {
  for (const endMs = rig.nowMs + durationMs; rig.nowMs < endMs; rig.advance(700)) {
    rig.nowMs += 1_500;
    rig.feed({ type: 'stalled', milliseconds: 1_500 });
    afterStall();
  }
}

it('fails a silent origin although this process keeps stalling', () => {
  const rig = new CoreRig();
  rig.push(rig.connect(toyKey(11, 1)), [firstBundleOf(origin)]);
  keepStalling(rig, 20_000);
  expect(states(rig)).not.toContain('failed');
  keepStalling(rig, limits.stallBudgetMs);
  expect(states(rig)).toEqual(['alive', 'suspect', 'failed']);
});

it('excuses stalls only within a budget, which each heartbeat renews', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(11, 1));
  rig.push(connection, [firstBundleOf(origin)]);
  let sequence = 1;
  const stallForBudget = (): void => {
    rig.nowMs += limits.stallBudgetMs;
    rig.feed({ type: 'stalled', milliseconds: limits.stallBudgetMs });
    rig.advance(500);
  };
  keepStalling(rig, 3 * limits.stallBudgetMs, () => rig.push(connection, [sampleOf(origin, ++sequence, rig.nowMs)]));
  stallForBudget();
  expect(states(rig)).toEqual(['alive']);
  stallForBudget();
  expect(states(rig)).toEqual(['alive', 'suspect']);
});

it('suspects an origin when the credential that replaced its untrusted one expires (PROTOCOL 8.2)', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(11, 3));
  const lasting = credentialRecord(origin);
  const ending = { ...lasting, payload: lasting.payload.map((byte, i, all) => (i === all.length - 1 ? 1 : byte)) };
  const endMs = epochMs + 120_000;
  let lastingIsTrusted = true;
  rig.credentialFacts = (bytes) => {
    const isEnding = equalBytes(bytes, ending.payload);
    const facts = isEnding || lastingIsTrusted ? toyCredentialFacts(bytes) : null;
    return facts === null ? null : { ...facts, notAfterMs: isEnding ? endMs : endMs * 2 };
  };
  rig.push(connection, [bundleOf(origin, { sequence: 1, lifetimeMs: 0, records: [lasting, descriptorRecord()] })]);
  rig.push(connection, [bundleOf(origin, { sequence: 2, lifetimeMs: 0, records: [ending] })]);
  lastingIsTrusted = false;
  rig.feed({ type: 'trust-changed' });
  rig.advance(endMs + limits.expiredCredentialGraceMs - epochMs - rig.nowMs - 1);
  expect(states(rig)).toEqual(['alive']);
  rig.advance(2_000);
  expect(states(rig)).toEqual(['alive', 'suspect']);
});
