/** The functions of features that the core calls for findings of any kind. node-features.ts passes them to the core. */
import type { RecordAdvisers } from './core/findings/findings.js';
import { withKubernetesClusters } from './kubernetes/common/finding-clusters.js';
import { endOfWorkload } from './kubernetes/workloads/watched-workloads.js';
import { agreedEntrances } from './records/entrances/agreed.js';
import { withOwners } from './kubernetes/common/finding-owners.js';

export const recordAdvisers: RecordAdvisers = {
  withOwners,
  withClusters: withKubernetesClusters,
  endOfSubject: endOfWorkload,
  discoveredChecks: (view) => agreedEntrances(view).watchedNames,
};
