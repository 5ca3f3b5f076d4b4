/**
 * A small network of cores on the simulator's World, for scenarios and properties. Nodes connect and publish only when the
 * test tells them to. For a single core whose peers the test plays see core-rig.ts.
 */
import type { Address, Channel, EngineEvent } from '@starling/gossip';
import { faultFreeLinks, type LinkFaults } from '../protocol/simulator/src/link-faults.ts';
import { buildPush } from '../protocol/simulator/src/message-builders.ts';
import type { WorldOptions } from '../protocol/simulator/src/process.ts';
import type { SimulatedNode } from '../protocol/simulator/src/simulated-node.ts';
import type { Watcher } from '../protocol/simulator/src/watcher.ts';
import { World } from '../protocol/simulator/src/world.ts';

/** A power of two, so that virtual time stays exact; small, so that several actions happen at one printed time. */
const tickMs = 1 / 1_024;
/** What is due at the very end of a run belongs to it. */
const marginMs = 8 * tickMs;
const latencyMs = 10;

export interface LoggedEvent {
  readonly atMs: number;
  readonly node: SimulatedNode;
  readonly event: EngineEvent;
}

export interface LoggedMessage {
  readonly atMs: number;
  readonly from: SimulatedNode;
  readonly to: SimulatedNode;
  readonly channel: Channel;
  readonly bytes: Uint8Array;
}

export class CoreNetwork {
  readonly world: World;
  /** Until the test clears them. */
  events: LoggedEvent[] = [];
  messages: LoggedMessage[] = [];
  readonly #history = new Map<SimulatedNode, EngineEvent[]>();
  readonly #seeds = new Map<SimulatedNode, Set<Address>>();
  /** Directed pairs; null: all nodes are neighbours. */
  #neighbours: Set<string> | null = null;
  readonly #cuts = new Set<string>();

  constructor(
    options: Pick<WorldOptions, 'seed'> & Partial<Pick<WorldOptions, 'connections' | 'sampleIntervalMs'>>,
    faults: Partial<LinkFaults> = {},
  ) {
    const connections = { type: 'ratio', ratio: 1 } as const;
    this.world = new World({ connections, sampleIntervalMs: 1_000, metrics: 1, tickMs, ...options });
    const { transport } = this.world;
    transport.faults = { ...faultFreeLinks, minLatencyMs: latencyMs, tailLatencyMs: 0, ...faults };
    transport.reaches = (from, to) =>
      this.#neighbours?.has(pairOf(from, to)) !== false && !this.#cuts.has(pairOf(from, to));
    this.world.discovery = (node) => [...(this.#seeds.get(node) ?? [])];
    this.world.watch(this.#watcher());
  }

  /** Adds a node that publishes only what the test tells it to; `start` runs it. */
  add(): SimulatedNode {
    return this.world.add('silent');
  }

  start(node = this.add()): SimulatedNode {
    this.act(() => this.world.start(node));
    return node;
  }

  /** Acts at the present moment and lets the immediate consequences happen. */
  act(action: () => void): void {
    this.world.schedule(this.world.nowMs, action);
    this.world.run(this.world.nowMs + tickMs);
  }

  run(milliseconds: number): void {
    this.world.run(Math.round(this.world.nowMs) + milliseconds + marginMs);
  }

  /** The discovery of `from` names the address of `to` from now on. */
  connect(from: SimulatedNode, to: SimulatedNode): void {
    const seeds = this.#seeds.get(from) ?? new Set();
    this.#seeds.set(from, seeds.add(to.address));
    this.act(() => this.world.give(from, { type: 'discovered', addresses: [...seeds] }));
  }

  /** Connects each node to the next. From the first call on, only nodes connected in this way reach each other. */
  connectLine(nodes: readonly SimulatedNode[]): void {
    const neighbours = (this.#neighbours ??= new Set());
    const pairs = nodes.slice(1).map((to, i) => [nodes[i] as SimulatedNode, to] as const);
    for (const [from, to] of pairs) neighbours.add(pairOf(from, to)).add(pairOf(to, from));
    for (const [from, to] of pairs) this.connect(from, to);
  }

  /** Nothing that `from` sends reaches `to` until `heal`. */
  cut(from: SimulatedNode, to: SimulatedNode): void {
    this.#cuts.add(pairOf(from, to));
  }

  heal(): void {
    this.#cuts.clear();
  }

  publish(node: SimulatedNode, value: number): void {
    this.act(() => this.world.give(node, { type: 'sampled', values: [value] }));
  }

  /** Sends a bundle over the connection between two nodes, whatever the sender's core holds. */
  send(from: SimulatedNode, to: SimulatedNode, bundle: Uint8Array): void {
    const link = [...from.links.values()].find(({ ends }) => ends.includes(to));
    if (link === undefined) throw new Error('the nodes have no connection');
    this.act(() => this.world.emit(from, link, 'stream', buildPush([{ hops: 1, ageMs: 0, bytes: bundle }])));
  }

  /** All events of a node since its process started. */
  historyOf(node: SimulatedNode): readonly EngineEvent[] {
    return this.#history.get(node) ?? [];
  }

  #watcher(): Watcher {
    const { world } = this;
    return {
      onLifecycle: (node, change) => change === 'started' && this.#history.set(node, []),
      onEvent: (node, event) => {
        if (event.type === 'message-counted') return;
        this.events.push({ atMs: world.nowMs, node, event });
        this.#history.get(node)?.push(event);
        if (event.type !== 'peer-up') return;
        // The transport measures the round trip, so that the age of a record includes its time on the link.
        const { connection } = event;
        const milliseconds = 2 * world.transport.faults.minLatencyMs;
        const measured = { type: 'round-trip-measured', connection, milliseconds } as const;
        world.schedule(world.nowMs, () => world.give(node, measured), node);
      },
      onSend: (from, { ends }, channel, bytes) => {
        const to = ends[0] === from ? ends[1] : ends[0];
        this.messages.push({ atMs: world.nowMs, from, to, channel, bytes });
      },
    };
  }
}

function pairOf(from: SimulatedNode, to: SimulatedNode): string {
  return `${from.index}>${to.index}`;
}
