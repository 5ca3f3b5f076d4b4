/**
 * Keeps the outline of each forgotten node for a day, so that forgetting a machine changes no earlier moment. A member that
 * publishes no history, such as a program, also leaves an outline when it restarts, and when this node stops.
 */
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
  /** The end of the time that the outline describes. */
  readonly forgottenAtMs: number;
  /** Set if the member was not forgotten. The outline then ends with a restart of the member, or with a stop of this node. */
  readonly wasStillMember?: boolean;
  readonly isRevoked?: boolean;
  /** True if the node has left for good by itself, as a replica does. */
  readonly isRetired: boolean;
  readonly outages: readonly FormerOutage[];
}

/** Beyond this number, retired members and members that were not forgotten are dropped first, and then the nodes that were forgotten longest ago. */
export const maxFormerNodes = 200;
/** An outline that spans several runs keeps the outages between this many runs. */
const maxJoinedOutages = 64;

export const formerNodesFile: StateDeclaration<readonly FormerNode[]> = {
  name: 'former-nodes.json',
  maxBytes: 2_000_000,
  content: 'outlines of forgotten nodes',
  schema: stored.list(
    stored.object(
      {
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
      },
      { wasStillMember: stored.boolean, isRevoked: stored.boolean },
    ),
  ),
};

export class FormerNodes {
  /** Called when a node has been added. */
  onChange: () => void = () => undefined;
  #nodes: readonly FormerNode[] = [];
  #forgottenById: ReadonlyMap<NodeId, FormerNode> = new Map();

  get all(): readonly FormerNode[] {
    return this.#nodes;
  }

  /** False if so many machines were forgotten at this moment, as by one revocation, that a further outline is dropped. */
  hasRoomAt(nowMs: number): boolean {
    const last = this.#nodes[maxFormerNodes - 1];
    return last === undefined || isRoutine(last) || last.forgottenAtMs !== Math.round(nowMs);
  }

  /** The outlines of the members that were taken off the list, even if they have returned since. */
  get forgotten(): FormerNode[] {
    return [...this.#forgottenById.values()];
  }

  forgottenOutlineOf(id: NodeId): FormerNode | undefined {
    return this.#forgottenById.get(id);
  }

  /** Adds the outline of a member's latest run, joined with the outline of the runs before it. */
  append(latest: FormerNode, nowMs: number): void {
    const earlier = this.#nodes.find(({ id, wasStillMember }) => id === latest.id && wasStillMember === true);
    if (earlier === undefined) return this.add([latest], nowMs);
    // An outage that has outlasted the earlier outline is in both outlines.
    const lastMs = latest.outages[0]?.sinceMs ?? Number.POSITIVE_INFINITY;
    const all = [...earlier.outages.filter(({ untilMs }) => untilMs <= lastMs), ...latest.outages];
    // The outline must not call the member alive in an outage that has been dropped.
    const fromMs = all.at(-maxJoinedOutages - 1)?.untilMs ?? Math.min(earlier.fromMs, latest.fromMs);
    this.add([{ ...latest, fromMs, outages: all.slice(-maxJoinedOutages) }], nowMs);
  }

  /** Each given node replaces an outline with the same id. */
  add(added: readonly FormerNode[], nowMs: number): void {
    if (added.length === 0) return;
    const byId = new Map<NodeId, FormerNode>([...this.#nodes, ...added].map((node) => [node.id, node]));
    this.#nodes = [...byId.values()]
      .filter(({ forgottenAtMs }) => Math.abs(nowMs - forgottenAtMs) < dayMs)
      .sort((a, b) => Number(isRoutine(a)) - Number(isRoutine(b)) || b.forgottenAtMs - a.forgottenAtMs)
      .slice(0, maxFormerNodes);
    const forgotten = this.#nodes.filter(({ wasStillMember }) => wasStillMember !== true);
    this.#forgottenById = new Map(forgotten.map((node) => [node.id, node]));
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

function isRoutine({ isRetired, wasStillMember = false }: FormerNode): boolean {
  return isRetired || wasStillMember;
}
