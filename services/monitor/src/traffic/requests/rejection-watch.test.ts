import { expect, it } from 'vitest';
import { requestCountsKind } from '../../records/request-counts.ts';
import { CounterJudge } from './counter-judge.ts';
import { type Counts, noCounts, stepMs } from './counts.ts';

function startJudge(usual: Partial<Counts> = {}) {
  const judge = new CounterJudge();
  let nowMs = 0;
  const run = (steps: number, answers: Partial<Counts>, isProbeFailing = false): void => {
    const counts = { ...noCounts(), requests: 100, ...answers };
    for (let step = 0; step < steps; step++)
      judge.step({ counts, seconds: 30, nowMs: (nowMs += stepMs), isProbeFailing, criticalShare: 0.5 });
  };
  run(10, usual);
  return { run, describe: () => judge.describe(nowMs) };
}

it.each([
  ['the usual redirects of a site', { redirected: 60 }, { redirected: 65 }],
  ['the rejections of a known scanner', {}, { requests: 600, rejected: 500, scanned: 500 }],
  ['the redirects of probes on a site without visitors', {}, { requests: 1, redirected: 1 }],
  ["a router's own 404s for a site that is down", {}, { ownRejected: 30, failedAgain: 60 }],
  ['rejections beside an alarm about failures', {}, { rejected: 30, failed: 30 }],
])('%s are no rise', (_, usual, answers) => {
  const { run, describe } = startJudge(usual);
  run(30, answers);
  expect(describe().rise).toBeUndefined();
});

it('a probe that fails during the restart of a release does not move the start of the rise', () => {
  const { run, describe } = startJudge();
  run(2, { rejected: 30 }, true);
  run(3, { rejected: 30 });
  expect(describe().rise).toMatchObject({ calmSinceMs: stepMs, sinceMs: 11 * stepMs, requests: 500, bad: 150 });
});

it('a probe that fails once just before the rise is proven does not move the start of the rise', () => {
  const { run, describe } = startJudge();
  run(4, { rejected: 30 });
  run(1, { rejected: 30 }, true);
  expect(describe().rise).toBeUndefined();
  run(5, { rejected: 30 });
  expect(describe().rise).toMatchObject({ sinceMs: 11 * stepMs });
});

it('a rise follows all fields that release 0.8.0 reads, and changes none of them', () => {
  const { run, describe } = startJudge();
  run(5, { redirected: 30 });
  const { rise, usualOfRises, ...rest } = { name: 'shop', sites: ['shop'], unit: '', slowAfterMs: 0, ...describe() };
  expect({ rise, ...rest }).toMatchObject({ rise: { sign: 'redirected' }, alarm: null, state: 'usual' });
  const record = { atMs: 0, counters: [{ ...rest, ...(rise && usualOfRises && { rise, usualOfRises }) }] };
  const payload = requestCountsKind.encode(record);
  // The last byte is the count of the empty list of rises.
  const released = requestCountsKind.encode({ atMs: 0, counters: [rest] }).slice(0, -1);
  expect(payload.slice(0, released.length)).toEqual(released);
  expect(requestCountsKind.decode(payload)).toEqual(record);
  expect(requestCountsKind.decode(released)?.counters).toEqual([rest]);
});
