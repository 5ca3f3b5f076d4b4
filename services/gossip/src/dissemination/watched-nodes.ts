/**
 * Lets some nodes of a large network publish samples more often than the others (PROTOCOL 8.13): nodes whose details
 * are open on a page, and nodes whose conditions changed. Their ids are published, so that each of them can compute its
 * share of the rate. The same record asks idle nodes for live samples (PROTOCOL 8.17), or for one sample each
 * (PROTOCOL 8.16).
 */
import type { NodeId } from '../format/bytes.ts';
import { kinds } from '../format/bundle.ts';
import { decodeWatched, encodeWatched, type SampleDemand } from '../format/watched.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import { ReadLease } from './read-lease.ts';

export interface WatchedNodesListener {
  publish(payload: Uint8Array): void;
  /** This node is watched from now on, and publishes too rarely for that. */
  onWatched(): void;
  /** The reader wants live samples until this time. */
  onLease(reader: Origin, untilMs: number): void;
  /** Another node asks for one sample of this node. */
  onAsked(): void;
}

interface Watcher {
  readonly ids: readonly NodeId[];
  readonly untilMs: number;
}

export class WatchedNodes {
  readonly #context: Context;
  readonly #listener: WatchedNodesListener;
  /** Nodes that this node shows, and until when. */
  readonly #shown = new BoundedMap<NodeId, number>(limits.maxNodeIds);
  readonly #watchers = new BoundedMap<NodeId, Watcher>(limits.maxWatchers);
  readonly #lease = new ReadLease();
  #publishedAtMs = Number.NEGATIVE_INFINITY;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether a request for samples waits for the first bundle of this node. */
  #isAskDeferred = false;

  constructor(context: Context, listener: WatchedNodesListener) {
    this.#context = context;
    this.#listener = listener;
  }

