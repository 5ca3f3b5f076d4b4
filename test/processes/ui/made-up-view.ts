/** What one node of a made-up network knows of the others, in the view that real nodes serve. */
import type { DecodedBundle, EngineEvent, NodeId, Now, StoredBundle } from '@starling/gossip';
import type { NodeProof } from '../../../services/telemetry/src/view/network-reader.ts';
import { NetworkState, type NetworkStateOptions } from '../../../services/telemetry/src/view/network-state.ts';
import type { MadeUpNode } from './made-up-node.ts';
import type { MadeUpOverlay } from './made-up-overlay.ts';
import { recordKinds } from '@starling/monitor/record-kinds';

export interface MadeUpViewOptions {
  readonly overlay: MadeUpOverlay;
  readonly self: MadeUpNode;
  /** The nodes to which it has been connected. */
  readonly peers: readonly MadeUpNode[];
  readonly nodes: readonly MadeUpNode[];
  readonly clock: { now(): Now };
  readonly sampleIntervalMs: number;
}

export class MadeUpView {
  readonly self: MadeUpNode;
  readonly peers: readonly MadeUpNode[];
  readonly state: NetworkState;
  readonly #options: MadeUpViewOptions;
  readonly #bundles = new Map<NodeId, readonly StoredBundle[]>();
  /** Their connections are numbered in this order. */
  #connected: readonly MadeUpNode[] = [];
  #hasHadPeers = false;

  constructor(options: MadeUpViewOptions) {
    const { self, peers, overlay, nodes, clock, sampleIntervalMs } = options;
    this.self = self;
    this.peers = peers;
    this.#options = options;
    this.state = new SignedState(nodes, {
      ...{ self: self.id, name: self.name, clock },
      kinds: recordKinds,
      sampleIntervalMs: () => sampleIntervalMs,
      bundlesOf: (id) => this.#bundles.get(id) ?? [],
      peerStatistics: (connection) => ({
        roundTripMs: overlay.roundTripMs(self, peers[connection] ?? self),
        ...{
          lossRatio: Math.max(self.lossRatio, peers[connection]?.lossRatio ?? 0),
          tcpReason: overlay.tcpReason(self, peers[connection] ?? self),
        },
        ...{ bytesSent: 1e8, bytesReceived: 2e8 },
      }),
    });
  }

  report(event: EngineEvent): void {
    this.state.onEvent(event, this.#options.clock.now());
  }

  connect(node: MadeUpNode): void {
    const connection = this.#options.peers.indexOf(node);
    const direction = connection % 2 === 0 ? 'dialled' : 'accepted';
    this.#connected = [...this.#connected, node];
    this.#hasHadPeers = true;
    this.report({ type: 'peer-up', connection, peer: node.id, direction, address: '' });
    if (connection % 3 !== 2) this.report({ type: 'peer-push-changed', connection, peer: node.id, push: 'eager' });
  }

  disconnect(node: MadeUpNode): void {
    const connection = this.#options.peers.indexOf(node);
    this.#connected = this.#connected.filter((peer) => peer !== node);
    this.report({ type: 'peer-down', connection, peer: node.id, reason: 'timed out' });
  }

  receive(bundle: DecodedBundle, createdAtMs: number): void {
    const { origin, kinds } = bundle;
    const digits = Number.parseInt(origin.slice(0, 8), 16);
    const isSelf = origin === this.self.id;
    const isPeer = this.#connected.some(({ id }) => id === origin);
    const via = isSelf ? null : isPeer ? origin : (this.#connected[digits % this.#connected.length]?.id ?? origin);
    const hops = isSelf ? 0 : isPeer ? 1 : 2 + (digits % 3);
    const older = (this.#bundles.get(origin) ?? [])
      .map((stored) => ({ ...stored, currentKinds: stored.currentKinds.filter((kind) => !bundle.has(kind)) }))
      .filter(({ currentKinds }) => currentKinds.length > 0);
    this.#bundles.set(origin, [{ bundle, hops, createdAtMs, currentKinds: kinds }, ...older]);
    const ageMs = this.#options.clock.now().monotonicMs - createdAtMs;
    const path = isSelf ? 'own' : 'eager';
    this.report({ type: 'bundle-merged', origin, bundle, kinds, dropped: [], via, hops, ageMs, path });
    // Without this, the node would be cut off until its first connection, which is made only hours after its start.
    if (isSelf && this.#hasHadPeers) this.#compare();
  }

  /** Real nodes do this with each of their samples. */
  #compare(): void {
    const { alive } = this.state.counts();
    this.report({ type: 'views-compared', agreeing: alive, total: alive, views: 1 });
  }
}

class SignedState extends NetworkState {
  readonly #nodes: ReadonlyMap<NodeId, MadeUpNode>;

  constructor(nodes: readonly MadeUpNode[], options: NetworkStateOptions) {
    super(options);
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
  }

  override proof(id: NodeId): NodeProof | null {
    const proof = super.proof(id);
    return proof && (this.#nodes.get(id)?.sign(proof) ?? null);
  }
}
