/** Keeps the outline of each forgotten node for a day, so that forgetting a machine changes no earlier moment. */
import { dayMs, type NodeSummary } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import { type StateDeclaration, stored } from '../../feature/state.ts';
import { absentAt, aliveAt } from './past-status.ts';

/** A period in which a node did not run. */
export interface FormerOutage {
  readonly type: 'stopped' | 'lost';
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** All times are Unix times. */
export interface FormerNode extends Pick<NodeSummary, 'id' | 'name' | 'version' | 'labels' | 'incarnation'> {
  /** The start of the node's known history. */
  readonly fromMs: number;
  readonly forgottenAtMs: number;
  /** True if the node has left for good by itself, as a replica does. */
  readonly isRetired: boolean;
  readonly outages: readonly FormerOutage[];
}

/** Beyond this number, retired nodes are dropped first, and then the nodes that were forgotten longest ago. */
const maxFormerNodes = 200;

export const formerNodesFile: StateDeclaration<readonly FormerNode[]> = {
  name: 'former-nodes.json',
  maxBytes: 2_000_000,
  content: 'outlines of forgotten nodes',
  schema: stored.list(
    stored.object({
      id: { type: 'string', pattern: '^[0-9a-f]{64}$' },
      name: stored.text,
      version: stored.text,
      labels: stored.map(stored.text),
      incarnation: stored.integer,
      fromMs: stored.time,
      forgottenAtMs: stored.time,
      isRetired: stored.boolean,
      outages: stored.list(
        stored.object({ type: { enum: ['stopped', 'lost'] }, sinceMs: stored.time, untilMs: stored.time }),
      ),
    }),
  ),
};

export class FormerNodes {
  /** Called when a node has been added. */
  onChange: () => void = () => undefined;
  #nodes: readonly FormerNode[] = [];

  get all(): readonly FormerNode[] {
    return this.#nodes;
  }

  /** False if so many machines were forgotten at this moment, as by one revocation, that a further outline is dropped. */
  hasRoomAt(nowMs: number): boolean {
    const last = this.#nodes[maxFormerNodes - 1];
    return last === undefined || last.isRetired || last.forgottenAtMs !== Math.round(nowMs);
  }

  /** Each given node replaces an outline with the same id. */
  add(added: readonly FormerNode[], nowMs: number): void {
    if (added.length === 0) return;
    const byId = new Map<NodeId, FormerNode>([...this.#nodes, ...added].map((node) => [node.id, node]));
    this.#nodes = [...byId.values()]
      .filter(({ forgottenAtMs }) => Math.abs(nowMs - forgottenAtMs) < dayMs)
      .sort((a, b) => Number(a.isRetired) - Number(b.isRetired) || b.forgottenAtMs - a.forgottenAtMs)
      .slice(0, maxFormerNodes);
    this.onChange();
  }

  /** Returns the nodes that were still members at a Unix time, as they were then. The summaries have no values. */
  at(atMs: number): NodeSummary[] {
    return this.#nodes
      .filter(({ fromMs, forgottenAtMs }) => fromMs <= atMs && atMs < forgottenAtMs)
      .map((node) => {
        const outage = node.outages.find(({ sinceMs, untilMs }) => sinceMs <= atMs && atMs < untilMs);
        const returnsMs = node.outages.map(({ untilMs }) => untilMs).filter((untilMs) => untilMs <= atMs);
        if (outage === undefined) return aliveAt(node, atMs, Math.max(node.fromMs, ...returnsMs));
        const isFinal = node.isRetired && outage.untilMs >= node.forgottenAtMs;
        return absentAt(node, atMs, outage, isFinal ? 'retired' : undefined);
      });
  }
}
