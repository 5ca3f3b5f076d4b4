import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { ruleSeriesOf } from './selected-series.ts';

const seriesOf = (evidence: Finding['evidence']): unknown => ruleSeriesOf({ node: 'a', evidence } as Finding);

it('the alert of a replica has the series of its service, and the alert of a machine has none', () => {
  const metric = 'queue_length{service="shop/web",starling.replica="web-1"}';
  expect(seriesOf({ metric, threshold: 100 })).toMatchObject({
    metric: 'queue_length',
    filter: 'service="shop/web"',
    node: 'a',
    threshold: 100,
  });
  expect(seriesOf({ metric, threshold: 100, thresholdOf: 'increase' })).not.toHaveProperty('threshold');
  expect(seriesOf({ metric: 'system.memory.utilization' })).toBeUndefined();
});
