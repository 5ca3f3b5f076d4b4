import { expect, it } from 'vitest';
import { trendOf } from './machine-summary.ts';

it('A trend has no line where values are missing, and needs two values', () => {
  expect(trendOf([0.1, 0.2, null, 0.8, 1])).toEqual({ path: 'M0 90L25 80M75 20L100 0', text: 'from 10 % to 100 %' });
  expect([trendOf([null, 0.5]), trendOf([])]).toEqual([null, null]);
});
