/** Collects what the live nodes have published about the parts of their Kubernetes clusters. */
import type { NodeStatus } from '@starling/contract';
import type { FinderView } from '../../core/findings/finder.ts';
import { machinesKind } from '../../records/kubernetes/machines-record.ts';
import { emptyStrip } from '../../platform/probes/strip.ts';
import { localQuality, type Place } from '../../core/verdicts/verdict.ts';
import { allParts, clusterDetailsKind, type Part } from './details-record.ts';
import { type ClusterHealth, clusterHealthKind, clusterParts, type PublishedPart } from './record.ts';

/** The vote of one machine about one part. Its `sinceMs` and `quality` are by the clock of this node. */
export interface Observation
  extends Place, Pick<PublishedPart, 'reason' | 'strip'>, Pick<ClusterHealth, 'windowMs' | 'atMs'> {
  readonly part: Part;
  readonly phase: PublishedPart['state'];
  readonly node: NodeStatus;
  /** Identifies the node's Kubernetes cluster, since one Starling network can span several clusters. */
  readonly scope: string;
  readonly isNotifying: boolean;
}

/** Returns true if any live node reports a fault. This is much cheaper than calling `observationsOf`. */
export function hasFault({ nodes, record }: FinderView): boolean {
  return nodes.some(
    ({ id, state }) =>
      state === 'alive' &&
      (record(clusterHealthKind, id)?.parts.some((part) => part.state !== 'working') === true ||
        record(clusterDetailsKind, id)?.parts.some(
          (part) => part.state !== 'working' || part.quality.slow || part.quality.unreliable,
        )),
  );
}

export function observationsOf(view: FinderView): Observation[] {
  return view.nodes.flatMap((node) => {
    const health = node.state === 'alive' ? view.record(clusterHealthKind, node.id) : undefined;
    if (health === undefined) return [];
    const { windowMs, atMs } = health;
    const { isNotifying = false, parts = [] } = view.record(clusterDetailsKind, node.id) ?? {};
    const scope = view.record(machinesKind, node.id)?.scope ?? '';
    const toLocal = (unixMs: number): number => view.localTime(node.id, unixMs);
    return allParts.flatMap((part): Observation | [] => {
      const published = health.parts.find((one) => one.part === part);
      const details = parts.find((one) => one.part === part);
      const vote = (clusterParts as readonly Part[]).includes(part) ? published : details;
      if (vote === undefined) return [];
      const { state: phase, sinceMs } = vote;
      return {
        part,
        phase,
        state: phase === 'failing' || phase === 'failed' ? 'down' : 'up',
        sinceMs: toLocal(sinceMs || (details?.sinceMs ?? 0)),
        quality: localQuality(details?.quality, toLocal),
        reason: published?.reason ?? '',
        strip: published?.strip ?? emptyStrip,
        node,
        scope,
        isNotifying,
        windowMs,
        atMs,
      };
    });
  });
}
