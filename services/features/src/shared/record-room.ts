/**
 * A node's published records have a total size limit (PROTOCOL 4.2). This file computes the space left for the optional
 * records.
 */
import { limits } from '@starling/gossip/format';
import type { FeatureContext } from '../feature.js';
import type { RecordKind } from '../record-kind.js';
import * as listedKinds from '../record-kinds.js';

/**
 * The optional record types, which only add precision or length to the history. A node shortens or omits them when its
 * records would exceed their total size limit.
 */
const historyKinds: readonly string[] = ['recap-detail', 'month', 'year'];
/**
 * The record types that a node shortens when its records would exceed their total size limit. The history is shortened
 * first, and then the list of expected ports and mounts, and the reports about Kubernetes workloads.
 */
export const yieldingKinds: readonly string[] = [
  ...historyKinds,
  'expectations',
  'port-units',
  'suspicions',
  'workloads',
];

/**
 * Returns how many bytes of this node's total record size limit are left for its optional history records. Avoid
 * frequent calls, because each call encodes all the node's other records.
 */
export function roomForYieldingRecords({ network, self }: Pick<FeatureContext, 'network' | 'self'>): number {
  let bytes = limits.maxOriginBytes - 2 * limits.maxBundleBytes;
  for (const kind of Object.values<RecordKind>(listedKinds)) {
    const value = historyKinds.includes(kind.name) ? undefined : network.record(kind, self.id);
    if (value !== undefined) bytes -= kind.encode(value).length;
  }
  return bytes;
}
