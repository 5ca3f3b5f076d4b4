/** The connections of all nodes of a made-up network, and what the nodes would publish about these connections. */
import { groupBy, type TcpReason } from '@starling/contract';
import type { NetworkResponse } from '@starling/monitor/api';
import { attachmentOf } from '../../../services/monitor/src/members/links/attachment.ts';
import type { MadeUpNode, MadeUpNodeOptions } from './made-up-node.ts';

const towns = ['bremen', 'graz', 'lyon', 'malmo', 'porto', 'turin', 'ghent', 'brno'];

/** Returns two seeds, and shops with three tills each. */
export function branchIdentities(count: number): NonNullable<MadeUpNodeOptions['identity']>[] {
  return Array.from({ length: count }, (_, index) => {
    if (index < 2) return { name: `vps-${index + 1}`, zone: '', labels: { zone: 'cloud' } };
    const shop = Math.floor((index - 2) / 3);
    const town = towns[shop] ?? `town-${shop}`;
    return { name: `${town}-${((index - 2) % 3) + 1}`, zone: '', labels: { zone: `shop-${town}` } };
  });
}

export class MadeUpOverlay {
  readonly #nodes: readonly MadeUpNode[];
  readonly #peers: ReadonlyMap<MadeUpNode, Set<MadeUpNode>>;
  readonly #hasBranches: boolean;
  #attachments: ReadonlyMap<string, ReturnType<typeof attachmentOf>> | undefined;

  /** With branches, the second shop hangs on one till, and the router of the third shop blocks UDP. */
  constructor(nodes: readonly MadeUpNode[], hasBranches: boolean) {
    this.#nodes = nodes;
    this.#hasBranches = hasBranches;
    this.#peers = new Map(nodes.map((node) => [node, new Set()]));
    const zones = [...groupBy(nodes, ({ labels }) => labels['zone']).values()];
    zones.forEach((zone, number) =>
      zone.forEach((node, index) => {
        for (const step of [1, 4, 17, 61]) this.connect(node, zone[(index + step) % zone.length]);
        if (!hasBranches && index % 3 === 0) {
          const other = zones[(number + 1 + ((index / 3) % Math.max(1, zones.length - 1))) % zones.length] ?? [];
          this.connect(node, other[(index + 1) % other.length]);
        }
        if (hasBranches && index < (number === 2 ? 1 : 2)) for (const seed of zones[0] ?? []) this.connect(node, seed);
      }),
    );
  }

  connect(node: MadeUpNode, peer: MadeUpNode | undefined): void {
    if (peer === undefined || peer === node) return;
    this.#peers.get(node)?.add(peer);
    this.#peers.get(peer)?.add(node);
  }

  /** Returns the running peers on the node's side of a partition. */
  peersOf(node: MadeUpNode): MadeUpNode[] {
    return [...(this.#peers.get(node) ?? [])].filter(({ side, hasFailed }) => side === node.side && !hasFailed);
  }

  roundTripMs({ labels: a }: MadeUpNode, { labels: b }: MadeUpNode): number {
    if (this.#hasBranches) return a['zone'] === b['zone'] ? 1 : 32;
    return a['region'] === b['region'] ? 1 : 84;
  }

  tcpReason({ labels: a }: MadeUpNode, { labels: b }: MadeUpNode): TcpReason | null {
    return (a['zone'] === 'shop-lyon') === (b['zone'] === 'shop-lyon') ? null : 'udp-unanswered';
  }

  /** Returns what the nodes that `viewer` hears have published. */
  published(viewer: MadeUpNode): Pick<NetworkResponse, 'nodes' | 'zones'> {
    this.#attachments ??= new Map(this.#nodes.map((node) => [node.id, this.#attachmentOf(node)]));
    const heard = this.#nodes.filter(({ side, hasFailed }) => side === viewer.side && !hasFailed);
    const pairs = heard.flatMap((node) =>
      this.peersOf(node).map((peer) => ({
        zones: [node.labels['zone'] ?? '', peer.labels['zone'] ?? ''].sort(),
        roundTripSeconds: this.roundTripMs(node, peer) / 1_000,
      })),
    );
    return {
      nodes: heard.map(({ id, name }) => {
        const attachment = this.#attachments?.get(id);
        const unmeasured = { zone: null, links: null, lossRatio: null, roundTripSeconds: null };
        return { id, name, ...unmeasured, ...(attachment && { attachment }) };
      }),
      zones: [...groupBy(pairs, ({ zones }) => zones.join()).values()].flatMap((group) =>
        group.slice(0, 1).map((pair) => ({ ...pair, links: Math.ceil(group.length / 2), lossRatio: 0 })),
      ),
    };
  }

  #attachmentOf(node: MadeUpNode): ReturnType<typeof attachmentOf> {
    const peers = this.peersOf(node);
    const described = peers.map((peer) => {
      const tcpReason = this.tcpReason(node, peer);
      return { id: peer.id, ...(tcpReason !== null && { tcpReason }) };
    });
    const isBehindRouter = this.#hasBranches && node.labels['zone'] !== 'cloud';
    return attachmentOf(node.id, { isBehindRouter, peers: described }, [node, ...peers]);
  }
}
