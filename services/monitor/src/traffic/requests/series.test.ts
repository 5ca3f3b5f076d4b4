import { expect, it } from 'vitest';
import { CounterJudge } from './counter-judge.ts';
import { noCounts, stepMs } from './counts.ts';
import type { OwnCounter } from './own-counters.ts';
import { RequestSeries } from './series.ts';

/** Returns the counter after a step with so many requests. */
function counted(judge: CounterJudge, name: string, requests: number): OwnCounter {
  const counts = { ...noCounts(), requests };
  judge.step({ counts, seconds: stepMs / 1_000, nowMs: 0, isProbeFailing: false, criticalShare: 0.5 });
  return { name, sites: [name], unit: '', slowAfterMs: 1_000, judge };
}

it('the total of a site does not fall when the node forgets one of its counters', () => {
  const series = new RequestSeries();
  const [removed, kept] = [new CounterJudge(), new CounterJudge()];
  series.update([counted(removed, 'shop', 100), counted(kept, 'shop', 9_000)], 0);
  series.update([counted(kept, 'shop', 5)], 0);
  expect(series.totalsOf('requests')).toEqual({ shop: 9_105 });
});

it('a counter that moves to another site brings only its new requests', () => {
  const series = new RequestSeries();
  const [moving, shop, blog] = [new CounterJudge(), new CounterJudge(), new CounterJudge()];
  series.update([counted(moving, 'shop', 9_000), counted(shop, 'shop', 10), counted(blog, 'blog', 20)], 0);
  series.update([counted(moving, 'blog', 1), counted(shop, 'shop', 2), counted(blog, 'blog', 3)], 0);
  expect(series.totalsOf('requests')).toEqual({ shop: 9_012, blog: 24 });
});

it('a counter without a new step adds nothing, and a site without counters has no total', () => {
  const series = new RequestSeries();
  const shop = counted(new CounterJudge(), 'shop', 7);
  series.update([shop, counted(new CounterJudge(), 'blog', 1)], 0);
  series.update([shop], 0);
  expect(series.totalsOf('requests')).toEqual({ shop: 7 });
});
