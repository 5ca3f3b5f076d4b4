import { expect, it } from 'vitest';
import type { Chart } from './machine-charts.ts';
import { signedNumbersOf } from './signed-numbers.ts';

const nowMs = Date.UTC(2027, 0, 9);

function chartOf(metrics: readonly string[], fields: Partial<Chart> = {}): Chart {
  const lines = metrics.map((metric) => ({ metric, label: metric }));
  return { key: '', title: '', name: metrics[0] ?? '', unit: '1', minTop: 0, isShare: false, lines, ...fields };
}

it('a line that the member has not signed has no number', () => {
  expect(signedNumbersOf(chartOf(['invented', 'orders']), new Map([['orders', 2]]), nowMs)).toEqual([null, 2]);
});

it('CPU time becomes a share of the signed number of CPUs', () => {
  const readings = new Map(Object.entries({ user: 2, 'system.cpu.logical.count': 8 }));
  expect(signedNumbersOf(chartOf(['user'], { isCpuTime: true }), readings, nowMs)).toEqual([0.25]);
});

it('a signed timestamp becomes its age', () => {
  const metric = 'backup_timestamp_seconds';
  const readings = new Map([[metric, nowMs / 1_000 - 90]]);
  expect(signedNumbersOf(chartOf([metric], { unit: 's' }), readings, nowMs)).toEqual([90]);
});
