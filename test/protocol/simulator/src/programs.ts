/** Plays the library in every node: broadcasts numbered events, and checks that each arrives once and in order, or after a gap. */
import { decodeEvents, type EngineEvent, eventBytes, eventLimits, type NodeId } from '@starling/gossip';
import type { Run } from './run.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { Watcher } from './watcher.ts';

const topic = 'keys';

interface Sender {
  readonly node: SimulatedNode;
  readonly valueBytes: number;
  /** When each event was broadcast. Events are numbered from 0 across all lives of the sender. */
  readonly broadcastAtMs: number[];
  /** The events below this number have left the queue, or were lost with the process. */
  taken: number;
  isWaiting: boolean;
  isActive: boolean;
}

/** What one process has got from one sender. */
interface Progress {
  /** The number of the last event; -1 before the first event. */
  last: number;
  /** The process must get the events from this number on, since it had joined when they were broadcast. */
  requiredFrom: number;
  hasGap: boolean;
}

export class Programs implements Watcher {
  deliveries = 0;
  gaps = 0;
  /** The longest time from a broadcast to its delivery. */
  longestDelayMs = 0;
  /** The nodes that have named each origin as beyond its budget. */
  readonly namedBy = new Map<NodeId, Set<SimulatedNode>>();
  readonly #run: Run;
  readonly #senders = new Map<NodeId, Sender>();
  readonly #progress = new Map<SimulatedNode, Map<Sender, Progress>>();
  readonly #joined = new Set<SimulatedNode>();
  /** All nodes share the bytes of a batch, so each batch is decoded once. */
  readonly #numbers = new WeakMap<ArrayBufferLike, readonly number[]>();

  constructor(run: Run) {
    this.#run = run;
    run.world.watch(this);
    run.world.promptCreditBytes = 4_096;
  }

