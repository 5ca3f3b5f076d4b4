/**
 * Merges the change journals of all nodes. Times are corrected for clock offsets, and each user's note (a mark) is
 * assigned to the machine that the note names.
 */
import { groupBy, type NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../../core/findings/finder.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import type { PlacedChange } from './change-types.ts';
import { clusterChanges } from './cluster-changes.ts';
import { type JournalEntry, type JournalRecord, journalKind } from './record.ts';

/**
 * Looks up the changes, such as upgrades, of all machines between two Unix times. A large network has 100,000 changes,
 * and only a few are relevant to findings. This class therefore copies only the changes that a caller asks for.
 */
export class NetworkChanges {
  readonly #view: FinderView;
  readonly #fromMs: number;
  readonly #toMs: number;
  readonly #ofClusters: readonly PlacedChange[];
  readonly #byNode = new Map<NodeId | null, readonly PlacedChange[]>();
  #marks: ReadonlyMap<NodeId | null, readonly PlacedChange[]> | undefined;

  constructor(view: FinderView, fromMs: number, toMs: number) {
    this.#view = view;
    this.#fromMs = fromMs;
    this.#toMs = toMs;
    this.#ofClusters = clusterChanges(view).filter((change) => overlaps(change, fromMs, toMs));
  }

  /** Returns the changes of one machine. With null, returns the users' notes for the whole network. */
  get(node: NodeId | null): readonly PlacedChange[] {
    const known = this.#byNode.get(node);
    if (known !== undefined) return known;
    const { nodes } = this.#view;
    this.#marks ??= groupBy(this.#select(nodes, isMark), (mark) => mark.node);
    const status = node === null ? undefined : nodeById(nodes, node);
    const own = status === undefined ? [] : this.#select([status], (change) => !isMark(change));
    const ofClusters = this.#ofClusters.filter((change) => change.node === node);
    const changes = [...own, ...ofClusters, ...(this.#marks.get(node) ?? [])];
    this.#byNode.set(node, changes);
    return changes;
  }

  /**
   * Returns the changes of all machines from `fromMs` to `toMs`, limited to the time range given to the constructor.
   */
  between(fromMs: number, toMs: number): PlacedChange[] {
    const changes = this.#select(this.#view.nodes, (change, atMs) => overlaps(change, fromMs, toMs, atMs));
    const ofClusters = this.#ofClusters.filter((change) => overlaps(change, fromMs, toMs));
    return [...changes, ...ofClusters];
  }

  /** Returns at least the newest `count` changes of all machines in no particular order, and the number of the others. */
  newest(count: number): { readonly changes: PlacedChange[]; readonly omitted: number } {
    const { nodes } = this.#view;
    const timesMs: number[] = [];
    const marks = this.#select(nodes, (change, atMs) => {
      if (!isMark(change)) timesMs.push(atMs);
      return isMark(change);
    });
    const firstMs = Float64Array.from(timesMs).sort().at(-count) ?? Number.NEGATIVE_INFINITY;
    const own = this.#select(nodes, (change, atMs) => !isMark(change) && atMs >= firstMs);
    return { changes: [...own, ...marks, ...this.#ofClusters], omitted: timesMs.length - own.length };
  }

  /**
   * Returns the changes that the given nodes have published and that `isWanted` accepts. The time passed to `isWanted`
   * is already converted to this node's clock.
   */
  #select(signers: readonly NodeStatus[], isWanted: (change: JournalEntry, atMs: number) => boolean): PlacedChange[] {
    const { nodes, record } = this.#view;
    const placed: PlacedChange[] = [];
    const isCopy = findCopiesOfMarks();
    for (const { id, clockOffsetSeconds = 0 } of signers)
      for (const change of record(journalKind, id)?.changes ?? []) {
        const atMs = change.atMs - 1_000 * clockOffsetSeconds;
        if (!overlaps(change, this.#fromMs, this.#toMs, atMs) || !isWanted(change, atMs)) continue;
        if (isMark(change) && isCopy(change, id)) continue;
        // List the fields one by one, because `{ ...change, node }` is slower.
        const { type, subject, detail, others, former, units, transition } = change;
        const endMs = atMs + durationOf(change);
        for (const node of isMark(change) ? machinesOfMark(detail, nodes) : [id])
          placed.push(
            (former ?? units ?? transition) === undefined
              ? { type, atMs, endMs, subject, detail, others, node, signer: id }
              : { ...withShiftedStart(change, atMs), endMs, node, signer: id },
          );
      }
    return placed;
  }
}

/** Returns a test for a mark that another node has already given. A repeated request leaves such a copy at each node. */
function findCopiesOfMarks(): (mark: JournalEntry, signer: NodeId) => boolean {
  const firstSigners = new Map<string, NodeId>();
  return ({ atMs, subject, detail }, signer) => {
    const key = `${atMs} ${detail} ${subject}`;
    if (!firstSigners.has(key)) firstSigners.set(key, signer);
    return firstSigners.get(key) !== signer;
  };
}

function withShiftedStart(change: JournalEntry, atMs: number): JournalEntry {
  const { transition } = change;
  const sinceMs = (transition?.sinceMs ?? 0) + atMs - change.atMs;
  return { ...change, atMs, ...(transition && { transition: { ...transition, sinceMs } }) };
}

function durationOf({ atMs, endMs = atMs }: JournalEntry): number {
  return Math.max(0, endMs - atMs);
}

/** @param atMs the start of the change by this node's clock */
function overlaps(change: JournalEntry, fromMs: number, toMs: number, atMs = change.atMs): boolean {
  return atMs <= toMs && atMs + durationOf(change) >= fromMs;
}

function isMark({ type }: JournalEntry): boolean {
  return type === 'mark';
}

/**
 * Returns the nodes to which a user's note applies, or `[null]` for the whole network. Notes match by name, so they
 * still apply after a machine is reinstalled with a new node id.
 */
function machinesOfMark(target: string, nodes: readonly NodeStatus[]): (NodeId | null)[] {
  return target === '' ? [null] : nodes.filter(({ id, name }) => name === target || id === target).map(({ id }) => id);
}

/** Returns a node's change journal, or undefined if the node has none or has switched change tracking off. */
export function observedJournalOf({ record }: FinderView, node: NodeId): JournalRecord | undefined {
  const journal = record(journalKind, node);
  return journal?.isObserving === true ? journal : undefined;
}
