import { expect, it } from 'vitest';
import type { FinderView } from '../../core/findings/finder.ts';
import { formatState, parseState } from '../../../../telemetry/src/feature/state.ts';
import { Availability, availabilityFile } from './availability.ts';
import { SiteTimelines } from './site-timelines.ts';
import type { CheckVerdict } from './verdicts.ts';

const view = { asOf: {}, nodes: [] } as unknown as FinderView;

it('an outage that is shorter than a step counts to the second', () => {
  const availability = new Availability(null);
  const wallMs = Date.UTC(2027, 0, 10, 12, 30);
  const timelines = new SiteTimelines(availability);
  for (let second = 0; second <= 16; second++) {
    const state = second === 4 || second === 5 ? 'down' : 'up';
    const verdicts = [
      { check: { id: 1, name: 'shop' }, state, sinceMs: null, places: [], affected: [] },
    ] as unknown as CheckVerdict[];
    timelines.update(verdicts, view, { monotonicMs: 1_000 * second, wallMs });
  }

  expect(availability.totalsOf('shop', 'day', wallMs)).toMatchObject({ observedSeconds: 16, upSeconds: 14 });
});

it('incidents of 11 min 17 s in 36 minutes are an uptime of 69 %, and count in their calendar months', () => {
  const availability = new Availability(null);
  const startMs = Date.UTC(2027, 0, 31, 23, 50);
  const outages = [
    [570, 900],
    [1_500, 1_847],
  ] as const;
  const timelines = new SiteTimelines(availability);
  for (let second = 0; second <= 2_160; second++) {
    // The verdict comes 66 s after the first failed probe.
    const [since] = outages.find(([from, to]) => second >= from + 66 && second < to) ?? [];
    const verdict = { state: since === undefined ? 'up' : 'down', sinceMs: startMs + 1_000 * (since ?? 0) };
    const verdicts = [
      { ...verdict, check: { id: 1, name: 'shop' }, places: [], affected: [] },
    ] as unknown as CheckVerdict[];
    const now = { monotonicMs: 1_000 * second, wallMs: startMs + 1_000 * second };
    timelines.update(verdicts, view, now);
  }

  const { upSeconds, observedSeconds } = availability.totalsOf('shop', 'day', startMs + 2_160_000);
  expect([observedSeconds - upSeconds, Math.round((100 * upSeconds) / observedSeconds)]).toEqual([677, 69]);
  const months = availability.monthsOf('shop');
  expect(months.map((totals) => [totals.month, totals.observedSeconds - totals.upSeconds])).toEqual([
    ['2027-02', 647],
    ['2027-01', 30],
  ]);
  const stored = parseState(availabilityFile, formatState(availabilityFile, availability.histories));
  expect(new Availability(stored).monthsOf('shop')).toEqual(months);
});

it('the calendar months begin with the days that an earlier release has stored', () => {
  const day = Date.UTC(2027, 0, 31) / 86_400_000;
  const month: [number, number, number, number][] = [-1, 0, 1].map((offset) => [day + offset, 100, 90, 1_800]);
  expect(new Availability(new Map([['shop', { day: [], month, year: [] }]])).monthsOf('shop')).toEqual([
    { month: '2027-02', observedSeconds: 100, upSeconds: 90, durationMs: 20 },
    { month: '2027-01', observedSeconds: 200, upSeconds: 180, durationMs: 20 },
  ]);
});

it('a new node adopts the uptime and the good times that most of its peers have, and only once', () => {
  const period = { fromMs: Date.UTC(2027, 0, 10, 12), untilMs: Date.UTC(2027, 0, 10, 12, 10) };
  const copies = [0.5, 0, 0.5].map((after) => {
    const peer = new Availability(null);
    peer.count('shop', period, { before: null, after, durationMs: 8 });
    peer.goodTimesOf('shop').served = [after === 0 ? [70_000, 90_000] : [0, 60_000]];
    return parseState(availabilityFile, formatState(availabilityFile, peer.histories))!;
  });
  const availability = new Availability(null);
  availability.adopt(copies, period.untilMs);
  availability.adopt(copies, period.untilMs);

  const totals = { observedSeconds: 600, upSeconds: 300, durationMs: 8 };
  expect(availability.totalsOf('shop', 'day', period.untilMs)).toEqual(totals);
  expect(availability.monthsOf('shop')).toMatchObject([totals]);
  expect(availability.goodTimesOf('shop').served).toEqual([[0, 60_000]]);
});
