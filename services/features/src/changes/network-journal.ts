/**
 * Reads the journals of all nodes as one: times are corrected for wrong clocks, and marks go to the machines they name.
 */
import type { NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../finder.js';
import type { PlacedChange } from './change-types.js';
import { type JournalRecord, journalKind } from './record.js';

export type JournalView = Pick<FinderView, 'nodes' | 'record'>;

/** Returns the changes of all machines and all marks between two Unix times, in no particular order. */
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

/** The old and the new pods of one rollout start and stop within this time. */
const rolloutMs = 15 * 60_000;

/**
 * A machine that gets its first pod of a Deployment knows only that the pod has started. The start is part of a rollout
 * if, at about that time, another machine rolled out the same version or stopped a pod of another version.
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

/** A mark names a machine by its name, so that the mark also applies to a node that replaces the machine's node. */
function machinesOfMark(target: string, nodes: readonly NodeStatus[]): (NodeId | null)[] {
  return target === '' ? [null] : nodes.filter(({ id, name }) => name === target || id === target).map(({ id }) => id);
}

/**
 * Returns the journal of a node that observes its machine. Without such a journal, the machine's changes are unknown.
 */
export function observedJournalOf({ record }: JournalView, node: NodeId): JournalRecord | undefined {
  const journal = record(journalKind, node);
  return journal?.isObserving === true ? journal : undefined;
}