  /** A person views the node, or its conditions changed. */
  watch(id: NodeId): void {
    const { nowMs, config, sampleIntervalMs } = this.#context;
    const isNew = (this.#shown.get(id) ?? 0) <= nowMs;
    this.#shown.set(id, nowMs + limits.watchMs);
    if (sampleIntervalMs > config.sampleIntervalMs)
      this.#publishAfter(isNew ? limits.watchDelayMs : limits.watchMs / 2);
  }

  /** Somebody reads the network, so this node asks for live samples (PROTOCOL 8.17). */
  watchNetwork(): void {
    if (this.#mayDemand && this.#lease.onRead(this.#context.nowMs)) this.#publishAfter(limits.watchDelayMs);
  }

  /** The lease must outlast a record's way. A network without leases has no readers, so it broadcasts live records. */
  get getsLiveRecords(): boolean {
    const { isSmallEnoughForRest, nowMs } = this.#context;
    return !isSmallEnoughForRest || this.#lease.remainingMs(nowMs) > limits.minLeaseMs / 4;
  }

  /** Asks every idle node for one sample (PROTOCOL 8.16). */
  askForSamples(): void {
    this.#isAskDeferred = this.#context.sequence === 0;
    if (!this.#mayDemand) return;
    this.#askedAtMs = this.#context.nowMs;
    this.publish();
  }

  /** Asks for samples after a random delay, since many nodes may want the same samples at the same moment. */
  planRequest(): void {
    const { nowMs, timers, config, sampleRoundMs } = this.#context;
    // A called member of a larger network stays awake, and publishes again without a request (PROTOCOL 8.20).
    if (!this.#context.isSmallEnoughForIdle) return;
    timers.setNoLaterThan('ask', nowMs + config.random() * Math.min(sampleRoundMs, limits.watchDelayMs));
  }

  /** The answers to a recent request of another node reach this node too, so they replace a planned request. */
  #onRequest(createdAtMs: number): void {
    const { nowMs, timers } = this.#context;
    if (nowMs - createdAtMs < limits.watchDelayMs) timers.set('ask', Number.POSITIVE_INFINITY);
    this.#listener.onAsked();
  }

  /** The first bundle of this node must be a sample with the descriptor. */
  get #mayDemand(): boolean {
    return this.#context.isSmallEnoughForRest && this.#context.sequence > 0;
  }

  /** `waitMs` counts from the last record. */
  #publishAfter(waitMs: number): void {
    const { nowMs, timers } = this.#context;
    timers.setNoLaterThan('watched', Math.max(nowMs, this.#publishedAtMs + waitMs));
  }

  publish(): void {
    const { nowMs } = this.#context;
    this.#publishedAtMs = nowMs;
    const ids = [...this.#shown].flatMap(([id, untilMs]) => (untilMs > nowMs ? [id] : []));
    this.#listener.publish(encodeWatched({ ids, demand: this.#demand() }));
  }

  /** Returns null in a network that is too large for its nodes to be idle or to rest. */
  #demand(): SampleDemand | null {
    const { nowMs, isSmallEnoughForRest } = this.#context;
    if (!isSmallEnoughForRest) return null;
    const leaseMs = this.#lease.remainingMs(nowMs);
    // A record repeats a recent request, since it may supersede the record with that request on the way.
    return { leaseMs, asksForSamples: nowMs <= this.#askedAtMs + limits.watchDelayMs / 2 };
  }

  /** Handles the record in a merged bundle of this watcher, if it has one. */
  onMerged(watcher: Origin, { bundle, createdAtMs }: StoredBundle): void {
    if (this.#isAskDeferred && watcher.isSelf) this.askForSamples();
    const payload = bundle.payload(kinds.watched);
    const record = payload && decodeWatched(payload);
    if (record === null) return;
    const { ids, demand } = record;
    if (demand !== null) this.#listener.onLease(watcher, createdAtMs + demand.leaseMs);
    const { rest, nowMs } = this.#context;
    const isRead = (demand?.leaseMs ?? 0) > 0 && nowMs - createdAtMs < limits.awakeMs;
    if (isRead) rest.interrupt(nowMs);
    if (!watcher.isSelf && demand?.asksForSamples !== false) this.#onRequest(createdAtMs);
    const wasWatched = this.#isWatched;
    if (ids.length === 0) this.#watchers.delete(watcher.id);
    else this.#watchers.set(watcher.id, { ids, untilMs: createdAtMs + limits.watchMs });
    if (ids.includes(this.#context.config.self)) rest.interrupt(nowMs);
    if (this.#isWatched && !wasWatched) this.#listener.onWatched();
  }

  /** Interval of the samples of this node. */
  get sampleIntervalMs(): number {
    return this.#context.isIdle ? limits.idleIntervalMs : this.awakeIntervalMs;
  }

  /** The interval that the samples of this node have while it is awake. */
  get awakeIntervalMs(): number {
    const { slowdown, protocolPeriodMs } = this.#context;
    return Math.max(this.#fullSpeedIntervalMs, slowdown.factor * protocolPeriodMs);
  }

  get #fullSpeedIntervalMs(): number {
    const { config, sampleIntervalMs } = this.#context;
    if (sampleIntervalMs <= config.sampleIntervalMs || !this.#isWatched) return sampleIntervalMs;
    const sharedMs = (1_000 * this.#watched().size) / limits.maxWatchedSamplesPerSecond;
    return Math.min(sampleIntervalMs, Math.max(config.sampleIntervalMs, sharedMs));
  }

  /** In a small network nobody announces whom it watches, so every node that is awake or live counts as watched. */
  get isShownInFull(): boolean {
    const { config, sampleIntervalMs, isIdle, isLive } = this.#context;
    return (!isIdle || isLive) && (sampleIntervalMs <= config.sampleIntervalMs || this.#isWatched);
  }

  get #isWatched(): boolean {
    return this.#watched().has(this.#context.config.self);
  }

  #watched(): ReadonlySet<NodeId> {
    const watched = new Set<NodeId>();
    for (const { ids, untilMs } of this.#watchers.values())
      if (untilMs > this.#context.nowMs) for (const id of ids) watched.add(id);
    return watched;
  }
}
