/** State that the parts of the engine share: what is known, the time of this step, and its outputs. */
import type { EngineConfig } from '../config.ts';
import { type Allocator, SlabAllocator } from '../format/allocator.ts';
import { fromHex } from '../format/bytes.ts';
import type { Address } from '../format/message.ts';
import type { Now } from '../input.ts';
import { limits, type ReportedLimit, untilTickMs } from '../limits.ts';
import type { Output } from '../output.ts';
import { AnnouncedCapabilities } from './capabilities.ts';
import { CatchUpPhase } from './catch-up-phase.ts';
import { OriginTable } from './origins.ts';
import { PeerTable } from './peers.ts';
import { ProgramBudget } from './program-budget.ts';
import { PendingRequests } from './requests.ts';
import { Rest } from './rest.ts';
import { ScrapePace } from './scrape-pace.ts';
import { RevokedSet } from './revoked.ts';
import { Slowdown } from './slowdown.ts';
import { Timers } from './timers.ts';
import { Zone } from './zone.ts';

export class Context {
  readonly config: EngineConfig;
  readonly selfBytes: Uint8Array;
  readonly origins: OriginTable;
  readonly zone: Zone;
  readonly revoked: RevokedSet;
  readonly peers = new PeerTable();
  readonly capabilities: AnnouncedCapabilities;
  readonly scrapePace: ScrapePace;
  readonly timers = new Timers();
  readonly rest = new Rest(this.timers);
  readonly slowdown = new Slowdown((output) => this.emit(output));
  readonly requests = new PendingRequests((request) => this.emit(request));
  readonly catchUpPhase = new CatchUpPhase((event) => this.emit(event));
  readonly programBudget = new ProgramBudget();
  readonly allocator: Allocator;
  now: Now = { monotonicMs: 0, wallMs: 0 };

  // Written by publisher.ts.
  /** The incarnation of this node, which rises when a bundle of its own key arrives that it did not issue. */
  incarnation: number;
  /** The sequence number of the last bundle that this node issued in this incarnation. */
  sequence = 0;
  /** The newest credential of this node. */
  credential: Uint8Array;
  /** Until this time, answers to the last roll call may still arrive. */
  rollCallUntilMs = Number.NEGATIVE_INFINITY;

  // Written by engine.ts.
  /** Whether this node has known all members at some time since its start. */
  hasJoined = false;

  // Written by overlay.ts.
  /** The present address of this node for joins; null when the node cannot be dialled. */
  advertise: Address | null;

  // Written by failure-detector.ts.
  /** Origins that are alive or suspect, this node included. */
  presentCount = 1;

  // Written by idle-mode.ts.
  isIdle = false;
  /** Whether this node is idle, but measures often (PROTOCOL 8.17). */
  isLive = false;
  /** Whether this node is idle, and nothing has happened that needs its attention (PROTOCOL 8.18). */
  isCalm = false;
  vigilantUntilMs = Number.NEGATIVE_INFINITY;

  #outputs: Output[] = [];

  constructor(config: EngineConfig) {
    this.config = config;
    this.allocator = config.allocator ?? new SlabAllocator();
    this.origins = new OriginTable(config.self);
    this.zone = new Zone(this.origins);
    this.revoked = new RevokedSet(config.self);
    this.capabilities = new AnnouncedCapabilities(this.origins, this.peers);
    this.scrapePace = new ScrapePace(this.origins, this.capabilities);
    this.incarnation = config.incarnation;
    this.credential = config.credential;
    this.advertise = config.advertise;
    this.selfBytes = fromHex(config.self) ?? new Uint8Array(32);
  }

  get nowMs(): number {
    return this.now.monotonicMs;
  }

  emit(output: Output): void {
    this.#outputs.push(output);
  }

  reportLimitReached(limit: ReportedLimit): void {
    this.emit({ type: 'limit-reached', limit });
  }

  takeOutputs(): Output[] {
    const outputs = this.#outputs;
    this.#outputs = [];
    return outputs;
  }

  /** The configured interval, lengthened if needed to keep the samples of the whole network within `maxSamplesPerSecond` (PROTOCOL 8.1). */
  get sampleIntervalMs(): number {
    return Math.max(this.config.sampleIntervalMs, this.sampleRoundMs);
  }

  /** The least time in which every present member can publish one sample. */
  get sampleRoundMs(): number {
    return (1_000 * this.presentCount) / limits.maxSamplesPerSecond;
  }

  /** Whether the network is small enough that its nodes may be idle (PROTOCOL 8.15). */
  get isSmallEnoughForIdle(): boolean {
    return this.presentCount <= limits.maxIdleMembers;
  }

  /** Whether this node becomes idle once nothing happens. */
  get mayBecomeIdle(): boolean {
    return this.config.isIdleEnabled === true && this.isSmallEnoughForIdle;
  }

  /** Whether the network is small enough that its nodes may be idle or may rest (PROTOCOL 8.20). */
  get isSmallEnoughForRest(): boolean {
    return this.presentCount <= limits.maxRestingMembers;
  }

  /** Whether this node becomes idle or rests once nothing happens, unless a member needs every sample. */
  get maySaveWork(): boolean {
    return this.config.isIdleEnabled === true && this.isSmallEnoughForRest;
  }

  /** Whether this node is idle or rests. Its periodic work is then rare. */
  get isSavingWork(): boolean {
    return this.isIdle || this.rest.isActive;
  }

  /** Whether something has happened in the last `vigilanceMs`. */
  get isVigilant(): boolean {
    return this.nowMs < this.vigilantUntilMs;
  }

  /** The time until the next periodic work of an idle node. Such work shares the wake-ups of the keep-alives. */
  get untilIdleCheckMs(): number {
    if (this.isCalm) return untilTickMs(this.now.wallMs, limits.idleIntervalMs);
    return untilTickMs(this.now.wallMs, this.isVigilant ? limits.tickMs : limits.idleCheckMs);
  }

  /** The unit of the deadlines by which this node judges others (PROTOCOL 8.2). */
  get protocolPeriodMs(): number {
    return Math.min(this.config.sampleIntervalMs, limits.maxProtocolPeriodMs);
  }

  /** How much later a slowed node acts on the silence of a member or on the loss of a peer (PROTOCOL 8.19). */
  get slowdownDelayMs(): number {
    return (this.slowdown.factor - 1) * this.protocolPeriodMs;
  }
}
