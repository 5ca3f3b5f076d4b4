import { expect, it } from 'vitest';
import { workloadGroupsOf } from './workload-groups.js';

it('namespaces and workloads that lack pods come first, and a workload that wants no pod is ready', () => {
  const pods = { 'a/idle': [0, 0], 'b/web': [3, 3], 'b/api': [1, 2], 'c/db': [1, 1], 'c/pay': [0, 2] };
  const workloads = Object.entries(pods).map(([fullName, [ready = 0, desired = 0]]) => {
    const [namespace = '', name = ''] = fullName.split('/');
    return { namespace, name, ready, desired, kind: 'Deployment', isRollingOut: false } as const;
  });
  expect(workloadGroupsOf(workloads)).toMatchObject([
    { name: 'c', shortage: 'all', readyCount: 1, workloads: [{ name: 'pay' }, { name: 'db' }] },
    { name: 'b', shortage: 'some', readyCount: 1, workloads: [{ name: 'api' }, { name: 'web' }] },
    { name: 'a', shortage: 'none', readyCount: 1 },
  ]);
});
