/** The state of a running scenario: its network, the names of its nodes and the bundles prepared by hand. */
import { encodeBundleReferences, type EngineEvent, kinds, type MemberState } from '@starling/gossip';
import { CoreNetwork } from '../../support/core-network.ts';
import { bundleOf, epochMs, sampleRecord } from '../../support/core-rig.ts';
import { createSimulatedEngine } from '../simulator/src/process.ts';
import type { SimulatedNode } from '../simulator/src/simulated-node.ts';
import { clusterTag } from '../simulator/src/toy-crypto.ts';
import { type Merged, multiplesPerUnit } from './transcript.ts';

const letters = 'abcdefghijklmnopqrstuvwxyz';

export interface Version {
  readonly incarnation: number;
  readonly sequence: number;
}

export class Scenario {
  seed: number | null = null;
  connections: 'all' | 'logarithmic' = 'all';
  sampleIntervalMs = 1_000;
  readonly bundles = new Map<string, Uint8Array>();
  readonly #names = new Map<string, string>();
  readonly #publishing = new Set<SimulatedNode>();
  #network: CoreNetwork | null = null;

  get network(): CoreNetwork {
    if (this.#network === null) throw new Error('there are no nodes yet; start with `nodes <number>`');
    return this.#network;
  }

  get nodes(): readonly SimulatedNode[] {
    return this.network.world.nodes;
  }

  createNodes(count: number): void {
    if (this.seed === null) throw new Error('`seed <number>` must come before the nodes');
    const options = this.connections === 'all' ? {} : { connections: { type: this.connections } };
    this.#network = new CoreNetwork({ seed: this.seed, sampleIntervalMs: this.sampleIntervalMs, ...options });
    for (let i = 0; i < count; i++) this.network.start(this.addNode());
  }

  addNode(): SimulatedNode {
    const node = this.network.add();
    this.#names.set(node.key.id, this.nameOf(node));
    return node;
  }

  node(name: string): SimulatedNode {
    const node = this.nodes[letters.indexOf(name)];
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node;
  }

  running(node: SimulatedNode): SimulatedNode {
    if (!node.isRunning) throw new Error(`${this.nameOf(node)} is not running`);
    return node;
  }

  readonly nameOf = (node: SimulatedNode): string => letters[node.index] as string;

  readonly nameOfId = (id: string): string =>
    [...this.#names].find(([known]) => known.startsWith(id))?.[1] ?? 'unknown';

  startInOtherCluster(node: SimulatedNode): void {
    const { world } = this.network;
    this.network.act(() => {
      world.start(node);
      node.engine = createSimulatedEngine(node, world.options, { clusterTag: clusterTag.map((byte) => byte + 1) });
      world.give(node, { type: 'started' });
    });
  }

  restart(node: SimulatedNode, disk: 'kept' | 'old' | 'empty'): void {
    if (node.isRunning) throw new Error(`${this.nameOf(node)} is running; crash it first`);
    if (disk === 'old') node.disk.incarnation -= 1;
    if (disk === 'empty') {
      const name = `${this.nameOfId(node.key.id)}'`;
      node.disk = { key: this.network.world.newKey(), incarnation: 0 };
      this.#names.set(node.key.id, name);
    }
    this.network.start(node);
  }

  /** Publishes the seconds passed, at the sample interval. */
  startPublishing(node: SimulatedNode): void {
    this.#publishing.add(node);
    const { world } = this.network;
    const publish = (): void => {
      if (!this.#publishing.has(node)) return;
      if (node.isRunning && !node.leaving && world.nowMs >= node.pausedUntilMs)
        world.give(node, { type: 'sampled', values: [Math.floor(world.nowMs / 1_000)] });
      world.schedule(Math.round(world.nowMs) + this.sampleIntervalMs, publish, node);
    };
    this.network.act(publish);
  }

  stopPublishing(node: SimulatedNode): void {
    this.#publishing.delete(node);
  }

  prepareBundle(
    [name, origin, version, value]: readonly [string, SimulatedNode, Version, number],
    signer = origin,
    aheadMs = 0,
  ): void {
    const atMs = Math.round(origin.wallMs(this.network.world.nowMs) + aheadMs) - epochMs;
    const records = [sampleRecord(value * multiplesPerUnit)];
    this.bundles.set(name, bundleOf({ ...origin.key, publicKey: signer.key.publicKey }, { ...version, atMs, records }));
  }

  /** A bundle in which a node claims to have lost others. */
  prepareReport(name: string, origin: SimulatedNode, version: Version, lost: readonly SimulatedNode[]): void {
    const payload = encodeBundleReferences(
      lost.map(({ key: { id } }) => {
        const newest = origin.engine?.bundlesOf(id)[0]?.bundle;
        return { nodeId: id, incarnation: newest?.incarnation ?? 1, sequence: newest?.sequence ?? 1 };
      }),
    );
    this.bundles.set(name, bundleOf(origin.key, { ...version, records: [{ kind: kinds.lostPeers, payload }] }));
  }

  copyBundle(name: string, origin: SimulatedNode, holder: SimulatedNode): void {
    const newest = holder.engine?.bundlesOf(origin.key.id)[0];
    if (newest === undefined) throw new Error(`${this.nameOf(holder)} has no record of ${this.nameOf(origin)}`);
    this.bundles.set(name, newest.bundle.bytes.slice());
  }

  sendBundle(name: string, from: SimulatedNode, to: SimulatedNode): void {
    const bytes = this.bundles.get(name);
    if (bytes === undefined) throw new Error(`there is no bundle ${name}; prepare or copy it first`);
    this.network.send(from, to, bytes);
  }

  /** The members that a node knows, with their states. */
  membersOf(node: SimulatedNode): readonly (readonly [id: string, MemberState])[] {
    const members = new Map<string, MemberState>();
    for (const event of this.network.historyOf(this.running(node)))
      if (event.type === 'member-changed') members.set(event.origin, event.state);
      else if (event.type === 'member-forgotten') members.delete(event.origin);
    return [...members];
  }

  /** How the newest bundle of an origin reached a node. */
  newestOf(node: SimulatedNode, id: string): Merged {
    const [newest] = node.engine?.bundlesOf(id) ?? [];
    const isNewest = (event: EngineEvent): event is Merged =>
      event.type === 'bundle-merged' &&
      event.origin === id &&
      event.bundle.sequence === newest?.bundle.sequence &&
      event.bundle.incarnation === newest.bundle.incarnation;
    return this.network.historyOf(node).filter(isNewest).at(-1) as Merged;
  }
}
