/** Counts to how many peers a node pushes each bundle. The scale benchmark gives its real node the same shares. */
import { type Channel, decodeMessage, signaturePrefix } from '@starling/gossip';
import type { SimulatedLink, SimulatedNode } from './simulated-node.ts';
import type { Watcher } from './watcher.ts';

export class RelayStatistics implements Watcher {
  /** For each node, the number of pushes by the first bytes of the bundle's signature. */
  readonly #pushes: Map<number, number>[] = [];

  onSend(node: SimulatedNode, _link: SimulatedLink, _channel: Channel, bytes: Uint8Array): void {
    const message = decodeMessage(bytes);
    if (message?.type !== 'push' || message.path !== 'eager') return;
    const pushes = (this.#pushes[node.index] ??= new Map());
    for (const bundle of message.bundles) {
      const key = signaturePrefix(bundle.bytes);
      pushes.set(key, (pushes.get(key) ?? 0) + 1);
    }
  }

  /** `deliveries` is the number of bundles that all nodes together have received. */
  figures(deliveries: number): Record<string, number> {
    const counts = this.#pushes.flatMap((pushes) => [...pushes.values()]);
    const figures = { 'pushes per delivery': counts.reduce((sum, count) => sum + count, 0) / deliveries };
    const shares = [1, 2, 3, 4, 5, 6, 7].map((peers): [string, number] => [
      `deliveries pushed to at least ${peers} peers, share`,
      counts.filter((count) => count >= peers).length / deliveries,
    ]);
    return { ...figures, ...Object.fromEntries(shares) };
  }
}
