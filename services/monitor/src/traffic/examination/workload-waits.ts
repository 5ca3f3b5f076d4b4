/** Lets the usual waits of a workload follow its pods, so that a hang is explained also just after a pod has moved. */
import { dayMs } from '@starling/contract';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { openUsualValues, type UsualValue } from '../common/usual-values.ts';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import { workloadUnitOf } from '../../machine/unit-names.ts';
import { podEdgesKind } from '../../records/kubernetes/pod-edges.ts';
import { type PortLoad, usualWaitsKind, waitLimits, type WorkloadWaits } from './record.ts';
import type { Baselines, InheritedEdgesOf } from './saved-waits.ts';
import type { UsualEdge } from './usual-waits.ts';

const publishIntervalMs = 60_000;

export const workloadWaitsFile: StateDeclaration<readonly UsualValue<readonly PortLoad[]>[]> = {
  name: 'workload-waits.json',
  maxBytes: 2 ** 20,
  content: 'usual waits of the workloads of the cluster',
  hasMeasurements: true,
  schema: stored.list(
    stored.object({
      name: stored.text,
      usual: stored.list(
        stored.object({ port: stored.integer, waiting: stored.number, slow: stored.number, longestMs: stored.number }),
      ),
      atMs: stored.time,
    }),
  ),
};

export async function openWorkloadWaits(
  context: FeatureContext & Needs<'handOver'>,
  scope: string,
): Promise<InheritedEdgesOf> {
  const usualOf = await openUsualValues(context, scope, {
    file: workloadWaitsFile,
    kind: usualWaitsKind,
    valuesOf: ({ workloads, atMs }) => workloads.map((workload) => ({ ...workload, atMs })),
    rankOf: (loads) => loads.reduce((sum, { longestMs }) => sum + longestMs, 0),
  });
  // The table of a pod shows a wait only at the server's end.
  return (unit) => usualOf(unit)?.usual.map(({ port, ...load }) => ({ end: { unit, side: 'server', port }, load }));
}

/** Keeps publishing the baselines of the workloads that have a pod on this machine. */
export function publishWorkloadWaits(context: FeatureContext, baselines: Baselines): void {
  const { network, self, clock, scheduler } = context;
  scheduler.every(publishIntervalMs, () => {
    const nowMs = clock.now().wallMs;
    const present = new Set(network.record(podEdgesKind, self.id)?.map(({ owner }) => workloadUnitOf(owner)));
    const workloads = baselines
      .toSaved(nowMs)
      .places.filter(({ place, edges }) => present.has(place) && edges.length <= waitLimits.ports)
      .slice(0, waitLimits.workloads)
      .map(({ place, edges }): WorkloadWaits => ({ name: place, usual: edges.map(roundedLoadOf) }));
    context.publish(usualWaitsKind, { atMs: nowMs - (nowMs % dayMs), workloads });
  });
}

/** A standing wait is longer in every sample. Its length is rounded up to a power of two, so that the record rarely changes. */
function roundedLoadOf({ end, load }: UsualEdge): PortLoad {
  return { port: end.port, ...load, longestMs: 2 ** Math.ceil(Math.log2(load.longestMs)) };
}
