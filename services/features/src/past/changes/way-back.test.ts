import { expect, it } from 'vitest';
import { noDetails } from '../../records/kubernetes/declared-change.js';
import { fact, type WorkloadReport } from '../../records/kubernetes/workloads-record.js';
import { changesOfObject } from './cluster-changes.js';
import { isSuperseded } from './selection.js';

function upgradeOf(workload: string, release: string, atMs: number): WorkloadReport {
  const change = { ...noDetails, type: 'rollout', kind: 'Deployment', undo: 'helm', manager: 'helm' } as const;
  return { ...fact(workload, 'changed', '', atMs), facts: { change: { ...change, argument: release } } };
}

it.each<[string, WorkloadReport, boolean]>([
  ['an autoscaler adds pods', fact('blog/web', 'scaled', 'from 2 to 4', 60_000), true],
  ['the same upgrade changes another workload', upgradeOf('blog/worker', 'blog', 5_000), true],
  ['another release is upgraded', upgradeOf('blog/db', 'db', 60_000), true],
  ['a later upgrade of the release changes another workload', upgradeOf('blog/worker', 'blog', 60_000), false],
  ['the workload is rolled out again', fact('blog/web', 'rollout', '', 60_000), false],
])('if %s, `helm rollback` still undoes an upgrade or not', (_case, later, isUndone) => {
  const changes = [upgradeOf('blog/web', 'blog', 0), later].flatMap((report) => changesOfObject([report], 'a'));
  expect(isSuperseded(changes[0]!, { get: () => changes })).toBe(!isUndone);
});