  /** Lets the node broadcast until `stop`. Like a caller that awaits `broadcast`, the node pauses while a whole batch waits. */
  send(node: SimulatedNode, perSecond: number, valueBytes: number): void {
    const { world, random } = this.#run;
    const sender: Sender = { node, valueBytes, broadcastAtMs: [], taken: 0, isWaiting: false, isActive: true };
    this.#senders.set(node.key.id, sender);
    for (const receiver of this.#joined) this.#progressOf(receiver, sender).requiredFrom = 0;
    const batchSize = Math.floor(eventLimits.batchBytes / eventBytes(topic.length, valueBytes));
    const broadcast = (): void => {
      if (!sender.isActive) return;
      const canSend = node.isRunning && !node.leaving && world.nowMs >= node.pausedUntilMs;
      if (canSend && sender.broadcastAtMs.length - sender.taken < batchSize) {
        sender.broadcastAtMs.push(world.nowMs);
        if (!sender.isWaiting) world.give(node, { type: 'turn-wanted' });
        sender.isWaiting = true;
      }
      world.schedule(world.nowMs + (2_000 * random()) / perSecond, broadcast, node);
    };
    world.schedule(world.nowMs + (1_000 * random()) / perSecond, broadcast, node);
  }

  stop(): void {
    for (const sender of this.#senders.values()) sender.isActive = false;
  }

  /** Ends the process as `network.stop` does: the accepted events precede the farewell. */
  leave(node: SimulatedNode): void {
    const { world } = this.#run;
    world.schedule(world.nowMs, () => {
      this.#submit(node);
      world.schedule(world.nowMs + 1, () => world.leave(node, false));
    });
  }

  /** Returns the number of events that each sender has passed to its engine. */
  sentCounts(): number[] {
    return [...this.#senders.values()].map(({ taken }) => taken);
  }

  /** Advances the time, and notes after each second which processes have joined. */
  advance(seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      this.#run.advance(1);
      for (const node of this.#run.world.nodes) {
        if (this.#joined.has(node) || node.engine?.knowsAllMembers() !== true) continue;
        this.#joined.add(node);
        for (const sender of this.#senders.values())
          this.#progressOf(node, sender).requiredFrom = sender.broadcastAtMs.length;
      }
    }
  }

  /** Fails the run if a running member lacks the last event of a sender, and has reported no gap since its own last event. */
  checkComplete(): void {
    for (const node of this.#joined)
      for (const sender of this.#senders.values())
        this.#checkNoSilentLoss(node, sender, sender.broadcastAtMs.length, 'at the end');
  }

  onLifecycle(node: SimulatedNode, change: 'started' | 'crashed' | 'leaving' | 'departed'): void {
    if (change === 'started') return;
    this.#joined.delete(node);
    this.#progress.delete(node);
    const sender = this.#senders.get(node.key.id);
    if (sender === undefined || change === 'leaving') return;
    sender.taken = sender.broadcastAtMs.length;
    sender.isWaiting = false;
  }

  onEvent(node: SimulatedNode, event: EngineEvent): void {
    const { world } = this.#run;
    if (event.type === 'turn-granted') world.schedule(world.nowMs, () => this.#submit(node), node);
    if (event.type === 'budget-exceeded')
      this.namedBy.set(event.origin, (this.namedBy.get(event.origin) ?? new Set()).add(node));
    if (event.type !== 'events-received' && event.type !== 'events-missed') return;
    const sender = this.#senders.get(event.origin);
    if (sender === undefined) return;
    if (event.type === 'events-received') return this.#onBatch(node, sender, this.#numbersIn(event.batch));
    this.gaps += 1;
    this.#progressOf(node, sender).hasGap = true;
  }

  #submit(node: SimulatedNode): void {
    const sender = this.#senders.get(node.key.id);
    if (sender === undefined) return;
    const events = sender.broadcastAtMs.slice(sender.taken).map((_, index) => {
      const value = new Uint8Array(sender.valueBytes);
      new DataView(value.buffer).setUint32(0, sender.taken + index);
      return { topic, value };
    });
    sender.taken += events.length;
    sender.isWaiting = false;
    if (events.length > 0) this.#run.world.give(node, { type: 'events-submitted', events });
  }

  #numbersIn(batch: Uint8Array): readonly number[] {
    const numbers =
      this.#numbers.get(batch.buffer) ??
      (decodeEvents(batch) ?? []).map(({ value }) => new DataView(value.buffer, value.byteOffset).getUint32(0));
    this.#numbers.set(batch.buffer, numbers);
    return numbers;
  }

  #onBatch(node: SimulatedNode, sender: Sender, numbers: readonly number[]): void {
    const { world, invariants } = this.#run;
    const progress = this.#progressOf(node, sender);
    for (const number of numbers) {
      if (number <= progress.last)
        invariants.fail(`node ${node.index} got event ${number} of node ${sender.node.index} after ${progress.last}`);
      this.#checkNoSilentLoss(node, sender, number, `before event ${number}`);
      progress.last = number;
      progress.hasGap = false;
    }
    this.deliveries += numbers.length;
    this.longestDelayMs = Math.max(this.longestDelayMs, world.nowMs - (sender.broadcastAtMs[numbers[0] ?? 0] ?? 0));
  }

  #checkNoSilentLoss(node: SimulatedNode, sender: Sender, upTo: number, when: string): void {
    const { last, requiredFrom, hasGap } = this.#progressOf(node, sender);
    const next = last >= 0 ? last + 1 : requiredFrom;
    if (next < upTo && !hasGap)
      this.#run.invariants.fail(`node ${node.index} silently lacks event ${next} of node ${sender.node.index} ${when}`);
  }

  #progressOf(node: SimulatedNode, sender: Sender): Progress {
    const ofNode = this.#progress.get(node) ?? new Map<Sender, Progress>();
    const progress = ofNode.get(sender) ?? { last: -1, requiredFrom: Number.POSITIVE_INFINITY, hasGap: false };
    this.#progress.set(node, ofNode.set(sender, progress));
    return progress;
  }
}
