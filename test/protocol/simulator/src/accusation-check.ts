/** Checks that no honest node accuses another honest node: an operator must be able to trust every such event. */
import type { EngineEvent, NodeId } from '@starling/gossip';
import type { Invariants } from './invariants.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { Watcher } from './watcher.ts';
import type { World } from './world.ts';

export class AccusationCheck implements Watcher {
  readonly #world: World;
  readonly #checks: Invariants;
  /** Identities that ran twice at once or from a restored disk. They may sign two records with one number without malice. */
  readonly #duplicatedIdentities = new Set<NodeId>();
  /** The last incarnation that each identity used. */
  readonly #incarnations = new Map<NodeId, number>();

  constructor(world: World, checks: Invariants) {
    this.#world = world;
    this.#checks = checks;
  }

  onLifecycle(node: SimulatedNode, change: 'started' | 'crashed' | 'leaving' | 'departed'): void {
    const { id } = node.key;
    const used = this.#incarnations.get(id) ?? 0;
    if (change === 'started' && (node.disk.incarnation <= used || this.#processesOf(id).length > 1))
      this.#duplicatedIdentities.add(id);
    this.#incarnations.set(id, Math.max(used, node.disk.incarnation));
  }

  onEvent(node: SimulatedNode, event: EngineEvent): void {
    if (node.attack !== null) return;
    switch (event.type) {
      case 'own-identity-conflict':
        if (!this.#duplicatedIdentities.has(node.key.id))
          this.#checks.fail(`node ${node.index} mistakes its own record for that of another process`);
        return;
      case 'equivocation-proven':
        if (this.#isHonest(event.origin))
          this.#checks.fail(`node ${node.index} accuses ${event.origin.slice(0, 8)} of equivocation`);
        return;
      case 'leaf-reused':
        if (this.#isHonest(event.first) && this.#isHonest(event.second))
          this.#checks.fail(
            `node ${node.index} accuses ${event.first.slice(0, 8)} and ${event.second.slice(0, 8)} of sharing a certificate`,
          );
        return;
      case 'peer-refused': {
        const link = node.links.get(event.connection);
        const other = link?.ends[0] === node ? link.ends[1] : link?.ends[0];
        if (other !== undefined && other.attack === null && !this.#duplicatedIdentities.has(other.key.id))
          this.#checks.fail(`node ${node.index} refuses node ${other.index}: ${event.reason}`);
        return;
      }
      default:
    }
  }

  /** Whether the id belongs to a node that is not malicious and never ran twice. */
  #isHonest(id: NodeId): boolean {
    const node = this.#world.nodes.find((one) => one.key.id === id);
    return node !== undefined && node.attack === null && !this.#duplicatedIdentities.has(id);
  }

  #processesOf(id: NodeId): SimulatedNode[] {
    return this.#world.nodes.filter((node) => node.isRunning && node.key.id === id);
  }
}
