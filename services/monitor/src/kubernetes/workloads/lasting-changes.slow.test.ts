import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { encodePages } from '../../../../telemetry/src/replicated/handover-payloads.ts';
import { formatState, parseState } from '../../../../telemetry/src/feature/state.ts';
import type { ClusterWorkload } from '../../platform/kubernetes/cluster.ts';
import { fact, readRevisions } from '../../records/kubernetes/workloads-record.ts';
import { ChangeLog } from './changes.ts';
import { DeclaredChanges } from './declared-changes.ts';
import { workloadChangesFile } from './lasting-changes.ts';
import { RevisionLog } from './revisions.ts';

const nowMs = 1_800_000_000_000;

/** Returns a Deployment whose image has a commit as its tag. */
function deployment(name: string, release: number, number: number = release): ClusterWorkload {
  const revision = createHash('sha256').update(`${name} ${release}`).digest('hex').slice(0, 12);
  const images = [{ container: 'app', reference: `ghcr.io/${name}:${revision}` }];
  return {
    name,
    kind: 'Deployment',
    desired: 1,
    ready: 1,
    isRollingOut: false,
    lacksPods: false,
    isPastDeadline: false,
    revision,
    revisionHistory: { latest: number, isOfTemplate: true, limit: 10 },
    declaration: {
      images,
      fields: {},
      manager: 'kubectl-set',
      managedAtMs: number,
      helmRelease: '',
      restartedAt: '',
      reads: [],
    },
  };
}

/** Rolls out each workload once, and returns the stored text, with the number of rollouts whose fields that text has. */
function storeRollouts(workloads: number): { text: string; rollouts: number } {
  const log = new ChangeLog();
  const reports = Array.from({ length: workloads }, (_, i) => `team-${i % 40}/service-${i}`).flatMap((name, i) => [
    fact(name, 'rollout', '', nowMs - i),
    fact(name, 'settled', '', nowMs - i),
    ...new DeclaredChanges().ofWorkload(deployment(name, 1), deployment(name, 2), nowMs - i, nowMs),
  ]);
  log.inherit(reports, nowMs);
  const text = formatState(workloadChangesFile, { scope: 'a', reports: log.all });
  const rollouts = parseState(workloadChangesFile, text).reports.filter(({ facts }) => facts?.change).length;
  return { text, rollouts };
}

it('the file holds a rollout of each of 1,000 workloads', () => {
  expect(storeRollouts(1_000).rollouts).toBe(1_000);
});

it('the rollouts of a larger cluster are cut to what can be stored and handed on', () => {
  const { text, rollouts } = storeRollouts(3_000);
  expect(rollouts).toBeGreaterThanOrEqual(1_000);
  expect(text.length).toBeLessThan(workloadChangesFile.maxBytes);
  expect(encodePages(text, true)).not.toBeNull();
});

it('an inherited change replaces no newer change, and must not lie in the future', () => {
  const log = new ChangeLog();
  for (const offsetMs of [0, -1_000, 3_600_000]) log.inherit([fact('a/b', 'rollout', '', nowMs + offsetMs)], nowMs);
  expect(log.all).toEqual([fact('a/b', 'rollout', '', nowMs)]);
});

it('a watcher that has inherited a revision gives the same way back as the watcher that saw the revision', () => {
  const first = new RevisionLog();
  const heir = new RevisionLog();
  const agreed = new ChangeLog();
  // The third revision is a further attempt, the fourth returns to the first template, and the fifth leaves it again.
  const numbers = [1, 2, 3, 1, 4].map((release, index) => {
    const atMs = nowMs + index * 60_000;
    const workloads = [deployment('shop/web', release, index + 1)];
    first.update(workloads, atMs - 2_000, atMs);
    const reports = first.report([], atMs).routine;
    if (index === 0) return '';
    if (index === 1) agreed.inherit(reports, atMs);
    heir.update(workloads, atMs - 2_000, atMs);
    heir.inherit(agreed.revisions);
    const [oldest] = readRevisions(heir.report([], atMs).routine);
    expect(oldest).toEqual(readRevisions(reports)[0]);
    return oldest?.difference.argument;
  });
  expect(numbers).toEqual(['', '1', '1', '', '4']);
});
