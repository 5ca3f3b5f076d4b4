/** The failure detector with recorded and random arrivals (spec/PROTOCOL.md 8.2 to 8.5). */
import * as fc from 'fast-check';
import { limits } from '@starling/gossip';
import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  farewellRecord,
  firstBundleOf,
  lossReportOf,
  sampleRecord,
  toyKey,
} from '../../support/core-rig.ts';
import { repetitions } from '../../support/repetitions.ts';

const origin = toyKey(51, 2);
const intervalMs = 1_000;
/** Within which the played origin promises its next bundle. */
const lifetimeMs = 1_200;
/** Interval between two checks of the deadlines. */
const sweepMs = intervalMs / 2;

/** Recorded intervals between arrivals, milliseconds. */
const recorded: Readonly<Record<string, readonly number[]>> = {
  'a machine room': [
    1003, 941, 1057, 998, 1012, 969, 1024, 1049, 933, 1001, 1062, 978, 950, 1031, 1008, 987, 1044, 962, 1019, 990, 1055,
    937, 1006, 1028, 971,
  ],
  'two continents': [
    1081, 902, 1110, 1344, 688, 1022, 967, 1093, 1250, 771, 1004, 958, 1167, 912, 1039, 1288, 733, 990, 1071, 944, 1102,
    1019, 897, 1155, 886,
  ],
  'a bad wireless link': [
    1350, 640, 1010, 2210, 120, 95, 1480, 860, 990, 1920, 310, 770, 1640, 980, 450, 2480, 60, 410, 1290, 1110, 870,
    1760, 530, 650, 1380,
  ],
  'losses that anti-entropy repairs a round later': [
    1002, 2031, 44, 961, 1018, 3047, 12, 30, 992, 1034, 2012, 71, 943, 1007, 1090, 925, 2102, 15, 980, 1011, 1046, 957,
    1993, 80, 1004,
  ],
};

function watching(options: { readonly lifetimeMs?: number } = {}) {
  const rig = new CoreRig({ seed: 51 });
  const connection = rig.connect(toyKey(51, 1));
  const push = (bundles: readonly Uint8Array[], ageMs = 0) => void rig.push(connection, bundles, 'eager', { ageMs });
  let sequence = 1;
  push([firstBundleOf(origin, 1, rig.nowMs)]);
  const arrive = (ageMs = 0) => {
    sequence += 1;
    push([bundleOf(origin, { sequence, atMs: rig.nowMs - ageMs, records: [sampleRecord()], ...options })], ageMs);
  };
  if (options.lifetimeMs !== undefined) arrive();
  return {
    rig,
    push,
    arrive,
    /** The states of the origin, in order. */
    states: () =>
      rig
        .all('member-changed')
        .filter((event) => event.origin === origin.id)
        .map(({ state }) => state),
  };
}

/** Milliseconds from the last arrival until the state is this. */
function timeUntil(watched: ReturnType<typeof watching>, state: string): number {
  const beganMs = watched.rig.nowMs;
  for (let i = 0; i < 4_000 && watched.states().at(-1) !== state; i++) watched.rig.advance(10);
  return watched.rig.nowMs - beganMs;
}

describe.each(Object.entries(recorded))('arrivals from %s', (_, intervals) => {
  it('cause no suspicion', () => {
    const watched = watching();
    for (const interval of [...intervals, ...intervals, ...intervals, ...intervals]) {
      watched.rig.advance(interval);
      watched.arrive();
    }
    expect(watched.states()).toEqual(['alive']);
  });

  it('cause a suspicion three seconds after the next sample was due, and a failure seven later', () => {
    const watched = watching();
    for (const interval of intervals) {
      watched.rig.advance(interval);
      watched.arrive();
    }
    const allowedMs = lifetimeMs + limits.suspicionPeriods * 1_000;
    const suspected = timeUntil(watched, 'suspect');
    expect(suspected).toBeGreaterThanOrEqual(allowedMs - 20);
    expect(suspected).toBeLessThanOrEqual(allowedMs + sweepMs + 20);
    const failed = timeUntil(watched, 'failed');
    expect(Math.abs(failed - limits.failurePeriods * 1_000)).toBeLessThanOrEqual(sweepMs + 20);
  });
});

