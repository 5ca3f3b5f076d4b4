/**
 * Lists the changes that the watchers of a Kubernetes cluster have seen. A machine only sees pods come and go, and so
 * cannot tell a rollout from a pod that was moved.
 */
import type { FinderView } from '../finder.js';
import { reportedMachines } from '../shared/kubernetes/reported-machines.js';
import { reportedClusters } from '../shared/kubernetes/workloads-record.js';
import type { PlacedChange } from './change-types.js';

export interface ClusterChanges {
  /** The rollouts and stops of workloads, which belong to no machine, and the cordons of machines. */
  readonly changes: readonly PlacedChange[];
  /** The nodes of the clusters whose workloads are watched. */
  readonly watchedNodes: ReadonlySet<string>;
}

export function clusterChanges(view: FinderView): ClusterChanges {
  const clusters = reportedClusters(view).filter(({ reports }) => reports.some(({ state }) => state === 'watched'));
  // Several watchers have agreed on each change, so the node that applies their quorum stands as the signer.
  const common = { detail: '', others: 0, signer: view.asOf.node };
  const ofWorkloads = clusters.flatMap(({ reports }) =>
    reports.flatMap(({ state, name, sinceMs }): PlacedChange | [] =>
      state === 'rollout' || state === 'stopped'
        ? { ...common, type: state, atMs: sinceMs, subject: name, node: null }
        : [],
    ),
  );
  const ofMachines = reportedMachines(view).flatMap(({ state, name, sinceMs, nodes }): PlacedChange[] =>
    state === 'cordoned' || state === 'uncordoned'
      ? nodes.map(({ id }) => ({ ...common, type: state, atMs: sinceMs, subject: name, node: id }))
      : [],
  );
  return {
    changes: [...ofWorkloads, ...ofMachines],
    watchedNodes: new Set(clusters.flatMap(({ members }) => members)),
  };
}
