import { expect, it } from 'vitest';
import { CounterJudge } from './counter-judge.ts';
import { type Counts, noCounts, stepMs } from './counts.ts';

/** A site with 90 requests in each step, of which one in five steps fails. */
function learnedSite(usual: Partial<Counts> = {}, criticalShare = 0.5) {
  let judge = new CounterJudge();
  let nowMs = 1_800_000_000_000;
  const run = (steps: number, counts: Partial<Counts> = {}, isProbeFailing = false, isClosed = false): CounterJudge => {
    for (let step = 0; step < steps; step++) {
      const all = { ...noCounts(), requests: 90, failed: Number(step % 5 === 4), ...usual, ...counts };
      judge.step({ counts: all, seconds: 30, nowMs: (nowMs += stepMs), isProbeFailing, isClosed, criticalShare });
    }
    return judge;
  };
  run(21);
  const restart = (): void => void (judge = new CounterJudge(JSON.parse(JSON.stringify(judge.memory))));
  return { run, restart, state: () => judge.describe(nowMs).state };
}

it('a fault opens an alarm in its fifth step, and ends after three good steps', () => {
  const { run, state } = learnedSite();
  expect(state()).toBe('usual');
  expect(run(4, { failed: 16 }).alarm).toBeNull();
  expect(state()).toBe('doubtful');
  expect(run(1, { failed: 16 }).alarm).toMatchObject({ sign: 'failed', requests: 450, bad: 80, isCritical: false });
  expect(run(2).alarm).toMatchObject({ requests: 450, bad: 80 });
  expect(run(1).alarm).toBeNull();
});

it.each<[string, Partial<Counts>, number, Partial<Counts>]>([
  ['a total outage of four steps', {}, 4, { failed: 90 }],
  ['a rare path that always fails', { failed: 5 }, 100, { failed: 8 }],
  ['a scanner in the metrics', {}, 100, { requests: 330, rejected: 233, failed: 7 }],
  ['one client in a log', {}, 100, { requests: 120, failed: 30, failedAgain: 30 }],
  ['uploads that outnumber the fast answers', { timed: 90 }, 300, { requests: 200, timed: 200, slow: 110 }],
  [
    'one uploader while the other visitors pause',
    { timed: 90 },
    100,
    { requests: 60, timed: 60, slow: 60, slowAgain: 60 },
  ],
  ['more long polls', { timed: 90, slow: 5 }, 100, { requests: 110, timed: 110, slow: 24 }],
])('%s opens no alarm', (_, usual, steps, counts) => {
  const { run } = learnedSite(usual);
  expect(Array.from({ length: steps }, () => run(1, counts).alarm).filter(Boolean)).toEqual([]);
});

it.each<[string, Partial<Counts>]>([
  ['a monitor that calls a broken path', { failed: 3 }],
  ['long polls', { failed: 0, timed: 90, slow: 3 }],
])('the share of %s opens no alarm when the visitors leave for the night, but an outage then does', (_, steady) => {
  const { run } = learnedSite(steady);
  const night = { requests: 6, timed: 6 };
  expect(Array.from({ length: 500 }, () => run(1, night).alarm).filter(Boolean)).toEqual([]);
  expect(run(10, { requests: 20, timed: 20, failed: 20 }).alarm?.sign).toBe('failed');
});

it('a fault that creeps up over hours opens an alarm', () => {
  const { run } = learnedSite({ requests: 1_000, failed: 1 });
  run(2_880);
  const alarms = [2, 4, 8, 16, 32].map((failed) => run(120, { failed }).alarm);
  expect(alarms.at(-1)).not.toBeNull();
});

it('the failures of a stranger do not become critical when the visitors leave for the night', () => {
  const { run } = learnedSite();
  for (let good = 90; good >= 10; good--) run(6, { requests: good + 100, failed: 100 });
  expect(run(1, { requests: 110, failed: 100 }).alarm).toMatchObject({ isCritical: false });
  expect(run(4, { requests: 110, failed: 110 }).alarm).toMatchObject({ isCritical: true });
});

it('the failures of a stranger do not become usual, and so hide no later fault', () => {
  const { run } = learnedSite();
  run(200, { requests: 120, failed: 30, failedAgain: 30 });
  expect(run(5, { failed: 7 }).alarm?.sign).toBe('failed');
});

it('an outage that is too short for an alarm does not become usual, and so hides no later fault', () => {
  const { run } = learnedSite();
  run(3, { failed: 90 });
  expect(run(20).alarm).toBeNull();
  expect(run(5, { failed: 7 }).alarm?.sign).toBe('failed');
});