it('does not suspect a node whose samples arrive within four times the interval', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 4 * intervalMs }), { minLength: 5, maxLength: 60 }), (intervals) => {
      const watched = watching();
      for (const interval of intervals) {
        watched.rig.advance(interval);
        watched.arrive();
      }
      expect(watched.states()).toEqual(['alive']);
    }),
    { numRuns: repetitions(60) },
  );
});

it('suspects a silent node within five intervals, and clears the suspicion with the next sample', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 5 * intervalMs }), { maxLength: 40 }), (intervals) => {
      const watched = watching();
      for (const interval of intervals) {
        watched.rig.advance(interval);
        watched.arrive();
      }
      expect(timeUntil(watched, 'suspect')).toBeLessThanOrEqual(5 * intervalMs);
      watched.arrive();
      expect(watched.states().at(-1)).toBe('alive');
    }),
    { numRuns: repetitions(40) },
  );
});

it('subtracts the age of a sample from the deadline', () => {
  const [fresh, old] = [watching(), watching()];
  for (const [watched, ageMs] of [
    [fresh, 0],
    [old, 2_000],
  ] as const) {
    watched.rig.advance(3 * intervalMs);
    watched.arrive(ageMs);
  }
  expect(Math.abs(timeUntil(fresh, 'suspect') - timeUntil(old, 'suspect') - 2_000)).toBeLessThanOrEqual(2 * sweepMs);
});

it('does not count the time in which its own process was suspended', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 5_000, max: 600_000 }), (pauseMs) => {
      const watched = watching();
      for (let i = 0; i < 10; i++) {
        watched.rig.advance(intervalMs);
        watched.arrive();
      }
      watched.rig.nowMs += pauseMs;
      watched.rig.feed({ type: 'stalled', milliseconds: pauseMs });
      watched.rig.advance(limits.suspicionPeriods * intervalMs - 50);
      expect(watched.states()).toEqual(['alive']);
      expect(timeUntil(watched, 'suspect')).toBeLessThanOrEqual(10 * intervalMs);
    }),
    { numRuns: repetitions(40) },
  );
});

it('does not judge a node failed after its farewell', () => {
  const watched = watching();
  const connection = watched.rig.connect(toyKey(51, 3));
  watched.rig.push(connection, [bundleOf(origin, { sequence: 2, atMs: watched.rig.nowMs, records: [farewellRecord] })]);
  watched.rig.advance(60_000);
  expect(watched.states()).toEqual(['alive', 'left']);
});

it('believes that a node failed only if two of its peers lost it and it does not refute', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 6 }),
      fc.option(fc.integer({ min: 0, max: 9_000 }), { nil: null }),
      (reporters, refutedAfterMs) => {
        const watched = watching({ lifetimeMs: 100_000 });
        const reporting = Array.from({ length: reporters }, (_, i) => toyKey(52, i));
        for (const key of reporting) watched.push([firstBundleOf(key, 1, watched.rig.nowMs)]);
        watched.rig.advance(intervalMs);
        for (const key of reporting)
          watched.push([lossReportOf(key, [{ nodeId: origin.id, incarnation: 1, sequence: 2 }])]);
        if (refutedAfterMs !== null) {
          watched.rig.advance(refutedAfterMs);
          watched.arrive();
        }
        watched.rig.advance(20_000);
        const suspected = reporters >= limits.minLossReports;
        const suspectAfterMs = limits.lossReportGraceMs;
        const failsAfterMs = suspectAfterMs + limits.refutationTimeoutMs;
        const isLate = refutedAfterMs === null || refutedAfterMs > failsAfterMs + sweepMs;
        const isEarly =
          refutedAfterMs !== null && refutedAfterMs > suspectAfterMs + sweepMs && refutedAfterMs < failsAfterMs;
        const isImmediate = refutedAfterMs !== null && refutedAfterMs < suspectAfterMs;
        if (!suspected || isImmediate) expect(watched.states()).toEqual(['alive']);
        else if (isEarly) expect(watched.states()).toEqual(['alive', 'suspect', 'alive']);
        else if (isLate) expect(watched.states().slice(0, 3)).toEqual(['alive', 'suspect', 'failed']);
      },
    ),
    { numRuns: repetitions(60) },
  );
});
