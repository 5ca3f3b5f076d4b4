/**
 * Says how to return from a change. People paste the command at night, late or twice, so the command names a fixed state under
 * which a probe has passed (good-probes.ts), and never "the previous state". Without such a state, the command only lists the
 * history. Starling never runs these commands.
 */
import { inKubernetesCluster } from '@starling/contract';
import type { PlacedChange } from './change-types.ts';
import type { GoodProbes } from './good-probes.ts';
import { wayBackInCluster } from './way-back-cluster.ts';
import { wayBackOnHost } from './way-back-host.ts';
import type { WayBack } from './way-back-words.ts';

/** @param others the changes of the same machine, or of the clusters, up to the present */
export function wayBackOf(
  change: PlacedChange,
  others: readonly PlacedChange[],
  probes: GoodProbes,
): WayBack | undefined {
  const ofSubject = others
    .filter(
      ({ subject, kubernetesCluster }) => subject === change.subject && kubernetesCluster === change.kubernetesCluster,
    )
    .sort((a, b) => a.atMs - b.atMs);
  if (change.node !== null) return wayBackOnHost(change, ofSubject, probes);
  const wayBack = wayBackInCluster(change, ofSubject, probes);
  if (wayBack?.command === undefined) return wayBack;
  return { ...wayBack, command: inKubernetesCluster(wayBack.command, change.kubernetesCluster) };
}
