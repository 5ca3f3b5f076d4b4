/**
 * Runs cores in virtual time: nodes, links and clocks in one thread, one event after the other. The same plan and seed give
 * the same run, byte for byte.
 */
import {
  type Address,
  type Channel,
  type ConnectionId,
  type Input,
  type Output,
  type Random,
  seededRandom,
} from '@starling/gossip';
import { EventQueue } from './event-queue.ts';
import type { CallEvent, PendingInput, DeliveryEvent, WakeupEvent } from './event.ts';
import { type SimulatedLink, SimulatedNode } from './simulated-node.ts';
import { createSimulatedEngine, type CredentialResult, type WorldOptions } from './process.ts';
import { InterningMemory } from './interning-allocator.ts';
import { rootNumberOf, type ToyKey, toyKey, toySign, toyVerify } from './toy-crypto.ts';
import { Trace } from './trace.ts';
import type { Watcher } from './watcher.ts';
import { SimulatedTransport } from './simulated-transport.ts';

/** The transport reports messages as sent in batches of this size. */
const creditBatch = 4;
/** Datagrams that a machine buffers for a paused process. */
const maxBacklogDatagrams = 256;

export class World {
  readonly options: WorldOptions;
  readonly random: Random;
  readonly nodes: SimulatedNode[] = [];
  readonly byAddress = new Map<Address, SimulatedNode>();
  readonly transport: SimulatedTransport;
  readonly trace = new Trace();
  /** The addresses that discovery returns to a node. */
  discovery: (node: SimulatedNode) => readonly Address[] = () => [];
  /** A message of this size is reported as sent without waiting for a batch, as a sender of low priority needs it. */
  promptCreditBytes = Number.POSITIVE_INFINITY;
  nowMs = 0;
  steps = 0;
  readonly #shared = new InterningMemory();
  readonly #watchers: Watcher[] = [];
  readonly #queue: EventQueue<DeliveryEvent | WakeupEvent | CallEvent>;
  /** Answers to requests of the engines, delivered in the same instant after the current step. */
  #pendingInputs: PendingInput[] = [];
  #keys = 0;

  constructor(options: WorldOptions) {
    this.options = options;
    this.random = seededRandom(options.seed);
    this.#queue = new EventQueue(options.tickMs);
    this.transport = new SimulatedTransport(this);
  }

  watch(watcher: Watcher): void {
    this.#watchers.push(watcher);
  }

  add(role: 'sampling' | 'silent' = 'sampling'): SimulatedNode {
    const index = this.nodes.length;
    const address = `10.${index >> 16}.${(index >> 8) & 255}.${index & 255}:9740`;
    const node = new SimulatedNode(index, address, role, this.newKey());
    this.nodes.push(node);
    this.byAddress.set(address, node);
    return node;
  }

  /** Gives a machine another address. Its connections end, and a running process learns the new address. */
  move(node: SimulatedNode, address: Address): void {
    if (this.byAddress.get(node.address) === node) this.byAddress.delete(node.address);
    node.address = address;
    this.byAddress.set(address, node);
    this.transport.cut(node);
    this.schedule(this.nowMs, () => this.give(node, { type: 'address-changed', address: node.address }), node);
  }

