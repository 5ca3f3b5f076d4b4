/** The functions of features that the core calls for findings of any kind. node-features.ts passes them to the core. */
import type { RecordAdvisers } from './core/findings/findings.ts';
import { endOfServiceAlert } from './core/incidents/service-alerts.ts';
import { withKubernetesClusters } from './kubernetes/common/finding-clusters.ts';
import { endOfWorkload } from './kubernetes/workloads/watched-workloads.ts';
import { agreedEntrances } from './records/entrances/agreed.ts';
import { withOwners } from './kubernetes/common/finding-owners.ts';

export const recordAdvisers: RecordAdvisers = {
  withOwners,
  withClusters: withKubernetesClusters,
  endOfSubject: (vanished, view) => endOfServiceAlert(vanished, view) ?? endOfWorkload(vanished, view),
  discoveredChecks: (view) => agreedEntrances(view).watchedNames,
};
