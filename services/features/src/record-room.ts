/**
 * Computes the room for optional records, which shrink when a node's records near their total size limit (PROTOCOL
 * 4.2).
 */
import { limits } from '@starling/gossip/format';
import type { FeatureContext } from './feature.js';
import type { RecordKind } from './record-kind.js';
import * as listedKinds from './record-kinds.js';

/** These kinds only refine or extend the history, so a node shortens or omits them when it has no room. */
const historyKinds: readonly string[] = ['recap-detail', 'month', 'year'];
/** The list of expectations is shortened too, but it gets its room before the history. */
export const yieldingKinds: readonly string[] = [...historyKinds, 'expectations'];

/**
 * Returns the bytes that this node's other records leave free. This function encodes all these records, so call it
 * rarely.
 */
export function roomForYieldingRecords({ network, self }: Pick<FeatureContext, 'network' | 'self'>): number {
  let bytes = limits.maxOriginBytes - 2 * limits.maxBundleBytes;
  for (const kind of Object.values<RecordKind>(listedKinds)) {
    const value = historyKinds.includes(kind.name) ? undefined : network.record(kind, self.id);
    if (value !== undefined) bytes -= kind.encode(value).length;
  }
  return bytes;
}
