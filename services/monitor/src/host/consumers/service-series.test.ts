import { expect, it } from 'vitest';
import { ServiceSeries } from './service-series.ts';

it('each pod and replica has a series under a name that survives a rollout', () => {
  const series = new ServiceSeries();
  const pods = ['shop/api-7d9f8b6c5d-x2x4k', 'shop/api-5c6b7d8f9b-q7w8z', 'pod 5d5d5d5d'];
  const units = [
    'container blog/web',
    'container blog/web-2',
    'container 0123456789ab',
    'nginx.service',
    'run-u7.service',
  ];
  const usage = new Map([...pods, ...units].map((name) => [name, { cpu: 0.5, memoryBytes: 100 }]));
  series.update(usage, [{ unit: 'container blog/web-2', replicaOf: 'container blog/web' }]);
  const memory = series.readings.filter(({ metric }) => metric.unit === 'By');
  expect(memory.map(({ metric, value }) => `${Object.values(metric.attributes).join(' ')}: ${value}`)).toEqual([
    'shop/api: 100',
    'shop/api 2: 100',
    'blog/web: 100',
    'blog/web 2: 100',
    'unnamed containers: 100',
    'nginx: 100',
    'transient units: 100',
  ]);
});
