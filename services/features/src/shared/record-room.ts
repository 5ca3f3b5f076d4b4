/**
 * A node's published records have a total size limit (PROTOCOL 4.2). This file computes the space left for the optional
 * records.
 */
import { limits } from '@starling/gossip/format';
import type { FeatureContext } from '../feature.js';
import type { RecordKind } from '../record-kind.js';
import * as listedKinds from '../record-kinds.js';

interface OwnRecords {
  readonly self: Pick<FeatureContext['self'], 'id'>;
  readonly network: Pick<FeatureContext['network'], 'record'>;
}

/**
 * The optional record types, which only add precision or length to the history. A node shortens or omits them when its
 * records would exceed their total size limit.
 */
const historyKinds: readonly string[] = ['recap-detail', 'month', 'year'];
/**
 * The record types that a node shortens when its records would exceed their total size limit. The history is shortened
 * first, and then the list of expected ports and mounts, and the reports about Kubernetes workloads and checks.
 */
export const yieldingKinds: readonly string[] = [
  ...historyKinds,
  'expectations',
  'dependencies',
  'served-ports',
  'port-units',
  'suspicions',
  'workloads',
  'check-quality',
  'check-totals',
];

/**
 * Returns how many bytes of this node's total record size limit are left for its optional history records. Avoid
 * frequent calls, because each call encodes all the node's other records.
 */
export function roomForYieldingRecords({ network, self }: OwnRecords): number {
  let bytes = limits.maxOriginBytes - 2 * limits.maxBundleBytes;
  for (const kind of Object.values<RecordKind>(listedKinds)) {
    const value = historyKinds.includes(kind.name) ? undefined : network.record(kind, self.id);
    if (value !== undefined) bytes -= kind.encode(value).length;
  }
  return bytes;
}

/** Returns the first items of a list, as many as fit into this node's records in place of the present record. */
export function fittingItems<Item>(
  context: OwnRecords,
  kind: RecordKind<readonly Item[]>,
  items: readonly Item[],
): readonly Item[] {
  const present = context.network.record(kind, context.self.id);
  const room = roomForYieldingRecords(context) + (present === undefined ? 0 : kind.encode(present).length);
  let fitting = items;
  while (fitting.length > 0 && kind.encode(fitting).length > room) fitting = fitting.slice(0, fitting.length >> 1);
  return fitting;
}
