/**
 * Shows each changed member to the followers of the program's listeners. A listener runs outside the steps of the engine,
 * so the listener may publish, subscribe, stop or throw.
 */
import { currentTopics, type NodeId, topicChangesKind, topicsKind } from '@starling/gossip';
import type { Scheduler, Task } from '@starling/runtime';
import type { MemberList } from '../members/member-list.ts';
import type { Network } from './api.ts';
import { listenerError } from './error-listener.ts';
import { type Follower, followMembers, followTopic, type Present } from './followers.ts';
import { checkTopic } from './own-topics.ts';

export interface SubscriptionsOptions {
  readonly members: Pick<
    MemberList,
    'awaitsDescriptor' | 'get' | 'newestOf' | 'onChange' | 'onRecord' | 'recordOf' | 'states'
  >;
  readonly scheduler: Pick<Scheduler, 'after'>;
  readonly onError: (error: Error) => void;
}

export class Subscriptions {
  readonly #options: SubscriptionsOptions;
  /** What each follower follows, in the words of an error. */
  readonly #followers = new Map<Follower, string>();
  /** The members that may differ from what some listener has got. */
  readonly #changed = new Set<NodeId>();
  #plannedDelivery: Task | null = null;

  constructor(options: SubscriptionsOptions) {
    this.#options = options;
    options.members.onChange((id) => this.#planDelivery(id));
    for (const kind of [topicsKind, topicChangesKind]) options.members.onRecord(kind, (id) => this.#planDelivery(id));
  }

  /** Returns the function that ends the subscription. @throws TypeError or RangeError */
  add(topic: string, listener: Parameters<Network['subscribe']>[1]): () => void {
    checkTopic(topic);
    if (typeof listener !== 'function') throw new TypeError(`The listener of "${topic}" must be a function.`);
    return this.#follow(followTopic(topic, listener), `"${topic}"`);
  }

  /** Returns the function that ends the subscription. @throws TypeError */
  addMemberListener(listener: Parameters<Network['onMember']>[0]): () => void {
    if (typeof listener !== 'function') throw new TypeError('The listener of onMember must be a function.');
    return this.#follow(followMembers(listener), 'onMember');
  }

  clear(): void {
    this.#followers.clear();
  }

  #follow(follower: Follower, subject: string): () => void {
    this.#followers.set(follower, subject);
    for (const { id } of this.#options.members.states()) this.#planDelivery(id);
    return () => void this.#followers.delete(follower);
  }

  #planDelivery(id: NodeId): void {
    if (this.#followers.size === 0) return;
    this.#changed.add(id);
    this.#plannedDelivery ??= this.#options.scheduler.after(0, () => {
      const changed = [...this.#changed];
      this.#changed.clear();
      this.#plannedDelivery = null;
      for (const origin of changed) this.#deliver(origin);
    });
  }

  #deliver(id: NodeId): void {
    const present = this.#presentOf(id);
    // Wait for the labels of a restarted member, since its previous labels may name an address that no longer exists.
    if (present?.member.state === 'alive' && this.#options.members.awaitsDescriptor(id)) return;
    // A listener may end other subscriptions, or add subscriptions, which get their values in a later turn.
    for (const [follower, subject] of [...this.#followers]) {
      const report = (cause: unknown): void => this.#options.onError(listenerError(subject, cause));
      try {
        if (this.#followers.has(follower)) Promise.resolve(follower(id, present)).catch(report);
      } catch (error) {
        report(error);
      }
    }
  }

  #presentOf(id: NodeId): Present | null {
    const { members } = this.#options;
    const member = members.get(id);
    if (member === null) return null;
    const values = currentTopics(
      members.recordOf(id, topicsKind)?.payload,
      members.recordOf(id, topicChangesKind)?.payload,
    );
    return { member, incarnation: members.newestOf(id)?.bundle.incarnation ?? 0, values };
  }
}