it('a scanner in a log opens no alarm, and hides no broken path', () => {
  const { run } = learnedSite();
  const scan = { requests: 330, rejected: 233, scanned: 213, failedAgain: 7 };
  expect(run(100, { ...scan, failed: 7 }).alarm).toBeNull();
  expect(run(5, { ...scan, failed: 14 }).alarm?.sign).toBe('failed');
});

it('the probes of a site without visitors open no alarm', () => {
  const { run } = learnedSite();
  expect(run(100, { requests: 1, failed: 1 }, true).alarm).toBeNull();
});

it('an alarm outlasts a time without requests, a restart, and a partial recovery', () => {
  const { run, restart } = learnedSite();
  const { sinceMs } = run(6, { failed: 90 }).alarm ?? {};
  run(50, { requests: 0, failed: 0 });
  restart();
  expect(run(30, { failed: 5 }).alarm).toMatchObject({ sinceMs, isCritical: true });
});

it('the outage of a quiet site ends with the first good answer after its probe has recovered', () => {
  const { run } = learnedSite();
  expect(run(12, { requests: 3, failed: 3 }, true).alarm).not.toBeNull();
  expect(run(1, { requests: 1, failed: 0 }).alarm).toBeNull();
});

it.each([
  [0.5, { requests: 900, failed: 810 }, false],
  [0.5, { failed: 60 }, true],
  [0.5, { failed: 27 }, false],
  [0.2, { failed: 27 }, true],
  [0.2, { requests: 130, failed: 40 }, false],
])('with the critical share %s, the counts %o are critical: %s', (criticalShare, counts, isCritical) => {
  expect(learnedSite({}, criticalShare).run(8, counts).alarm).toMatchObject({ isCritical });
});

it("a balancer's failing health checks stay a warning after the balancer has sent the visitors elsewhere", () => {
  expect(learnedSite().run(120, { requests: 30, failed: 30 }).alarm).toMatchObject({ isCritical: false });
});

it('a pause of the visitors does not make an alarm critical', () => {
  const { run } = learnedSite();
  expect(run(10, { failed: 4 }).alarm).toMatchObject({ isCritical: false });
  expect(run(6, { requests: 0, failed: 0 }).alarm).toMatchObject({ isCritical: false });
});

it('the rare failures of a nearly idle site do not add up to an alarm over many hours', () => {
  const { run } = learnedSite({ failed: 0 });
  run(2_880, { requests: 0 });
  const alarms = Array.from({ length: 15 }, () => {
    run(240, { requests: 0 });
    return run(1, { requests: 1, failed: 1 }).alarm;
  });
  expect(alarms.filter(Boolean)).toEqual([]);
});

it('a share that has lasted for a day becomes the usual share, which is no recovery', () => {
  const { run, state } = learnedSite();
  expect(run(2_880, { failed: 9 }).alarm).not.toBeNull();
  expect(run(20, { failed: 9 }).alarm).toBeNull();
  expect(state()).toBe('accepted');
});

it('a site that is closed for a weekend during an alarm keeps its usual share', () => {
  const { run } = learnedSite();
  expect(run(10, { failed: 16 }).alarm).not.toBeNull();
  expect(run(5_760, { failed: 90 }, false, true).alarm).toBeNull();
  expect(run(10, { failed: 16 }).alarm).not.toBeNull();
});

it('few good answers, or many rejections, do not prove that visitors are served', () => {
  const { run, state } = learnedSite();
  run(60, { requests: 20 });
  expect(state()).toBe('calm');
  run(2, { rejected: 15 });
  expect(state()).toBe('calm');
});

it('long polls open no alarm in the following night, but slow answers in place of the fast answers do', () => {
  const { run } = learnedSite({ timed: 90 });
  run(60, { requests: 150, timed: 150, slow: 60 });
  expect(run(60, { requests: 65, timed: 65, slow: 60 }).alarm).toBeNull();
  expect(run(6, { requests: 150, timed: 150, slow: 150 }).alarm?.sign).toBe('slow');
});

it.each([
  [10, false],
  [15, true],
])('if %i in 100 requests fail from the start, an alarm opens: %s', (failed, hasAlarm) => {
  expect(learnedSite({ requests: 100, failed }).run(1).alarm !== null).toBe(hasAlarm);
});

it.each([
  [0.3, false],
  [0.99, true],
])('with the inherited share %s, failures of 30 in 100 requests open an alarm: %s', (failed, hasAlarm) => {
  const judge = CounterJudge.inheriting({ failed, left: 0, slow: 0 });
  const counts = { ...noCounts(), requests: 100, failed: 30 };
  for (let step = 1; step <= 6; step++)
    judge.step({ counts, seconds: 30, nowMs: step * stepMs, isProbeFailing: false, criticalShare: 0.5 });
  expect(judge.alarm !== null).toBe(hasAlarm);
});
