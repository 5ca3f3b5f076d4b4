/**
 * Cluster details (kind 35): the quality of the parts in the cluster health record, and the states of further parts
 * (PROTOCOL 4.17).
 */
import { codecOf, field, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import { goodQuality, type Quality, qualityField } from '../../core/verdicts/quality.ts';
import { clusterParts, type PartHealth, partStates } from './record.ts';

/** The parts of the control plane, which only the elected watchers observe, by their Leases. */
export const leaseParts = ['writes', 'scheduler', 'controllers'] as const;
export const allParts = [...clusterParts, 'upstream-dns', 'kube-proxy', ...leaseParts] as const;

export type Part = (typeof allParts)[number];

export interface PartDetails {
  readonly part: Part;
  readonly state: PartHealth['state'];
  /** Unix time of the first failed probe or, while the state is `working`, of the first probe that passed again. */
  readonly sinceMs: number;
  readonly quality: Quality;
}

export interface ClusterDetails {
  /** Whether the faults that only this record shows cause notifications. */
  readonly isNotifying: boolean;
  readonly parts: readonly PartDetails[];
}

const partField = field.object<PartDetails>({
  part: field.oneOf(allParts),
  state: field.oneOf(partStates),
  sinceMs: field.time,
  quality: qualityField,
});

/**
 * @clause 4.17
 * The record has the `quality` (4.22) of the parts of kind 32, and the states of further parts. `writes` stands for the
 * Lease of the member's kubelet, `scheduler` for the scheduler's Lease, and `controllers` for the controller manager's
 * Lease. A Lease counts if it stands still for most members that list it. `writes` needs three members, if there are so
 * many. A reader takes the first entry of each part.
 * @see PartDetails, ClusterDetails
 */
export const clusterDetailsKind: RecordKind<ClusterDetails> = {
  name: 'cluster-details',
  number: kindNumbers['cluster-details'],
  priority: 'essential',
  isPublishedAtStart: true,
  summary:
    'Whether parts of the Kubernetes cluster are slow or lossy, and whether kube-proxy and the control plane work.',
  examples: [
    { isNotifying: false, parts: [] },
    {
      isNotifying: true,
      parts: [{ part: 'kube-proxy', state: 'failed', sinceMs: 1_795_521_600_000, quality: goodQuality }],
    },
  ],
  ...codecOf(
    field.object<ClusterDetails>({ isNotifying: field.boolean, parts: field.list(partField, allParts.length + 2) }),
  ),
};
