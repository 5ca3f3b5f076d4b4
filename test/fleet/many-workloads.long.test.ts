import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';

it('the requests of six nodes stay within their limits while 200 workloads are dead', async () => {
  const cluster = await MadeUpCluster.start({ machineCount: 6, warmUp: '1m' });
  for (let i = 0; i < 200; i++) cluster.deploy(`shop/app${i}`, 1, { fault: 'missing Secret' });
  const before = { ...cluster.requests };
  await cluster.fleet.run('2m');
  const perMinute = (kind: keyof typeof before): number => (cluster.requests[kind] - before[kind]) / 2;
  // The nodes watch the pods, so they read no single pod.
  expect(perMinute('pod')).toBe(0);
  expect(perMinute('lease')).toBeLessThanOrEqual(18);
  expect(cluster.fleet.sentences()).toContain('further workloads: 170 more have no ready pod or a stuck rollout');
});
