/**
 * Reports crashing, CPU-throttled and evicted pods on a Kubernetes machine (docs/monitor/kubernetes.md).
 *
 * Listing all pods from the Kubernetes API would be expensive. The
 * node therefore inspects its own machine twice a minute. The names of the kubelet's log files show how often each
 * container has restarted, and cgroups show CPU throttling. Evictions come from Kubernetes events.
 *
 *     node-2: shop/web-1 (main) crashes in a loop
 *
 * By default these findings send no notification, because they usually concern the application's owner and not the
 * cluster's operator.
 */
import { inTurns } from '@starling/contract';
import type { Feature } from '../../core/feature/feature.ts';
import { containerFindings, reviewLimitKills } from './findings.ts';
import { type ContainerProblem, containersKind } from './record.ts';
import { RestartTracker } from './restarts.ts';
import { containerSettings } from '../../platform/kubernetes/settings.ts';
import { ThrottlingTracker } from './throttling.ts';
import { derived } from '../../platform/derived.ts';

const scanIntervalMs = 30_000;

export const containersFeature: Feature<typeof containerSettings> = {
  settings: containerSettings,
  start: ({ settings: { containers }, machine, clock, publish, scheduler }) => {
    const presenting = { findings: derived(containerFindings), review: reviewLimitKills };
    if (containers === 'off') return presenting;
    const restarts = new RestartTracker(machine);
    const throttling = new ThrottlingTracker(machine);
    let previous: readonly ContainerProblem[] = [];
    const scan = (): void => {
      const { monotonicMs, wallMs } = clock.now();
      const problemsOf = (fault: ContainerProblem['fault'], names: readonly string[]): ContainerProblem[] =>
        [...new Set(names)]
          .map((name) => {
            const known = previous.find((problem) => problem.fault === fault && problem.name === name);
            return known ?? { fault, name, sinceMs: Math.round(wallMs) };
          })
          .sort((a, b) => a.sinceMs - b.sinceMs || (a.name < b.name ? -1 : 1));
      const workloads = machine.inventory().workloads();
      if (workloads === null) return;
      const problems = machine.reads.attempt('crashing and throttled containers', () => [
        ...problemsOf('crash-loop', restarts.scan(monotonicMs)),
        ...problemsOf('throttled', throttling.scan(workloads, monotonicMs)),
      ]);
      if (problems === null) return;
      previous = problems;
      // The oldest problem of each fault comes first, so that a cut record keeps both findings.
      publish(containersKind, {
        isNotifying: containers === 'notify',
        problems: inTurns(problems, ({ fault }) => fault),
      });
    };
    scheduler.after(0, scan);
    scheduler.every(scanIntervalMs, scan);
    return presenting;
  },
};
