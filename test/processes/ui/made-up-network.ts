/** A made-up network in a known situation, as some of its nodes see it. The same seed gives the same network. */
import { limits, type MemberState, type NodeId, pickMany, seededRandom } from '@starling/gossip';
import type { NetworkResponse } from '@starling/monitor/api';
import type { Certificates } from '@starling/runtime/certificates';
import {
  clusterTagOf,
  makeCredential,
  verifyCredential,
} from '../../../services/network/src/certificates/credential.ts';
import { MadeUpHost } from './made-up-host.ts';
import { MadeUpNode, type MadeUpNodeOptions, newVersion, zones } from './made-up-node.ts';
import { branchIdentities, MadeUpOverlay } from './made-up-overlay.ts';
import { MadeUpShop, type MadeUpSystem, type ShopFault, shopMachines } from './made-up-shop.ts';
import { plantTiers } from './made-up-tiers.ts';
import { MadeUpView } from './made-up-view.ts';

export const situations = {
  healthy: 'nothing is wrong',
  'one-cause': '48 of 1,000 nodes wait for their disks, all in one zone with one version',
  'two-causes': 'the same, and in another zone 9 of 1,000 nodes are missing and 10 are silent',
  'four-faults': 'one node has a full disk, one is running out of memory, one loses packets, and one died an hour ago',
  partition: 'the two regions do not reach each other',
  branches: 'two seeds serve shops behind routers; one shop hangs on one machine, and one router blocks UDP',
  busy: 'the CPUs of all nodes are busy',
  'died-last-night': 'one node has been missing for ten hours',
  'cut-off': 'the designated node does not reach any other',
  tiers: 'the pools of the fleet need each other, and one database is dead',
  shop: 'the six machines of a web shop are well, but a disk was full last week',
  'shop-web-server': 'the web server of the shop is dead',
  'shop-leak': 'a service of the shop leaks memory',
  'shop-dns': 'the shop runs on Kubernetes, and cluster DNS is dead',
  'shop-bad-day': 'the shop has all three faults',
  'shop-database': 'the database of the shop is dead',
  'shop-path': 'a firewall blocks the path from one application to the database',
  'shop-workload': 'a Kubernetes workload of the shop is dead',
  'shop-two-faults': 'the database is dead, and an unrelated service leaks memory',
  'shop-cluster': 'the shop shares a cluster with 500 workloads, and one of them is dead',
  pods: 'the nodes are pods on one machine, and nothing is wrong',
  host: 'a single host runs a web shop with Docker Compose',
  'host-database': 'the same, and the container of the database is stopped',
} as const;
export type Situation = keyof typeof situations;

/** The situations of the shop, which always has six machines. */
const shopFaults: Partial<Record<Situation, readonly ShopFault[]>> = {
  shop: [],
  'shop-web-server': ['web-server'],
  'shop-leak': ['leak'],
  'shop-dns': ['dns'],
  'shop-bad-day': ['web-server', 'leak', 'dns'],
  'shop-database': ['database'],
  'shop-path': ['path'],
  'shop-workload': ['workload'],
  'shop-two-faults': ['database', 'leak'],
  'shop-cluster': ['workload', 'crowd'],
};

export interface MadeUpNetworkOptions {
  /** How many: at least 4. */
  readonly nodes: number;
  readonly situation: Situation;
  readonly seed: number;
  readonly cluster: string;
  /** Shared by all nodes. */
  readonly certificates: Certificates;
}

const minute = 60_000;
const hour = 60 * minute;
/** How often a node in trouble delivers a record, and how old it is then, in sample intervals: it is suspect, but never fails. */
const late = { period: 13, age: 5 };
/** Between readings in the past. After a longer pause, the conditions would begin anew. */
const readingIntervalMs = 30_000;
const maxViews = 12;
/** With `four-faults`, among pods and in the shop, the samples of this time are replayed, as far as nodes keep them. */
const replayed = { ms: 15 * minute, intervalMs: 5_000 };

export class MadeUpNetwork {
  /** That of the designated node, and that of a node in the other region. With `four-faults`, those of all that run. */
  readonly views: readonly MadeUpView[];
  /** The made-up shop, or null if the situation has no shop. */
  readonly shop: MadeUpSystem | null;
  readonly overlay: MadeUpOverlay;
  #nodes: readonly MadeUpNode[];
  readonly #intervalMs: number;
  #nowMs = 0;
  /** From then on, nodes on different sides do not reach each other. */
  #partitionedAtMs = Number.POSITIVE_INFINITY;

