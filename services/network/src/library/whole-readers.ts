/** Tracks the members that read topics, but not their changes. These are the programs of 0.9.0 (PROTOCOL 4.28). */
import { decodeCapabilities, kinds, type NodeId, topicChangesKind, topicsKind } from '@starling/gossip';
import type { MemberList } from '../members/member-list.ts';

/** Returns the function that tells whether such a member is present. Calls `onFound` when such a member appears. */
export function watchWholeReaders(
  members: Pick<MemberList, 'get' | 'onChange' | 'onRecord' | 'recordOf'>,
  onFound: () => void,
): () => boolean {
  const readers = new Set<NodeId>();
  const review = (id: NodeId): void => {
    const state = members.get(id)?.state;
    const record = state === 'failed' || state === 'left' ? null : members.recordOf(id, kinds.capabilities);
    const read = (record && decodeCapabilities(record.payload))?.kinds ?? [];
    if (!read.includes(topicsKind) || read.includes(topicChangesKind)) return void readers.delete(id);
    if (!readers.has(id)) onFound();
    readers.add(id);
  };
  members.onChange(review);
  members.onRecord(kinds.capabilities, review);
  return () => readers.size > 0;
}
