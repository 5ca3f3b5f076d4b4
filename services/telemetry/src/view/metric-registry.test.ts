import { expect, it } from 'vitest';
import { MetricRegistry } from './metric-registry.ts';

const jobs = (exponent = 0) => [{ name: 'jobs', attributes: {}, unit: '1', type: 'gauge' as const, exponent }];

it('shares equal lists, and keeps their metrics until the last use ends', () => {
  const registry = new MetricRegistry();
  const [first, second, finer] = [jobs(), jobs(), jobs(-1)].map((metrics) => registry.addList(metrics, false));
  expect(second).toBe(first);
  expect(finer).toEqual([{ id: 'jobs', exponent: -1, isCounter: false }]);
  for (const list of [first, finer]) registry.removeList(list ?? []);
  expect(registry.definition('jobs')).toBeDefined();
  registry.removeList(second ?? []);
  expect(registry.definitions()).toEqual({});
  expect(registry.addList(jobs(), false)).not.toBe(first);
});
