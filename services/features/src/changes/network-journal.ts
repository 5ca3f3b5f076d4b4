/**
 * Merges the change journals of all nodes. Times are corrected for clock offsets, and each user's note (a mark) is
 * assigned to the machine that the note names.
 */
import type { NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../finder.js';
import type { PlacedChange } from './change-types.js';
import { type JournalRecord, journalKind } from './record.js';

export type JournalView = Pick<FinderView, 'nodes' | 'record'>;

/** Returns the changes of all machines, including users' notes, between two Unix times and in no particular order. */
export function changesBetween({ nodes, record }: JournalView, fromMs: number, toMs: number): PlacedChange[] {
  const placed: PlacedChange[] = [];
  for (const { id, clockOffsetSeconds = 0 } of nodes)
    for (const change of record(journalKind, id)?.changes ?? []) {
      const atMs = change.atMs - 1_000 * clockOffsetSeconds;
      if (atMs < fromMs || atMs > toMs) continue;
      const places = change.type === 'mark' ? machinesOfMark(change.detail, nodes) : [id];
      for (const node of places) placed.push({ ...change, atMs, node, signer: id });
    }
  return withRollouts(placed);
}

/**
 * Pod starts and stops on different machines are taken for one Kubernetes rollout if they are at most this far apart.
 */
const rolloutMs = 15 * 60_000;

/**
 * Marks the pod starts that belong to the rollout of a Kubernetes Deployment. One machine cannot always tell a rollout
 * from a plain start. So the function also checks whether, at about the same time, another machine rolled out that
 * version or stopped an older pod.
 */
function withRollouts(changes: readonly PlacedChange[]): PlacedChange[] {
  const evidence = new Map<string, PlacedChange[]>();
  for (const change of changes)
    if ((change.type === 'rollout' || change.type === 'stopped') && change.detail !== '') {
      if (!evidence.has(change.subject)) evidence.set(change.subject, []);
      evidence.get(change.subject)?.push(change);
    }
  return changes.map((change) => {
    const showsRollout = ({ type, detail, atMs }: PlacedChange): boolean =>
      Math.abs(atMs - change.atMs) <= rolloutMs && (detail === change.detail) === (type === 'rollout');
    const isRollout = change.type === 'started' && evidence.get(change.subject)?.some(showsRollout) === true;
    return isRollout ? { ...change, type: 'rollout' } : change;
  });
}

/**
 * Returns the nodes to which a user's note applies, or `[null]` for the whole network. Notes match by name, so they
 * still apply after a machine is reinstalled with a new node id.
 */
function machinesOfMark(target: string, nodes: readonly NodeStatus[]): (NodeId | null)[] {
  return target === '' ? [null] : nodes.filter(({ id, name }) => name === target || id === target).map(({ id }) => id);
}

/** Returns a node's change journal, or undefined if the node has none or has switched change tracking off. */
export function observedJournalOf({ record }: JournalView, node: NodeId): JournalRecord | undefined {
  const journal = record(journalKind, node);
  return journal?.isObserving === true ? journal : undefined;
}
