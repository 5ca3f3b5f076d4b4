import type { CheckResult } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { unused } from '../../../../telemetry/src/feature/context.fixture.ts';
import { type ChartSources, readCharts } from './charts.ts';
import { reportLimits } from './kept.ts';

const minuteMs = 60_000;
const startMs = 600 * minuteMs;

/** Returns a context whose check has a result for each of these minutes, and fails from minute 600 on. */
function contextWith(from: number, until: number): ChartSources {
  const results = Array.from({ length: until - from }, (_, i): CheckResult => {
    return {
      time: new Date((from + i) * minuteMs).toISOString(),
      failingShare: Number(from + i >= 600),
      durationSeconds: null,
    };
  });
  return { ...contextOf(), checkResults: () => results, siteTimeline: unused, history: unused };
}

it('the chart of a long incident keeps its start after the results are gone, and has a gap where nobody probed', async () => {
  const subjects = { cause: findingOf('', 'check:shop'), check: 'shop', startMs };
  const early = await readCharts(contextWith(500, 610), { ...subjects, untilMs: 610 * minuteMs }, []);
  const [chart, ...others] = await readCharts(contextWith(800, 900), { ...subjects, untilMs: 900 * minuteMs }, early);
  expect(others).toEqual([]);
  expect(chart?.values.length).toBeLessThanOrEqual(reportLimits.maxChartSteps);
  expect(chart?.values.filter((value, i, all) => value !== all[i - 1])).toEqual([0, 1, null, 1]);
});

it('the probes pass until the last passed probe, and fail from the first failed probe on', async () => {
  const onset = { passedAtMs: 598 * minuteMs, failedAtMs: 599 * minuteMs };
  const subjects = { cause: findingOf('', 'check:shop'), check: 'shop', onset, startMs, untilMs: 601 * minuteMs };
  const [chart] = await readCharts(contextWith(500, 601), subjects, []);
  expect(chart?.values.filter((_, step) => step % 6 === 0).slice(-4)).toEqual([0, null, 1, 1]);
});
