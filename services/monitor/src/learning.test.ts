/** Every part that learns what is usual keeps the contract in platform/learning.ts. A new part needs a row in `parts`. */
import { describe, expect, it } from 'vitest';
import { Attempts } from './core/verdicts/attempts.ts';
import { DelayWindow } from './members/links/delay-window.ts';
import { MemoryHost } from './machine/memory-host.fixture.ts';
import { Surge } from './traffic/dependencies/counters.ts';
import { EntrancePast } from './traffic/entrances/entrance-past.ts';
import { LogJudge } from './traffic/examination/log-judge.ts';
import { RecentSymptoms } from './traffic/examination/recent-symptoms.ts';
import type { Connection } from './traffic/examination/sockets.ts';
import { WaitJudge } from './traffic/examination/waits.ts';
import { CounterJudge } from './traffic/requests/counter-judge.ts';
import { type Counts, noCounts } from './traffic/requests/counts.ts';

/** The state of the world in one step. */
interface Moment {
  readonly nowMs: number;
  /** The start of the present harm; null while all is well. */
  readonly harmSinceMs: number | null;
  /** The end of the latest harm. */
  readonly repairedAtMs: number;
}

/** The start of the harm that a part reports, true for a report without a start, or null for no report. */
type Report = number | true | null;
/** Gives one step to a part. */
type Part = (moment: Moment) => Report | Promise<Report>;

const stepMs = 30_000;
const startMs = 1_800_000_000_000;

/** The last requests of a hang wait for one more step. Only an examination takes more than one sample a minute. */
function waits(): Part {
  const judge = new WaitJudge();
  const symptoms = new RecentSymptoms();
  let reported: number | null = null;
  return ({ nowMs, harmSinceMs, repairedAtMs }) => {
    const isRegular = nowMs % 60_000 === 0;
    if (harmSinceMs !== null) symptoms.note('db', harmSinceMs, nowMs);
    else if (!isRegular && !judge.needsFollowUp && !judge.isRelearning) return reported;
    const waitMs = harmSinceMs !== null || nowMs - repairedAtMs <= stepMs ? 20_000 : null;
    const end = { inode: '7', unit: 'db', side: 'server', port: 5_432, answeredMs: 100, hasUnreadData: false } as const;
    const connections = [1, 2, 3].map((id): Connection => ({ ...end, id: `${id} ${nowMs}`, waitMs }));
    const [wait] = judge.update(connections, {
      nowMs,
      isRegular,
      isExamined: () => harmSinceMs !== null,
      symptomAtMsOf: (unit) => symptoms.startAbove(unit, nowMs),
      isKnownEdge: () => true,
      isMember: () => true,
    });
    return (reported = wait?.sinceMs ?? null);
  };
}

function logLines(): Part {
  const errorTimesMs: number[] = [];
  const judge = new LogJudge(new MemoryHost().open(), () => ({
    mark: async () => undefined,
    read: async (fromMs, untilMs) => {
      const count = errorTimesMs.filter((atMs) => atMs > fromMs && atMs <= untilMs).length;
      const text = 'ERROR the table of orders is read-only\n'.repeat(10 * count);
      return new Map([['journal', { text, spanMs: Math.max(0, untilMs - Math.max(startMs, fromMs)) }]]);
    },
  }));
  return async ({ nowMs, harmSinceMs }) => {
    await judge.mark('db', undefined, nowMs);
    if (harmSinceMs === null) {
      judge.endExamination('db', nowMs);
      return null;
    }
    errorTimesMs.push(nowMs);
    const errors = await judge.newErrors('db', harmSinceMs, nowMs);
    return (errors.ok && errors.value.length > 0) || null;
  };
}

function requests(harm: Partial<Counts>): Part {
  const judge = new CounterJudge();
  return ({ nowMs, harmSinceMs }) => {
    const counts = { ...noCounts(), requests: 100, timed: 100, ...(harmSinceMs !== null && harm) };
    judge.step({ counts, seconds: stepMs / 1_000, nowMs, isProbeFailing: false, criticalShare: 0.5 });
    return judge.alarm?.sinceMs ?? null;
  };
}

