/** Names the sender of an event. An event outlives its sender, so the sender may no longer be listed. */
import { BoundedMap, limits, type NodeId } from '@starling/gossip';
import type { MemberList } from '../members/member-list.ts';
import type { Member } from './api.ts';

export function rememberEventOrigins(members: Pick<MemberList, 'onChange' | 'originOf'>): (id: NodeId) => Member {
  const lastListed = new BoundedMap<NodeId, Member>(limits.maxTombstones);
  const originOf = (id: NodeId): Member => {
    const member = members.originOf(id);
    return member.name === '' ? (lastListed.get(id) ?? member) : member;
  };
  members.onChange((id) => lastListed.set(id, originOf(id)));
  return originOf;
}