  newKey(): ToyKey {
    this.#keys += 1;
    return toyKey(this.options.seed, this.#keys);
  }

  start(node: SimulatedNode): void {
    node.life += 1;
    node.disk.incarnation += 1;
    node.leaving = false;
    node.pausedUntilMs = 0;
    node.dialling = 0;
    node.engine = createSimulatedEngine(node, this.options, { allocator: this.#shared });
    for (const watcher of this.#watchers) watcher.onLifecycle?.(node, 'started');
    this.give(node, { type: 'started' });
    this.give(node, { type: 'peers-restored', peers: node.disk.rememberedPeers ?? [] });
    if (node.branch !== null) this.give(node, { type: 'lan-identified', lanId: node.branch.lanId });
    const { life } = node;
    if (node.role === 'sampling')
      this.schedule(this.nowMs + this.random() * this.options.sampleIntervalMs, () => this.#sample(node, life), node);
  }

  /** Ends the process without a farewell. */
  crash(node: SimulatedNode): void {
    if (!node.isRunning) return;
    this.#end(node);
    this.transport.abandon(node);
    for (const watcher of this.#watchers) watcher.onLifecycle?.(node, 'crashed');
  }

  #end(node: SimulatedNode): void {
    node.disk.rememberedPeers = node.engine?.rememberedPeers() ?? [];
    node.engine = null;
    node.life += 1;
    node.wakeupAtMs = Number.POSITIVE_INFINITY;
    node.backlog.length = 0;
    node.backlogDatagrams = 0;
  }

  /** Lets the process send its farewell and end. Unless it `retires`, the others expect it back. */
  leave(node: SimulatedNode, retires = true): void {
    if (!node.isRunning || node.leaving) return;
    node.leaving = true;
    for (const watcher of this.#watchers) watcher.onLifecycle?.(node, 'leaving');
    for (const [connection, link] of [...node.links]) this.#returnCredit(node, link, connection);
    this.give(node, { type: 'leaving', retires });
  }

  /** Suspends the process for this time. Its inputs wait. */
  pause(node: SimulatedNode, milliseconds: number): void {
    if (!node.isRunning || this.nowMs < node.pausedUntilMs) return;
    node.pausedUntilMs = this.nowMs + milliseconds;
    this.transport.suspend(node);
    const { life } = node;
    this.schedule(node.pausedUntilMs, () => node.life === life && this.#resume(node, milliseconds));
  }

  #resume(node: SimulatedNode, milliseconds: number): void {
    const { life } = node;
    this.give(node, { type: 'stalled', milliseconds: milliseconds * node.rate });
    node.backlogDatagrams = 0;
    for (const input of node.backlog.splice(0)) if (node.life === life) this.give(node, input);
    if (node.life === life && node.role === 'sampling') this.#sample(node, life, 'once');
  }

  /** `node`: orders the call among the events of this node. */
  schedule(atMs: number, call: () => void, node?: SimulatedNode): void {
    this.#queue.push(atMs, this.nowMs, { index: node?.index ?? -1, type: 'call', call });
  }

  deliver(atMs: number, link: SimulatedLink, end: 0 | 1, channel: Channel, bytes: Uint8Array): void {
    this.#queue.push(atMs, this.nowMs, { index: link.ends[end].index, type: 'delivery', link, end, channel, bytes });
  }

  run(untilMs: number): void {
    const handle = (event: DeliveryEvent | WakeupEvent | CallEvent) => this.#handle(event);
    while (this.#queue.nextMs <= untilMs) {
      this.nowMs = this.#queue.nextMs;
      this.#queue.runNextTick(handle);
    }
    this.nowMs = untilMs;
  }

  #handle(event: DeliveryEvent | WakeupEvent | CallEvent): void {
    switch (event.type) {
      case 'delivery':
        this.#receive(event);
        break;
      case 'wake':
        if (event.node.life === event.life && event.node.wakeupAtMs === event.atMs) {
          event.node.wakeupAtMs = Number.POSITIVE_INFINITY;
          this.give(event.node, { type: 'wake-up' });
        }
        break;
      case 'call':
        event.call();
    }
    this.#deliverPendingInputs();
  }

  #deliverPendingInputs(): void {
    for (let i = 0; i < this.#pendingInputs.length; i++) {
      const { node, life, input } = this.#pendingInputs[i] as PendingInput;
      if (node.life === life) this.give(node, input);
    }
    if (this.#pendingInputs.length > 0) this.#pendingInputs = [];
  }

  #receive(delivery: DeliveryEvent): void {
    const { link, end, channel, bytes } = delivery;
    const target = link.ends[end];
    const connection = link.ids[end];
    if (this.transport.reaches !== null && !this.transport.passes(link, end, channel, bytes)) return;
    if (!target.links.has(connection)) return;
    if (target.messageCostMs > 0) {
      const startsAtMs = Math.max(this.nowMs, target.busyUntilMs);
      target.busyUntilMs = startsAtMs + target.messageCostMs;
      const { life } = target;
      this.schedule(
        target.busyUntilMs,
        () => target.life === life && this.give(target, { type: 'message-received', connection, channel, bytes }),
      );
      return;
    }
    this.give(target, { type: 'message-received', connection, channel, bytes });
  }

  give(node: SimulatedNode, input: Input): void {
    if (node.engine === null) return;
    if (this.nowMs < node.pausedUntilMs) return this.#hold(node, input);
    for (const watcher of this.#watchers) watcher.onInput?.(node, input);
    this.steps += 1;
    const outputs = node.engine.step(input, {
      monotonicMs: node.monotonicMs(this.nowMs),
      wallMs: node.wallMs(this.nowMs),
    });
    this.trace.note(this.nowMs, node.index, outputs.length);
    for (let i = 0; i < outputs.length; i++) this.#execute(node, outputs[i] as Output);
    this.#scheduleWakeup(node);
  }

  #hold(node: SimulatedNode, input: Input): void {
    if (input.type === 'wake-up') return;
    if (input.type === 'message-received' && input.channel === 'datagram') {
      if (node.backlogDatagrams >= maxBacklogDatagrams) return;
      node.backlogDatagrams += 1;
    }
    node.backlog.push(input);
  }

  #scheduleWakeup(node: SimulatedNode): void {
    const next = node.engine?.nextWakeup();
    if (next === null || next === undefined) return;
    const atMs = Math.max(node.virtualMs(next.atMs), this.nowMs);
    if (node.wakeupAtMs <= atMs) return;
    node.wakeupAtMs = atMs;
    this.#queue.push(atMs, this.nowMs, { index: node.index, type: 'wake', node, life: node.life, atMs });
  }

  #sample(node: SimulatedNode, life: number, repeat: 'again' | 'once' = 'again'): void {
    if (node.life !== life || node.engine === null) return;
    if (this.nowMs >= node.pausedUntilMs) {
      const base = this.options.hasSteadyValues === true ? 0 : this.nowMs;
      const values = Array.from({ length: this.options.metrics }, (_, i) => Math.round(base + i) / 1_000);
      this.give(node, { type: 'sampled', values });
    }
    if (repeat === 'once' || node.engine === null) return;
    const atMs = this.nowMs + node.engine.measurementIntervalMs() * (0.9 + 0.2 * this.random());
    const { nextSample } = node;
    this.schedule(atMs, () => node.nextSample === nextSample && this.#sample(node, life), node);
  }

  /** Measures at once, and from then on at the present interval. */
  #sampleNow(node: SimulatedNode): void {
    node.nextSample += 1;
    const { life, nextSample } = node;
    this.schedule(this.nowMs, () => node.nextSample === nextSample && this.#sample(node, life), node);
  }

  #execute(node: SimulatedNode, output: Output): void {
    switch (output.type) {
      case 'dial':
        for (const watcher of this.#watchers) watcher.onDial?.(node, output.address);
        return this.transport.dial(node, output.address);
      case 'close':
        return this.transport.close(node, output.connection, output.reason);
      case 'send':
        return this.#send(node, output.connection, output.channel, output.bytes);
      case 'sign':
        return this.#queueInput(node, {
          type: 'signed',
          request: output.request,
          signature: this.sign(node, output.message),
        });
      case 'verify-signature':
        return this.#queueVerdict(node, {
          type: 'signature-verified',
          request: output.request,
          valid: toyVerify(output.publicKey, output.message, output.signature),
        });
      case 'verify-credential':
        return this.#queueVerdict(node, {
          type: 'credential-verified',
          request: output.request,
          result: this.#verdictOf(node, output.credential),
        });
      case 'measure':
        if (node.role === 'sampling') this.#sampleNow(node);
        return;
      case 'discover':
        return this.#queueInput(node, { type: 'discovered', addresses: this.discovery(node) });
      case 'persist-incarnation':
        node.disk.incarnation = output.incarnation;
        return;
      case 'leave-completed':
        return this.#depart(node);
      default:
        for (const watcher of this.#watchers) watcher.onEvent?.(node, output);
    }
  }

  #verdictOf({ roots }: SimulatedNode, credential: Uint8Array): CredentialResult {
    const isTrusted = roots.trusted?.includes(rootNumberOf(credential)) ?? true;
    return isTrusted ? this.#shared.verdict(credential) : { ok: false, reason: 'untrusted-chain' };
  }

  /** Signs with the key of the node and tells the watchers. */
  sign(node: SimulatedNode, message: Uint8Array): Uint8Array {
    const signature = toySign(node.key.publicKey, message);
    for (const watcher of this.#watchers) watcher.onSigned?.(node, message, signature);
    return signature;
  }

  #queueInput(node: SimulatedNode, input: Input): void {
    this.#pendingInputs.push({ node, life: node.life, input });
  }

  #queueVerdict(node: SimulatedNode, input: Input): void {
    if (node.verificationMs === 0) return this.#queueInput(node, input);
    const { life } = node;
    this.schedule(this.nowMs + node.verificationMs, () => node.life === life && this.give(node, input));
  }

  #send(node: SimulatedNode, connection: ConnectionId, channel: Channel, bytes: Uint8Array): void {
    const link = node.links.get(connection);
    if (link === undefined) return;
    if (node.attack !== null)
      for (const message of node.attack.tamper(this, node, link, { channel, bytes }))
        this.emit(node, link, message.channel, message.bytes);
    else this.emit(node, link, channel, bytes);
    this.#credit(node, link, connection);
    if (bytes.length >= this.promptCreditBytes) this.#returnCredit(node, link, connection);
  }

  /** Sends a message, whether the engine made it or an attack. */
  emit(node: SimulatedNode, link: SimulatedLink, channel: Channel, bytes: Uint8Array): void {
    this.trace.noteBytes(this.nowMs, node.index, bytes);
    for (const watcher of this.#watchers) watcher.onSend?.(node, link, channel, bytes);
    this.transport.send(node, link.ends[0] === node ? link.ids[0] : link.ids[1], channel, bytes);
  }

  #credit(node: SimulatedNode, link: SimulatedLink, connection: ConnectionId): void {
    const end = link.ends[0] === node ? 0 : 1;
    link.outstanding[end] += 1;
    if (link.outstanding[end] >= creditBatch || node.leaving || node.uplinkFreeAtMs > this.nowMs)
      this.#returnCredit(node, link, connection);
  }

  /** Reports the outstanding messages as sent, once the uplink is free. */
  #returnCredit(node: SimulatedNode, link: SimulatedLink, connection: ConnectionId): void {
    const end = link.ends[0] === node ? 0 : 1;
    const count = link.outstanding[end];
    if (count === 0) return;
    link.outstanding[end] = 0;
    const input: Input = { type: 'messages-sent', connection, count };
    const { life } = node;
    if (node.uplinkFreeAtMs <= this.nowMs) this.#queueInput(node, input);
    else this.schedule(node.uplinkFreeAtMs, () => node.life === life && this.give(node, input));
  }

  #depart(node: SimulatedNode): void {
    for (const connection of [...node.links.keys()]) this.transport.close(node, connection, 'leaving');
    this.#end(node);
    for (const watcher of this.#watchers) watcher.onLifecycle?.(node, 'departed');
  }
}
