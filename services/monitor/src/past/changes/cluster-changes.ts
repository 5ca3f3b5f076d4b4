/**
 * Lists the changes that the watchers of a Kubernetes cluster have seen. A machine only sees pods come and go, and so
 * cannot tell a rollout from a pod that was moved.
 */
import { groupBy } from '@starling/contract';
import type { FinderView } from '../../core/findings/finder.ts';
import { clusterNames } from '../../records/kubernetes/cluster-names.ts';
import { reportedClusters } from '../../records/kubernetes/reported-clusters.ts';
import { reportedMachines } from '../../records/kubernetes/reported-machines.ts';
import { readHistory, type WorkloadReport } from '../../records/kubernetes/workloads-record.ts';
import type { PlacedChange } from './change-types.ts';

/** A rollout whose end is not reported counts as running for this long. */
const maxRolloutMs = 15 * 60_000;
/** Only the latest rollout of a workload has a reported end. An earlier rollout counts as having run for this long. */
const usualRolloutMs = 60_000;
/** A watcher dates a change at its previous round, and Kubernetes needs a moment to apply the change. */
const applyMs = 10_000;
/** The kubelet renews the files of a ConfigMap in a running pod within this time. A NetworkPolicy spares open connections for about as long. */
const configMapMs = 2 * 60_000;
/** The report of a rollout or a stop, and the report of its changed fields, are at most this far apart. */
const sameChangeMs = 35_000;
/** The reports of one round of the watchers are at most this far apart. */
const sameRoundMs = 5_000;

/** Returns the changes of workloads, Services and Ingresses, which belong to no machine, and the cordons of machines. */
export function clusterChanges(view: FinderView): PlacedChange[] {
  const clusters = reportedClusters(view).filter(({ access }) => access === 'listed');
  // Several watchers have agreed on each change, so the node that applies their quorum stands as the signer.
  const signer = view.asOf.node;
  const ofObjects = clusters.flatMap(({ scope, reports }) =>
    [...groupBy(reports, ({ name }) => name).values()]
      .flatMap((own) => changesOfObject(own, signer))
      .map((change) => ({ ...change, kubernetesCluster: clusterNames(view).get(scope) })),
  );
  const ofMachines = reportedMachines(view).flatMap(({ state, name, sinceMs, nodes }): PlacedChange[] =>
    state === 'cordoned' || state === 'uncordoned'
      ? nodes.map(({ id }) => ({ type: state, atMs: sinceMs, subject: name, detail: '', others: 0, node: id, signer }))
      : [],
  );
  return [...ofObjects, ...ofMachines];
}

/** @param reports the reports about the objects of one name */
export function changesOfObject(reports: readonly WorkloadReport[], signer: string): PlacedChange[] {
  const { name, events, changes, settledAtMs = 0, revisions } = readHistory(reports);
  const common = { subject: name, others: 0, node: null, signer };
  const latestRolloutMs = events.find(({ type }) => type === 'rollout')?.atMs ?? 0;
  const endOfRollout = (atMs: number): number => {
    if (latestRolloutMs - atMs > sameChangeMs) return Math.min(latestRolloutMs, atMs + usualRolloutMs);
    return Math.min(atMs + maxRolloutMs, settledAtMs >= atMs ? settledAtMs : Infinity);
  };
  const declared = changes.map(({ atMs, change }): PlacedChange => {
    const { type, kind, text } = change;
    const isRollout = type === 'rollout' || type === 'restarted';
    const endMs = isRollout
      ? endOfRollout(atMs)
      : atMs + (kind === 'ConfigMap' || kind === 'NetworkPolicy' ? configMapMs : applyMs);
    return { type, atMs, endMs, detail: text, ...common, declared: change };
  });
  const plain = events.flatMap(({ type, atMs, detail = '' }): PlacedChange | [] => {
    const detailedTypes: string[] = { rollout: ['rollout', 'restarted'], stopped: ['stopped'], scaled: [] }[type];
    const isDetailed = declared.some(
      (other) => detailedTypes.includes(other.type) && Math.abs(other.atMs - atMs) <= sameChangeMs,
    );
    const endMs = type === 'rollout' ? endOfRollout(atMs) : atMs;
    return isDetailed ? [] : { type, atMs, endMs, detail, ...common };
  });
  const listed = [...declared, ...plain];
  // Later rollouts replace the reports of an earlier rollout. The end of its revision then stands for that rollout.
  const displaced = revisions.flatMap(({ untilMs: atMs }): PlacedChange | [] => {
    const isListed = listed.some(
      (other) => ['rollout', 'restarted'].includes(other.type) && Math.abs(other.atMs - atMs) <= sameRoundMs,
    );
    return isListed ? [] : { type: 'rollout', atMs, endMs: endOfRollout(atMs), detail: '', ...common };
  });
  return [...listed, ...displaced].map((change) =>
    change.type === 'rollout' && revisions.length > 0 ? { ...change, revisions } : change,
  );
}
