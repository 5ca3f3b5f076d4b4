/** Delivery figures, counted from the events of the nodes and from the messages on the wire. */
import { type Channel, type EngineEvent, kinds } from '@starling/gossip';
import { Histogram } from './histogram.ts';
import { messageLabel } from './message-builders.ts';
import type { SimulatedLink, SimulatedNode } from './simulated-node.ts';
import type { Views } from './views.ts';
import type { Watcher } from './watcher.ts';
import type { World } from './world.ts';

/** A sample that has not reached every node yet. */
interface SampleDelivery {
  readonly publishedAtMs: number;
  readonly expected: number;
  delivered: number;
}

export class DeliveryStatistics implements Watcher {
  readonly #world: World;
  readonly #views: Views;
  /** By number of the origin, then by sequence, for its newest incarnation. */
  readonly #deliveries: { incarnation: number; bySequence: (SampleDelivery | undefined)[] }[] = [];
  /** By node and origin: when the newest stored record was published. */
  readonly #newest: number[][] = [];
  readonly hops = new Histogram(64);
  readonly to99Ms = new Histogram(60_000);
  readonly to100Ms = new Histogram(60_000);
  /** Bundles merged from others in the whole run, and since measuring began. */
  merges = 0;
  deliveries = 0;
  duplicates = 0;
  /** Samples counted, the deliveries expected of them and made. */
  samples = 0;
  expected = 0;
  delivered = 0;
  complete = 0;
  readonly bytesByKind = new Map<string, number>();
  rejections = new Map<string, number>();
  limitsReached = new Map<string, number>();
  #sinceMs = Number.POSITIVE_INFINITY;
  #untilMs = Number.POSITIVE_INFINITY;
  #running = 0;
  #nodeMs = 0;
  #countedAtMs = 0;

  constructor(world: World, views: Views) {
    this.#world = world;
    this.#views = views;
  }

  /** Starts counting. */
  begin(): void {
    this.#sinceMs = this.#world.nowMs;
    this.#countedAtMs = this.#world.nowMs;
  }

  /** Later samples may not arrive before the run ends. */
  stopCountingSamples(): void {
    this.#untilMs = this.#world.nowMs;
  }

  get nodeHours(): number {
    this.#addNodeTime();
    return this.#nodeMs / 3_600_000;
  }

  onLifecycle(_node: SimulatedNode, change: 'started' | 'crashed' | 'leaving' | 'departed'): void {
    this.#addNodeTime();
    if (change === 'started') this.#running += 1;
    else if (change !== 'leaving') this.#running -= 1;
  }

  #addNodeTime(): void {
    const { nowMs } = this.#world;
    if (nowMs <= this.#sinceMs) return;
    this.#nodeMs += (nowMs - this.#countedAtMs) * this.#running;
    this.#countedAtMs = nowMs;
  }

  onSend(_node: SimulatedNode, _link: SimulatedLink, _channel: Channel, bytes: Uint8Array): void {
    if (this.#world.nowMs < this.#sinceMs) return;
    const kind = messageLabel(bytes);
    this.bytesByKind.set(kind, (this.bytesByKind.get(kind) ?? 0) + bytes.length);
  }

  onEvent(node: SimulatedNode, event: EngineEvent): void {
    switch (event.type) {
      case 'bundle-merged':
        if (event.path === 'own') this.#onPublished(event);
        else this.#onDelivered(node, event);
        return;
      case 'duplicate-received':
        if (this.#world.nowMs >= this.#sinceMs) this.duplicates += 1;
        return;
      case 'bundle-rejected':
        if (node.attack === null) increase(this.rejections, event.reason);
        return;
      case 'limit-reached':
        if (node.attack === null) increase(this.limitsReached, event.limit);
        return;
      default:
    }
  }

  /** The number of pairs of node and origin whose newest record is older than this, milliseconds. */
  stale(maxAgeMs: number): number {
    const running = this.#world.nodes.filter((node) => node.isRunning && node.attack === null);
    let stale = 0;
    for (const origin of running) {
      if (origin.role === 'silent') continue;
      const number = this.#views.numberOf(origin.key.id);
      for (const node of running)
        if (node !== origin && this.#world.nowMs - (this.#newest[node.index]?.[number] ?? 0) > maxAgeMs) stale += 1;
    }
    return stale;
  }

  #onPublished(event: Extract<EngineEvent, { type: 'bundle-merged' }>): void {
    const number = this.#views.numberOf(event.origin);
    const { incarnation, sequence } = event.bundle;
    const { nowMs } = this.#world;
    let known = this.#deliveries[number];
    if (known === undefined || known.incarnation !== incarnation) {
      known = { incarnation, bySequence: [] };
      this.#deliveries[number] = known;
    }
    if (nowMs < this.#sinceMs || nowMs >= this.#untilMs || !event.kinds.includes(kinds.sample)) return;
    const delivery = { publishedAtMs: nowMs, expected: this.#running - 1, delivered: 0 };
    known.bySequence[sequence] = delivery;
    this.samples += 1;
    this.expected += delivery.expected;
  }

  #onDelivered(node: SimulatedNode, event: Extract<EngineEvent, { type: 'bundle-merged' }>): void {
    this.merges += 1;
    if (this.#world.nowMs >= this.#sinceMs) {
      this.deliveries += 1;
      this.hops.add(event.hops);
    }
    const number = this.#views.numberOf(event.origin);
    (this.#newest[node.index] ??= [])[number] = this.#world.nowMs - event.ageMs;
    const known = this.#deliveries[number];
    if (known === undefined || known.incarnation !== event.bundle.incarnation) return;
    const delivery = known.bySequence[event.bundle.sequence];
    if (delivery === undefined) return;
    delivery.delivered += 1;
    this.delivered += 1;
    if (delivery.delivered === Math.ceil(0.99 * delivery.expected))
      this.to99Ms.add(this.#world.nowMs - delivery.publishedAtMs);
    if (delivery.delivered !== delivery.expected) return;
    this.complete += 1;
    this.to100Ms.add(this.#world.nowMs - delivery.publishedAtMs);
    known.bySequence[event.bundle.sequence] = undefined;
  }
}

function increase(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
