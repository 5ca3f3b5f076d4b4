import { expect, it } from 'vitest';
import { resample } from '../copies/resample.ts';
import { shareOf, whole } from './coverage.ts';
import type { ValuesQuestion } from './payloads.ts';
import { firstCoverageOf, type HistorySources } from './replicated-series.ts';

it('a replicated series covers only the time since its beginning of its first step', async () => {
  const range = { fromMs: 0, stepMs: 7_200_000, steps: 1 };
  const lastMinutes = { endMs: range.stepMs, stepMs: 30_000, means: [1, 1, 1, 1, 1, 1] };
  const sources: HistorySources = {
    clock: { now: () => ({ wallMs: range.stepMs, monotonicMs: 0 }) },
    network: { metrics: () => ({}) },
    history: async (asked) => [{ node: 'a', name: 'a', metric: 'load', ...resample(asked, [lastMinutes]) }],
  };
  const question = { metric: 'load', filter: [], range, statistic: 'mean' } as unknown as ValuesQuestion;
  const partial = await firstCoverageOf(sources, 'a', question, { id: 'load', values: Float64Array.of(1) });
  expect(7_200 * shareOf(partial.get(0) ?? whole)).toBeCloseTo(180, 0);
});