function probeAnswers(harmStatus: number): Part {
  const past = new EntrancePast();
  return ({ nowMs, harmSinceMs }) => {
    const status = harmSinceMs === null ? 200 : harmStatus;
    past.judge({ outcome: status < 500 ? 'passed' : 'wrong-status', status, durationMs: 5, certificate: null }, nowMs);
    return past.hasOutage(nowMs) || past.hasNeverWorked || null;
  };
}

function responseTimes(harmMs: number): Part {
  const attempts = new Attempts();
  return ({ nowMs, harmSinceMs }) => {
    const durationMs = harmSinceMs === null ? 20 : harmMs;
    attempts.add({ hasFailed: false, durationMs }, { wallMs: nowMs, monotonicMs: nowMs - startMs });
    return attempts.quality.slow?.sinceMs ?? null;
  };
}

function roundTrips(): Part {
  const window = new DelayWindow(60_000);
  return ({ nowMs, harmSinceMs }) => {
    window.update(harmSinceMs === null ? 2 : 300, 50, nowMs);
    return window.fault !== null || null;
  };
}

/** A fault is known only on an edge that has worked before. */
function refusals(): Part {
  const surge = new Surge();
  let hasWorked = false;
  return ({ nowMs, harmSinceMs }) => {
    hasWorked ||= harmSinceMs === null;
    surge.add(harmSinceMs === null ? 0 : 15, stepMs, nowMs, hasWorked && harmSinceMs !== null);
    return surge.sinceMs;
  };
}

/** Each row has a harm, the part that must find the harm, and whether the harm is plainly bad without a past. */
const parts: readonly (readonly [string, () => Part, boolean])[] = [
  ['long waits', waits, false],
  ['new log lines', logLines, false],
  ['20 % failed requests', () => requests({ failed: 20 }), true],
  ['5 % failed requests', () => requests({ failed: 5 }), false],
  ['requests that are given up', () => requests({ left: 50 }), true],
  ['slow requests', () => requests({ slow: 60 }), false],
  ['probes with status 502', () => probeAnswers(502), true],
  ['probes with status 403', () => probeAnswers(403), false],
  ['response times of 6 s', () => responseTimes(6_000), true],
  ['response times of 1 s', () => responseTimes(1_000), false],
  ['long round trips', roundTrips, false],
  ['refused connections', refusals, false],
];

/** Returns a function that lets some minutes of health or harm pass, and returns the report of each step. */
function play(part: Part) {
  let nowMs = startMs;
  let repairedAtMs = Number.NEGATIVE_INFINITY;
  return async (state: 'well' | 'harmed', minutes: number) => {
    const beganAtMs = nowMs;
    const reports: Report[] = [];
    while (nowMs < beganAtMs + 60_000 * minutes) {
      nowMs += stepMs;
      reports.push(await part({ nowMs, harmSinceMs: state === 'harmed' ? beganAtMs : null, repairedAtMs }));
    }
    if (state === 'harmed') repairedAtMs = nowMs;
    return { beganAtMs, reports, last: reports.at(-1), firstStep: reports.findIndex((report) => report !== null) };
  };
}

describe.each(parts)('the part that finds %s', (_harm, newPart, isPlainlyBad) => {
  it('does not take three hours of harm for usual', async () => {
    const pass = play(newPart());
    expect((await pass('well', 30)).firstStep).toBe(-1);
    const { reports } = await pass('harmed', 180);
    expect(reports.slice(10)).not.toContain(null);
  });

  it(`${isPlainlyBad ? 'reports harm at its start, and ' : ''}is not blinded by a start during harm`, async () => {
    const settled = play(newPart());
    await settled('well', 30);
    const { firstStep } = await settled('harmed', 6);

    const pass = play(newPart());
    expect((await pass('harmed', 10)).last !== null).toBe(isPlainlyBad);
    expect((await pass('well', 8)).last).toBeNull();
    const next = await pass('harmed', 6);
    expect([next.firstStep, next.last !== null]).toEqual([firstStep, true]);
  });

  it('reports harm that returns after three minutes with a start of its own, and again later', async () => {
    const pass = play(newPart());
    await pass('well', 30);
    await pass('harmed', 6);
    for (const pauseMinutes of [3, 10]) {
      expect((await pass('well', pauseMinutes)).last).toBeNull();
      const { last, beganAtMs } = await pass('harmed', 6);
      expect(last === true ? beganAtMs : (last ?? 0)).toBeGreaterThanOrEqual(beganAtMs);
    }
  });
});
