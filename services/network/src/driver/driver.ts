/**
 * Runs the event loop around the engine: passes inputs to `Engine.step`, one at a time, carries out its requests and
 * forwards its events. It decides nothing about the protocol.
 */
import {
  type Address,
  type ConnectionId,
  type CredentialVerdict,
  type Engine,
  type EngineEvent,
  type EngineRequest,
  type Input,
  limits,
  type Now,
  type Output,
  type Random,
  type RequestId,
} from '@starling/gossip';
import { readHostPort, type Task, type TimerScheduler } from '@starling/runtime';
import { isDialToSelf } from './own-address.ts';
import type { Transport, TransportListener } from '../transport/transport.ts';
import type { Clock } from '../clock.ts';

export interface DriverOptions {
  readonly engine: Engine;
  /** Opens the transport with the driver as its listener. */
  readonly openTransport: (listener: TransportListener) => Promise<Transport>;
  /** Ed25519 with the key of this node. */
  readonly sign: (message: Uint8Array) => Uint8Array;
  readonly verifySignature: (
    publicKey: Uint8Array,
    message: Uint8Array,
    signature: Uint8Array,
    thread?: 'main' | 'pool',
  ) => boolean | Promise<boolean>;
  readonly verifyCredential: (credential: Uint8Array, wallMs: number) => CredentialVerdict;
  /** May answer more than once, each time with all addresses. Must not reject: discovery reports its errors itself. */
  readonly discover: (onFound: (addresses: readonly Address[]) => void) => Promise<unknown>;
  /** Measures; returns the inputs for one sample. The next measurement is planned in `nextInMs`. */
  readonly sample: (nextInMs: number) => readonly Input[];
  readonly persistIncarnation: (incarnation: number) => Promise<void>;
  readonly clock: Clock;
  readonly scheduler: Pick<TimerScheduler, 'after' | 'lostTime'>;
  readonly random: Random;
  /** Called for every event of the engine, in order. Must not throw and must not call the driver. */
  readonly onEvent: (event: EngineEvent, now: Now) => void;
  /** The node cannot continue: the key cannot sign, or the incarnation cannot be written to disk. */
  readonly onFatalError: (error: Error) => void;
}

/** Share of its interval by which a sample may be early or late. */
const maxSampleShift = 0.1;
/** Nodes sample on full seconds, spread over enough seconds to stay within `maxSamplesPerSecond`. */
const slotMs = 1_000;
const roundTripIntervalMs = 5_000;
/** Periodic work may wait this long, milliseconds, to share a turn of the event loop with the next message. */
const toleranceMs = 100;
/** After this the process stops even if the engine has not finished leaving, milliseconds. */
const leaveTimeoutMs = 1_500;
const never = Number.POSITIVE_INFINITY;

export class Driver {
  readonly #options: DriverOptions;
  readonly #inputs: Input[] = [];
  readonly #connections = new Set<ConnectionId>();
  /** Where in the spread of all nodes the samples of this node are, from 0 to 1. */
  readonly #sampleOffset: number;
  #transport: Transport | null = null;
  #discovered: ReadonlySet<Address> = new Set();
  #sampleAtMs = never;
  /** The next sample was asked for, for example by a roll call. */
  #isSampleRequested = false;
  #roundTripsAtMs = never;
  #leaveByMs = never;
  #onLeft: (() => void) | null = null;
  #timer: Task | null = null;
  #timerAtMs = never;
  /** The lost time of this process that the engine knows of, or that preceded the engine's start. */
  #reportedLostMs = 0;
  #stepping = false;
  /** The inputs that wait for the start, such as restored records, are completed before the node answers anybody. */
  #isStarting = true;
  /** The main thread limits the download of a large network, so other threads verify the signatures meanwhile. */
  #isCatchingUp = false;
  #stopped = false;
  #retires = false;
  /** Nothing may be signed under an incarnation that is not on disk, so signing waits for this. */
  #incarnationPersisted: Promise<void> | null = null;

  constructor(options: DriverOptions) {
    this.#options = options;
    this.#sampleOffset = options.random();
  }

  /** Opens the transport and starts the engine. Rejects when the address is not available. */
  async start(): Promise<void> {
    this.#transport = await this.#options.openTransport(this.#listener());
    this.#sampleAtMs = this.#nowMs();
    this.#roundTripsAtMs = this.#nowMs() + roundTripIntervalMs;
    this.#reportedLostMs = this.#options.scheduler.lostTime.totalMs();
    this.#inputs.unshift({ type: 'started' });
    this.#processInputs();
    this.#isStarting = false;
  }

  /** Null until `start` has opened it. */
  get transport(): Transport | null {
    return this.#transport;
  }

  /** The newest answer of discovery. */
  get discovered(): ReadonlySet<Address> {
    return this.#discovered;
  }

