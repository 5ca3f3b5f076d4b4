import { expect, it } from 'vitest';
import { AnswerDeadline } from './answer-deadline.ts';

/** Returns when a wait of 4 s ends in a process that runs and stalls in turn. The process has stalled before the wait, too. */
function endOfWaitMs(runMs: number, stallsMs: readonly number[], isStarved = false): number {
  let lostMs = 60_000;
  let nowMs = 0;
  const deadline = new AnswerDeadline({ totalMs: () => lostMs, isStarved: () => isStarved });
  deadline.expectWithin(4_000, nowMs);
  for (let round = 0; ; round++) {
    for (const endMs = nowMs + runMs; nowMs < endMs; nowMs += 50) if (deadline.hasPassed(nowMs)) return nowMs;
    lostMs += stallsMs[round] ?? 0;
    nowMs += stallsMs[round] ?? 0;
  }
}

it('an earlier stall does not postpone the deadline', () => {
  expect(endOfWaitMs(1_000, [])).toBe(4_000);
});

it('one long stall counts in full', () => {
  expect(endOfWaitMs(1_000, [40_000])).toBe(44_000);
});

it('short stalls do not restart the wait', () => {
  expect(endOfWaitMs(700, Array<number>(100).fill(1_500))).toBe(4_000 + 5 * 1_500);
});

it('a starved process waits out a long stall of its peer, and reads its socket before it gives up', () => {
  expect(endOfWaitMs(1_000, [], true)).toBe(25_250);
  expect(endOfWaitMs(1_000, [18_000, 18_000, 18_000], true)).toBe(38_250);
});

it('a process that hardly runs gives up once its stalls have used up the budget', () => {
  expect(endOfWaitMs(50, Array<number>(100).fill(10_000))).toBe(30_150);
});
