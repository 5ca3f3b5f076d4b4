/**
 * A follower remembers what one listener of the program has got. Given a member's present state, the follower passes the
 * difference to its listener. So a listener is right after any event, whichever events were merged or missed.
 */
import type { NodeId, TopicValue } from '@starling/gossip';
import type { Member, MemberChange, Message } from './api.ts';

/** What is known of a listed member now. */
export interface Present {
  readonly member: Member;
  readonly incarnation: number;
  /** Null while a part of the member's values has not arrived. */
  readonly values: readonly TopicValue[] | null;
}

/** Calls a listener at most once. `present` is null for a member that is not listed. */
export type Follower = (id: NodeId, present: Present | null) => unknown;

interface Delivered {
  readonly member: Member;
  /** Differs whenever the listener needs another call. */
  readonly stamp: string;
}

export function followTopic(topic: string, listener: (message: Message) => unknown): Follower {
  const delivered = new Map<NodeId, Delivered>();
  return (id, present) => {
    if (present?.values === null) return undefined;
    const last = delivered.get(id);
    const found = present?.values.find((value) => value.topic === topic);
    if (present === null || found === undefined || found.value.length === 0) {
      delivered.delete(id);
      return last && listener({ origin: copyOf(present?.member ?? asRemoved(last.member)), value: new Uint8Array() });
    }
    const stamp = `${present.incarnation}/${found.version}`;
    delivered.set(id, { member: present.member, stamp });
    if (stamp === last?.stamp) return undefined;
    // The listener gets a copy, because a changed byte would damage the signed bundle that this member relays.
    return listener({ origin: copyOf(present.member), value: Uint8Array.from(found.value) });
  };
}

export function followMembers(listener: (member: Member, change: MemberChange) => unknown): Follower {
  const delivered = new Map<NodeId, Delivered>();
  return (id, present) => {
    const last = delivered.get(id);
    if (present === null) {
      delivered.delete(id);
      return last && listener(copyOf(asRemoved(last.member)), 'removed');
    }
    const { member, incarnation } = present;
    const stamp = JSON.stringify([member, incarnation]);
    if (stamp === last?.stamp) return undefined;
    delivered.set(id, { member, stamp });
    return listener(copyOf(member), last === undefined ? 'added' : 'changed');
  };
}

/** A member can be removed while it runs, as by a revocation, and must not look alive in the last call. */
function asRemoved(member: Member): Member {
  return { ...member, state: member.state === 'suspect' || member.state === 'failed' ? 'failed' : 'left' };
}

export function copyOf(member: Member): Member {
  return { ...member, labels: { ...member.labels } };
}