  /** Passes an input to the engine, after the inputs that are already queued. Inputs wait for `start`. */
  feed(input: Input): void {
    if (this.#stopped) return;
    this.#inputs.push(input);
    if (!this.#stepping && this.#transport !== null) this.#processInputs();
  }

  /** Takes the next sample by this time of the monotonic clock. */
  sampleBy(atMs: number): void {
    this.#requestSample(atMs);
    if (!this.#stepping && this.#transport !== null) this.#setTimer();
  }

  /** Makes the farewell say that this node will not return. */
  retireWithFarewell(): void {
    this.#retires = true;
  }

  /** Tells every peer that this node leaves, then closes the transport: in at most 2 s. */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    const left = new Promise<void>((resolve) => (this.#onLeft = resolve));
    this.#sampleAtMs = never;
    this.#leaveByMs = this.#nowMs() + leaveTimeoutMs;
    this.feed({ type: 'leaving', retires: this.#retires });
    await left;
    this.#stopped = true;
    this.#timer?.cancel();
    await this.#transport?.shutdown();
  }

  #nowMs(): number {
    return this.#options.clock.now().monotonicMs;
  }

  #processInputs(): void {
    this.#stepping = true;
    try {
      this.#reportStall();
      this.#stepEngine();
      this.#queueDueWork();
      this.#stepEngine();
    } finally {
      this.#stepping = false;
    }
    this.#setTimer();
  }

  #stepEngine(): void {
    for (let input = this.#inputs.shift(); input !== undefined; input = this.#inputs.shift()) {
      const now = this.#options.clock.now();
      for (const output of this.#options.engine.step(input, now)) this.#execute(output, now);
    }
  }

  /** The engine must learn of a stall before it processes what arrived in the meantime. */
  #reportStall(): void {
    const lostMs = this.#options.scheduler.lostTime.totalMs();
    if (lostMs === this.#reportedLostMs) return;
    this.#inputs.unshift({ type: 'stalled', milliseconds: lostMs - this.#reportedLostMs });
    this.#reportedLostMs = lostMs;
  }

  #setTimer(): void {
    if (this.#stopped) return;
    const { engine } = this.#options;
    // An idle node rarely gets a message. Its work is due on the ticks, where the keep-alives wake the process anyway.
    const waitMs = engine.measurementIntervalMs() >= limits.idleIntervalMs && engine.isIdle() ? 0 : toleranceMs;
    const wakeupAtMs = engine.nextWakeup(waitMs)?.atMs ?? never;
    const nextMs = Math.min(
      wakeupAtMs,
      this.#sampleAtMs + Math.min(waitMs, this.#sampleToleranceMs),
      this.#roundTripsAtMs + waitMs,
      this.#leaveByMs,
    );
    if (nextMs === never) return;
    const nowMs = this.#nowMs();
    const atMs = Math.max(nextMs, nowMs);
    // An earlier timer is kept: it finds nothing due and is set again. Resetting it for each input would starve it under load.
    if (this.#timer !== null && this.#timerAtMs <= atMs) return;
    this.#timer?.cancel();
    this.#timerAtMs = atMs;
    this.#timer = this.#options.scheduler.after(Math.ceil(atMs - nowMs), () => this.#onTimer());
  }

  get #sampleToleranceMs(): number {
    return Math.min(toleranceMs, maxSampleShift * this.#options.engine.measurementIntervalMs());
  }

  #onTimer(): void {
    this.#timer = null;
    if (this.#options.scheduler.lostTime.taskLagMs() > limits.lagMs) this.#inputs.push({ type: 'lagged' });
    this.#processInputs();
  }

  #queueDueWork(): void {
    const { engine, sample } = this.#options;
    const nowMs = this.#nowMs();
    if ((engine.nextWakeup()?.atMs ?? never) <= nowMs) this.#inputs.push({ type: 'wake-up' });
    if (this.#sampleAtMs <= nowMs) {
      // From the time at which it was due, unless the process was stalled: a late sample must not lengthen the mean interval.
      this.#sampleAtMs = this.#nextSampleMs(Math.max(this.#sampleAtMs, nowMs - this.#sampleToleranceMs));
      this.#isSampleRequested = false;
      this.#inputs.push(...sample(this.#sampleAtMs - nowMs));
    }
    if (this.#roundTripsAtMs <= nowMs) {
      this.#measureRoundTrips();
      this.#roundTripsAtMs = Math.max(nowMs + roundTripIntervalMs, engine.isIdle() ? this.#sampleAtMs : 0);
    }
    if (this.#leaveByMs <= nowMs) this.#finishLeaving();
  }

  /**
   * One interval after the last sample was due, moved by up to a tenth towards a multiple of the interval on the wall clock. So
   * the samples of a few machines show the same moment, and travel in fewer packets. Many are spread over the whole interval.
   */
  #nextSampleMs(lastMs: number): number {
    const { engine, clock } = this.#options;
    const { monotonicMs, wallMs } = clock.now();
    const intervalMs = engine.measurementIntervalMs();
    // A requested sample is an extra sample, so the next sample of an idle node comes as late as allowed.
    if (this.#isSampleRequested && engine.isIdle()) return lastMs + intervalMs * (1 + maxSampleShift);
    const spreadMs = Math.min(intervalMs, (slotMs * engine.statistics().origins) / limits.maxSamplesPerSecond);
    const offsetMs = slotMs * Math.floor((this.#sampleOffset * spreadMs) / slotMs);
    const intervals = (lastMs + wallMs - monotonicMs - offsetMs) / intervalMs;
    const late = intervals - Math.round(intervals);
    return lastMs + intervalMs * (1 - Math.min(maxSampleShift, Math.max(-maxSampleShift, late)));
  }

  #measureRoundTrips(): void {
    for (const connection of this.#connections) {
      const milliseconds = this.#transport?.statistics(connection)?.roundTripMs ?? null;
      if (milliseconds !== null) this.#inputs.push({ type: 'round-trip-measured', connection, milliseconds });
    }
  }

  #finishLeaving(): void {
    this.#leaveByMs = never;
    this.#onLeft?.();
    this.#onLeft = null;
  }

  #execute(output: Output, now: Now): void {
    switch (output.type) {
      case 'dial':
        this.#transport?.dial(output.address);
        return;
      case 'close':
        this.#transport?.close(output.connection, output.code, output.reason);
        return;
      case 'send':
        this.#transport?.send(output.connection, output.channel, output.bytes);
        return;
      case 'sign':
        this.#sign(output.request, output.message);
        return;
      case 'verify-signature':
        this.#verifySignature(output);
        return;
      case 'verify-credential':
        this.#inputs.push({
          type: 'credential-verified',
          request: output.request,
          result: this.#options.verifyCredential(output.credential, output.wallMs),
        });
        return;
      case 'measure':
        return this.#requestSample(now.monotonicMs + this.#sampleOffset * (output.withinMs ?? 0));
      case 'discover':
        void this.#options.discover((addresses) => {
          this.#discovered = new Set(addresses);
          this.feed({ type: 'discovered', addresses });
        });
        return;
      case 'persist-incarnation':
        return this.#persistIncarnation(output.incarnation);
      case 'leave-completed':
        this.#finishLeaving();
        return;
      case 'catch-up-changed':
        this.#isCatchingUp = output.isActive;
        return this.#options.onEvent(output, now);
      default:
        this.#options.onEvent(output, now);
    }
  }

