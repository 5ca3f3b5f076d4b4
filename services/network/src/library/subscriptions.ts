/**
 * Passes the members' values to the listeners of the program. A listener runs outside the steps of the engine, so the
 * listener may publish, subscribe, stop or throw.
 */
import { decodeTopics, kinds, type NodeId, topicsKind, type TopicValue } from '@starling/gossip';
import type { Scheduler, Task } from '@starling/runtime';
import type { MemberList } from '../members/member-list.js';
import type { Member, Message } from './api.js';
import { checkTopic } from './own-topics.js';

export interface SubscriptionsOptions {
  readonly members: Pick<MemberList, 'get' | 'onRecord' | 'recordOf' | 'states'>;
  readonly scheduler: Pick<Scheduler, 'after'>;
  readonly onError: (error: Error) => void;
}

interface Subscription {
  readonly topic: string;
  readonly listener: (message: Message) => unknown;
  /** The incarnation and the version of each member's last delivered value. A repeated record delivers nothing. */
  readonly delivered: Map<NodeId, string>;
}

export class Subscriptions {
  readonly #options: SubscriptionsOptions;
  readonly #subscriptions = new Set<Subscription>();
  /** The members that may have a value that some listener has not got. */
  readonly #changed = new Set<NodeId>();
  #plannedDelivery: Task | null = null;

  constructor(options: SubscriptionsOptions) {
    this.#options = options;
    // A value waits for the descriptor of its member, which has the member's name.
    for (const kind of [topicsKind, kinds.descriptor]) options.members.onRecord(kind, (id) => this.#planDelivery(id));
  }

  /** Returns the function that ends the subscription. @throws TypeError or RangeError */
  add(topic: string, listener: Subscription['listener']): () => void {
    checkTopic(topic);
    if (typeof listener !== 'function') throw new TypeError(`The listener of "${topic}" must be a function.`);
    const subscription = { topic, listener, delivered: new Map() };
    this.#subscriptions.add(subscription);
    for (const { id } of this.#options.members.states()) this.#planDelivery(id);
    return () => void this.#subscriptions.delete(subscription);
  }

  forget(id: NodeId): void {
    for (const { delivered } of this.#subscriptions) delivered.delete(id);
  }

  clear(): void {
    this.#subscriptions.clear();
  }

  #planDelivery(id: NodeId): void {
    if (this.#subscriptions.size === 0) return;
    this.#changed.add(id);
    this.#plannedDelivery ??= this.#options.scheduler.after(0, () => {
      const changed = [...this.#changed];
      this.#changed.clear();
      this.#plannedDelivery = null;
      for (const origin of changed) this.#deliverValuesOf(origin);
    });
  }

  #deliverValuesOf(id: NodeId): void {
    const { members } = this.#options;
    const record = members.recordOf(id, topicsKind);
    const origin = record && members.get(id);
    if (record === null || origin === null) return;
    const values = decodeTopics(record.payload) ?? [];
    // A listener may end other subscriptions, or add subscriptions, which get their values in a later turn.
    for (const subscription of [...this.#subscriptions]) {
      const value = values.find(({ topic }) => topic === subscription.topic);
      if (value !== undefined && this.#subscriptions.has(subscription))
        this.#deliver(subscription, origin, record.incarnation, value);
    }
  }

  #deliver(
    { listener, delivered }: Subscription,
    origin: Member,
    incarnation: number,
    { topic, version, value }: TopicValue,
  ): void {
    const stamp = `${incarnation}/${version}`;
    if (delivered.get(origin.id) === stamp) return;
    delivered.set(origin.id, stamp);
    const report = (cause: unknown): void => {
      const reason = cause instanceof Error ? `: ${cause.message}` : '.';
      this.#options.onError(new Error(`A listener of "${topic}" has failed${reason}`, { cause }));
    };
    try {
      // The listener gets copies, because a changed byte would damage the signed bundle that this member relays.
      const message = { origin: { ...origin, labels: { ...origin.labels } }, value: Uint8Array.from(value) };
      Promise.resolve(listener(message)).catch(report);
    } catch (error) {
      report(error);
    }
  }
}
