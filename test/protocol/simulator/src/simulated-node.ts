/** A machine of the simulated network with its disk, its clocks and, while it runs, its process. */
import type { Address, ConnectionId, Engine, EngineConfig, Input, RememberedPeer } from '@starling/gossip';
import type { Attack } from './attacks.ts';
import type { Branch } from './routers.ts';
import type { ToyKey } from './toy-crypto.ts';

/** Wall time when virtual time begins, milliseconds since 1970. */
export const epochMs = 1_790_000_000_000;

export interface Roots {
  readonly signer: number;
  /** Null if the machine trusts every root. */
  readonly trusted: readonly number[] | null;
}

/** What survives a crash. */
export interface Disk {
  readonly key: ToyKey;
  incarnation: number;
  rememberedPeers?: readonly RememberedPeer[];
}

/** A connection between two processes. Each end has its own number for it. */
export interface SimulatedLink {
  readonly ends: readonly [SimulatedNode, SimulatedNode];
  readonly ids: readonly [ConnectionId, ConnectionId];
  /** Since when messages are blocked; infinite while they pass. */
  blockedAtMs: number;
  /** Messages sent per end and not yet reported as sent. */
  readonly outstanding: [number, number];
  /** Arrival time of the last message to each end. */
  readonly lastArrivalMs: [number, number];
}

export class SimulatedNode {
  readonly index: number;
  address: Address;
  /** If false, the next process advertises no address, so no member dials it. */
  isAdvertised = true;
  /** The private network of this machine. Null if no router stands before the machine. */
  branch: Branch | null = null;
  /** The source address of the packets that leave the branch. */
  outsideAddress: Address | null = null;
  /** A sampling node publishes samples; a silent one only relays. */
  readonly role: 'sampling' | 'silent';
  disk: Disk;
  readonly links = new Map<ConnectionId, SimulatedLink>();
  engine: Engine | null = null;
  /** That its next process publishes. */
  labels: Readonly<Record<string, string>> = {};
  /** The names that its next process announces, unless that process runs another core. */
  capabilities: readonly string[] = [];
  /** The number of the root that signs this machine's credential, and the numbers of the roots that the machine trusts. */
  roots: Roots = { signer: 0, trusted: null };
  /** Overrides the world's setting for its next process. */
  connections: EngineConfig['connections'] | null = null;
  /** Number of processes started so far. Inputs for an earlier process are dropped. */
  life = 0;
  /** Identifies the next sample: one that is scheduled with another number is not taken. */
  nextSample = 0;
  /** Sends its farewell and ends soon. */
  leaving = false;

  pausedUntilMs = 0;
  /** Inputs that arrived while the process was paused. */
  readonly backlog: Input[] = [];
  backlogDatagrams = 0;

  /** Virtual time for handling a message, milliseconds. */
  messageCostMs = 0;
  busyUntilMs = 0;
  /** Virtual time for a signature check, milliseconds. */
  verificationMs = 0;
  /** Bandwidth of the uplink. */
  bytesPerSecond = Number.POSITIVE_INFINITY;
  uplinkFreeAtMs = 0;

  /** Its monotonic clock runs at this rate and showed `#localMs` at `#anchorMs`. */
  rate = 1;
  #anchorMs = 0;
  #localMs = 0;
  /** Added to its wall clock, milliseconds. */
  wallOffsetMs = 0;

  wakeupAtMs = Number.POSITIVE_INFINITY;
  dialling = 0;
  attack: Attack | null = null;

  constructor(index: number, address: Address, role: 'sampling' | 'silent', key: ToyKey) {
    this.index = index;
    this.address = address;
    this.role = role;
    this.disk = { key, incarnation: 0 };
  }

  get key(): ToyKey {
    return this.disk.key;
  }

  get isRunning(): boolean {
    return this.engine !== null;
  }

  monotonicMs(nowMs: number): number {
    return this.#localMs + (nowMs - this.#anchorMs) * this.rate;
  }

  /** The virtual time at which the monotonic clock shows this. */
  virtualMs(monotonicMs: number): number {
    return this.#anchorMs + (monotonicMs - this.#localMs) / this.rate;
  }

  wallMs(nowMs: number): number {
    return epochMs + this.monotonicMs(nowMs) + this.wallOffsetMs;
  }

  /** Changes the rate of the clocks from now on. */
  drift(nowMs: number, rate: number): void {
    this.#localMs = this.monotonicMs(nowMs);
    this.#anchorMs = nowMs;
    this.rate = rate;
  }
}