  #requestSample(atMs: number): void {
    if (this.#sampleAtMs === never) return;
    this.#sampleAtMs = Math.min(this.#sampleAtMs, atMs);
    this.#isSampleRequested = true;
  }

  #persistIncarnation(incarnation: number): void {
    const persisted = (this.#incarnationPersisted ?? Promise.resolve()).then(() =>
      this.#options.persistIncarnation(incarnation),
    );
    this.#incarnationPersisted = persisted;
    persisted
      .then(() => {
        if (this.#incarnationPersisted === persisted) this.#incarnationPersisted = null;
      })
      .catch(this.#options.onFatalError);
  }

  #sign(request: RequestId, message: Uint8Array): void {
    const sign = () => {
      try {
        this.feed({ type: 'signed', request, signature: this.#options.sign(message) });
      } catch (error) {
        this.#options.onFatalError(error as Error);
      }
    };
    if (this.#incarnationPersisted === null) sign();
    else this.#incarnationPersisted.then(sign).catch(this.#options.onFatalError);
  }

  #verifySignature({
    request,
    publicKey,
    message,
    signature,
  }: Extract<EngineRequest, { type: 'verify-signature' }>): void {
    const thread = this.#isStarting ? 'main' : this.#isCatchingUp ? 'pool' : undefined;
    const verdict = this.#options.verifySignature(publicKey, message, signature, thread);
    const report = (valid: boolean) => this.feed({ type: 'signature-verified', request, valid });
    if (typeof verdict === 'boolean') report(verdict);
    else verdict.then(report).catch(this.#options.onFatalError);
  }

  get #ownPort(): number {
    const own = readHostPort(this.#transport?.address ?? '');
    return own.ok ? own.value.port : 0;
  }

  #listener(): TransportListener {
    return {
      onOpened: (opened) => {
        this.#connections.add(opened.connection);
        this.feed({ type: 'connection-opened', ...opened });
      },
      onDialFailed: (_connection, address, reason, rejection) =>
        this.feed(
          isDialToSelf(address, rejection, this.#ownPort)
            ? { type: 'dialled-self', address }
            : { type: 'dial-failed', address, reason },
        ),
      onClosed: (connection, reason, cause) => {
        this.#connections.delete(connection);
        this.feed({ type: 'connection-closed', connection, reason, ...(cause !== null && { cause }) });
      },
      onMessage: (connection, channel, bytes) => this.feed({ type: 'message-received', connection, channel, bytes }),
      onSent: (connection, count) => this.feed({ type: 'messages-sent', connection, count }),
    };
  }
}