  constructor(options: MadeUpNetworkOptions) {
    const { seed, situation, cluster, certificates } = options;
    const faults = shopFaults[situation];
    const isHost = situation === 'host' || situation === 'host-database';
    const identities = identitiesOf(options);
    const count = identities?.length ?? options.nodes;
    const nowMs = Date.now();
    const sampleIntervalMs = 1_000 * Math.max(1, count / limits.maxSamplesPerSecond);
    this.#intervalMs = sampleIntervalMs;
    const common = { seed, cluster, certificates, sampleIntervalMs, nowMs };
    this.#nodes = Array.from(
      { length: count },
      (_, index) => new MadeUpNode({ ...common, index, identity: identities?.[index] }),
    );
    this.shop = faults === undefined ? null : new MadeUpShop(this.#nodes, faults, nowMs);
    if (isHost) this.shop = new MadeUpHost(this.#nodes[0] as MadeUpNode, situation === 'host-database', nowMs);
    this.#arrange(situation, nowMs);
    const overlay = new MadeUpOverlay(this.#nodes, situation === 'branches');
    this.overlay = overlay;
    const random = seededRandom(seed);
    const clock = { now: () => ({ monotonicMs: this.#nowMs, wallMs: this.#nowMs }) };
    const viewOf = (index: number) => {
      const self = this.#nodes[index] as MadeUpNode;
      const others = this.#nodes.filter((node) => node !== self && node.troubledAtMs > nowMs);
      // One of them on the same side of a partition.
      const near = others.filter(({ side }) => side === self.side).slice(0, 1);
      const far = others.filter((node) => !near.includes(node));
      const drawn = [...near, ...pickMany(random, far, Math.round(Math.log2(count)))];
      const peers = situation === 'branches' ? overlay.peersOf(self) : drawn;
      for (const peer of peers) overlay.connect(self, peer);
      return new MadeUpView({ self, peers, overlay, nodes: this.#nodes, clock, sampleIntervalMs });
    };
    const running = this.#nodes.slice(0, maxViews).flatMap(({ hasFailed }, index) => (hasFailed ? [] : index));
    this.views = (situation === 'four-faults' || this.shop !== null ? running : [0, 1]).map(viewOf);
    this.#replay(options, nowMs);
  }

  /** Delivers the records that are due. */
  advance(nowMs: number): void {
    this.#nowMs = nowMs;
    for (const node of this.#nodes) {
      const { period, age } = node.troubledAtMs < nowMs ? late : { period: 1, age: 0 };
      const silentMs = nowMs - node.publishedAtMs;
      if (!node.hasFailed && silentMs >= period * this.#intervalMs)
        this.#publish(node, nowMs - age * this.#intervalMs - (silentMs % this.#intervalMs));
    }
  }

  /** The connections of the views that lose packets. */
  badLinks(): NetworkResponse['badLinks'] {
    return this.views.flatMap(({ self, peers }) =>
      peers.flatMap(({ id, lossRatio: ofPeer }) => {
        const lossRatio = Math.max(self.lossRatio, ofPeer);
        return lossRatio === 0 ? [] : { from: self.id, to: id, fault: 'loss', lossRatio };
      }),
    );
  }

  forget(ids: readonly NodeId[]): void {
    this.#nodes = this.#nodes.filter(({ id }) => !ids.includes(id));
    for (const view of this.views) for (const origin of ids) view.report({ type: 'member-forgotten', origin });
  }

  #arrange(situation: Situation, nowMs: number): void {
    const nodes = this.#nodes;
    const share = (perThousand: number) => Math.max(1, Math.round((nodes.length * perThousand) / 1_000));
    const inZone = (zone: string) => nodes.filter(({ labels }) => labels['zone'] === zone);
    if (situation === 'tiers') plantTiers(nodes, nowMs);
    if (situation === 'one-cause' || situation === 'two-causes')
      for (const node of inZone(zones[2])
        .filter(({ version }) => version === newVersion)
        .slice(0, share(48))) {
        node.changedAtMs = nowMs - (40 + 3 * node.phase) * minute;
        node.machine.diskWait = 0.77;
      }
    if (situation === 'two-causes')
      inZone(zones[3])
        .slice(0, share(19))
        .forEach((node, i) => {
          node.troubledAtMs = nowMs - (12 + 3 * node.phase) * minute;
          node.hasFailed = i < share(9);
        });
    if (situation === 'four-faults') plantFaults(nodes, nowMs);
    if (situation === 'busy')
      for (const node of nodes) {
        node.changedAtMs = nowMs - (11 + 3 * node.phase) * minute;
        node.machine.cpuDemand = 1.5;
      }
    if (situation === 'died-last-night')
      Object.assign(nodes[2] ?? {}, { troubledAtMs: nowMs - 10 * hour, hasFailed: true });
    if (situation === 'partition' || situation === 'cut-off') {
      this.#partitionedAtMs = nowMs - 10 * minute;
      nodes.forEach((node, i) => (node.side = situation === 'partition' ? i % 2 : Math.min(i, 1)));
    }
  }

  /** Lets happen what led to the present. */
  #replay({ cluster, certificates, situation }: MadeUpNetworkOptions, nowMs: number): void {
    const past: { readonly atMs: number; readonly happen: () => unknown }[] = [];
    const at = (atMs: number, happen: () => unknown) => void (atMs <= nowMs && past.push({ atMs, happen }));
    const clusterTag = clusterTagOf(cluster);
    // Checked only once, since all nodes have the same certificate.
    const credential = makeCredential({ ...certificates, clusterTag, nodeId: this.#nodes[0]?.id ?? '' });
    const context = { roots: certificates.roots, cluster, clusterTag, acceptsShared: true, wallMs: nowMs };
    const verdict = verifyCredential(credential, context);
    if (!verdict.ok) throw new Error(`The certificate of the made-up nodes is rejected: ${verdict.reason}`);
    for (const node of this.#nodes) {
      const { id: origin, machine, phase, changedAtMs, troubledAtMs, hasFailed } = node;
      at(machine.startedAtMs, () => {
        const facts = { ...verdict.value, nodeId: origin };
        for (const view of this.views) view.report({ type: 'credential-admitted', origin, credential, facts });
        this.#publish(node, machine.startedAtMs);
        this.#changeState(node, this.views, 'alive', null);
      });
      const age = troubledAtMs < nowMs ? late.age : 0;
      const lastMs = hasFailed ? troubledAtMs : nowMs - (age + phase) * this.#intervalMs;
      for (let atMs = changedAtMs; atMs < lastMs; atMs += readingIntervalMs)
        at(atMs, () => node.measure(atMs) && this.#publish(node, atMs));
      if ((['four-faults', 'pods'].includes(situation) || this.shop !== null) && !hasFailed)
        for (let atMs = nowMs - replayed.ms; atMs < lastMs; atMs += replayed.intervalMs)
          at(atMs, () => this.#publish(node, atMs, true));
      const lastTimes = [this.#partitionedAtMs - phase * this.#intervalMs, lastMs];
      for (const atMs of lastTimes) at(atMs, () => this.#publish(node, atMs, true));
    }
    for (const view of this.views) {
      const isLost = ({ side }: MadeUpNode) => side !== view.self.side;
      view.peers.forEach((peer, i) => {
        at(nowMs - (i + 1) * hour, () => view.connect(peer));
        if (isLost(peer)) at(this.#partitionedAtMs + 5_000, () => view.disconnect(peer));
      });
      // Without peers, a node knows that it is the one cut off.
      const hasPeers = view.peers.some((peer) => !isLost(peer));
      for (const node of this.#nodes) {
        const silentAtMs = Math.min(node.troubledAtMs, isLost(node) ? this.#partitionedAtMs : Number.POSITIVE_INFINITY);
        const suspectAtMs = silentAtMs + 1.2 * this.#intervalMs + limits.suspicionPeriods * 1_000;
        at(suspectAtMs, () => this.#changeState(node, [view], 'suspect', 'alive'));
        if (node.hasFailed || (isLost(node) && hasPeers))
          at(suspectAtMs + limits.failurePeriods * 1_000, () => this.#changeState(node, [view], 'failed', 'suspect'));
      }
    }
    past.sort((a, b) => a.atMs - b.atMs);
    for (const { atMs, happen } of past) {
      this.#nowMs = atMs;
      happen();
    }
  }

  #changeState(
    { id: origin }: MadeUpNode,
    views: readonly MadeUpView[],
    state: MemberState,
    previous: MemberState | null,
  ): void {
    for (const view of views) view.report({ type: 'member-changed', origin, state, previous, incarnation: 1 });
  }

  #publish(node: MadeUpNode, atMs: number, isComplete?: boolean): void {
    const bundle = node.publish(atMs, atMs >= this.#partitionedAtMs, isComplete);
    for (const view of this.views)
      if (node.side === view.self.side || atMs < this.#partitionedAtMs) view.receive(bundle, atMs);
  }
}

/** Returns the names and zones of the machines, or undefined if they follow from the index of each machine. */
function identitiesOf({
  situation,
  nodes,
}: MadeUpNetworkOptions): readonly MadeUpNodeOptions['identity'][] | undefined {
  if (situation === 'host' || situation === 'host-database') return [{ name: 'nas', zone: 'a' }];
  const podLabels = { 'starling.replica': 'true', machine: 'kind-control-plane' };
  if (situation === 'pods')
    return Array.from({ length: nodes }, (_, index) => ({ name: `starling-${index}`, zone: '', labels: podLabels }));
  return situation === 'branches' ? branchIdentities(nodes) : shopFaults[situation] && shopMachines;
}

function plantFaults([, full, hog, dead, lossy]: readonly MadeUpNode[], nowMs: number): void {
  /** Goes from `from` to `to` in the last minutes. */
  const ramp = (atMs: number, minutes: number, from: number, to: number): number =>
    from + (to - from) * Math.min(1, Math.max(0, (atMs - nowMs + 12 * minute) / (minutes * minute)));
  for (const node of [full, hog]) if (node !== undefined) node.changedAtMs = nowMs - replayed.ms + 1;
  if (full !== undefined) full.develop = (atMs) => (full.machine.dataUsed = ramp(atMs, 9, 0.6, 0.999));
  if (hog !== undefined) hog.develop = (atMs) => (hog.machine.memoryUsed = ramp(atMs, 6, 0.4, 0.97));
  if (dead !== undefined) Object.assign(dead, { troubledAtMs: nowMs - hour, hasFailed: true });
  if (lossy !== undefined) lossy.lossRatio = 0.3;
}
