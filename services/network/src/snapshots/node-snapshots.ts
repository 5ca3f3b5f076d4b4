/** Sends the snapshots of a node. They are a node's only topics, and take turns like the topics of a program. */
import type { EngineEvent } from '@starling/gossip';
import { TaskGroup } from '@starling/runtime';
import { OwnTopics } from '../library/own-topics.ts';
import type { LocalMember, MemberResources } from '../local-member.ts';
import { SnapshotPublisher, type SnapshotSource } from './snapshot-publisher.ts';

export class NodeSnapshots {
  readonly #topics = new OwnTopics();
  readonly #member: LocalMember;
  readonly #publisher: SnapshotPublisher;

  constructor(resources: MemberResources, member: LocalMember, source: SnapshotSource) {
    const { identity, clock, scheduler, log } = resources;
    this.#member = member;
    this.#publisher = new SnapshotPublisher({
      self: identity.nodeId,
      source,
      topics: this.#topics,
      requestTurn: () => member.driver.feed({ type: 'turn-wanted' }),
      members: member.members,
      scrapePaceMs: () => member.engine.scrapePaceMs(),
      // The totals of text files and exporters outlast the node.
      followsEarlierRun: false,
      clock,
      scheduler: new TaskGroup(scheduler, (err) => log.error({ err }, 'A snapshot of the custom metrics has failed')),
    });
  }

  request(): void {
    this.#publisher.request();
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'turn-granted' && this.#topics.hasNews) this.#member.driver.feed(this.#topics.take());
    if (event.type === 'own-identity-conflict' && !event.repeated) this.#topics.repeatAll();
  }

  /** Sends the last snapshot without a turn, which relays tolerate before a farewell (PROTOCOL 7.15). */
  async finish(): Promise<void> {
    await this.#publisher.finish();
    if (this.#topics.hasNews) this.#member.driver.feed(this.#topics.takeLast());
  }
}
