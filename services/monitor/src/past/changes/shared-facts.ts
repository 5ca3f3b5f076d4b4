/**
 * When several machines have the same fault, looks for a recent change or a property (kernel, system, label) that all
 * of these machines share and that no other machine has.
 */
import { type NodeStatus, printable } from '@starling/contract';
import { type NodeId, runsMonitor } from '@starling/gossip/format';
import { type Finding, packagesOf, startMsOf } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { type PlacedChange, typeDefinitions } from './change-types.ts';
import { isFoundByScan, isPackageRun } from './journal.ts';
import { type NetworkChanges, observedJournalOf } from './network-journal.ts';

export type SharedFact = NonNullable<Finding['shared']>;

/** How far back to look for a change that all machines with the same fault have in common. */
export const sharedWindowMs = 24 * 3_600_000;
/**
 * A finding can point out a change, or a property such as the kernel version, that only the affected machines have.
 * These are the minimum numbers of affected machines for such a hint. The minimum is higher for a property, because two
 * machines often share a kernel or label by chance.
 */
const minMachines = { change: 2, trait: 3 } as const;

interface Comparison {
  /** When the fault began on each affected machine, Unix time. */
  readonly startsMs: ReadonlyMap<NodeId, number>;
  readonly affected: readonly NodeStatus[];
  readonly others: readonly NodeStatus[];
  /** Returns true if the change can concern the fault of its machine. */
  readonly concerns: (change: PlacedChange) => boolean;
}

/**
 * Given several machines with the same fault, returns a change or property that they all have and no other machine has.
 * Returns null if there is none.
 */
export function findSharedFact(
  findings: readonly Finding[],
  changesByNode: NetworkChanges,
  view: FinderView,
  concerns: Comparison['concerns'],
): SharedFact | null {
  const startsMs = new Map(findings.map((finding) => [finding.node, startMsOf(finding)]));
  if (startsMs.size < minMachines.change) return null;
  const affected = view.nodes.filter(({ id }) => startsMs.has(id));
  const others = view.nodes.filter((node) => !startsMs.has(node.id) && node.state === 'alive' && runsMonitor(node));
  // Affected and healthy machines can be compared only if every machine has published its list of changes.
  const isKnown = ({ id }: NodeStatus): boolean => observedJournalOf(view, id) !== undefined;
  if (others.length === 0 || !affected.every(isKnown) || !others.every(isKnown)) return null;
  const comparison = { startsMs, affected, others, concerns };
  return findSharedChange(comparison, changesByNode, view) ?? findSharedTrait(comparison, view);
}

function findSharedChange(
  { startsMs, affected, others, concerns }: Comparison,
  changesByNode: NetworkChanges,
  view: FinderView,
): SharedFact | null {
  const precedingOf = ({ id }: NodeStatus): PlacedChange[] => {
    const startMs = startsMs.get(id) ?? Number.NaN;
    return changesByNode.get(id).filter(({ atMs }) => atMs <= startMs && atMs >= startMs - sharedWindowMs);
  };
  const preceding = affected.map(precedingOf);
  // A change is not to blame if a healthy machine has had the same change, even long before the fault. So search the
  // healthy machine's older changes too.
  const hasHad = ({ id }: NodeStatus, change: PlacedChange): boolean => {
    const journal = observedJournalOf(view, id);
    if (change.type === 'kernel') return journal?.kernel === change.subject;
    if (isPackageRun(change) && changesByNode.get(id).some(hasUnnamedPackages)) return true;
    const changes = change.detail === '' || change.type === 'mark' ? changesByNode.get(id) : journal?.changes;
    return changes?.some((other) => overlaps(other, change)) === true;
  };
  const change = (preceding[0] ?? [])
    .filter((candidate) => typeDefinitions[candidate.type].weight > 1 && concerns(candidate))
    // Only a machine with a fault scans its files, so nobody knows whether the other machines have had such a change.
    .filter((candidate) => !isFoundByScan(candidate))
    .sort((a, b) => typeDefinitions[b.type].weight - typeDefinitions[a.type].weight || b.atMs - a.atMs)
    .find(
      (candidate) =>
        preceding.every((changes) => changes.some((other) => isSameChange(other, candidate))) &&
        !others.some((node) => hasHad(node, candidate)),
    );
  if (change === undefined) return null;
  const today = view.asOf.time.slice(0, 10);
  const isToday = preceding.every((changes) =>
    changes.some((other) => isSameChange(other, change) && new Date(other.atMs).toISOString().startsWith(today)),
  );
  const predicate = describeSharedChange(change, isToday ? 'today' : 'in the 24 h before');
  return sharedFact(change.type, change.subject, affected.length, predicate);
}

/** Returns true if a package manager run changed packages that the journal entry does not name. */
function hasUnnamedPackages(change: PlacedChange): boolean {
  return change.type === 'packages' || (isPackageRun(change) && change.others > 0);
}

type Identity = Pick<PlacedChange, 'type' | 'subject'>;

function isSameChange(a: Identity, b: Identity): boolean {
  // Two changes whose names are hidden for privacy cannot be compared, so they never count as equal.
  const isHidden = a.subject === '' && a.type !== 'boot' && a.type !== 'packages';
  return a.type === b.type && a.subject === b.subject && !isHidden;
}

/**
 * Returns true if two changes may be the same change on different machines, such as two upgrades that have a package in
 * common.
 */
function overlaps(a: Identity, b: Identity): boolean {
  if (a.type !== b.type) return a.type === 'kernel' && b.type === 'boot';
  return a.subject === '' || packagesOf(a.subject).some((name) => packagesOf(b.subject).includes(name));
}

function describeSharedChange(change: PlacedChange, when: string): string {
  if (change.type === 'kernel') return `were rebooted into kernel ${change.subject} ${when}`;
  if (change.type === 'boot') return `were rebooted ${when}`;
  return `had this change ${when}: ${typeDefinitions[change.type].describe({ ...change, others: 0 })}`;
}

function findSharedTrait({ affected, others }: Comparison, view: FinderView): SharedFact | null {
  const [first] = affected;
  if (first === undefined || affected.length < minMachines.trait) return null;
  const traits: readonly (readonly [verb: string, prefix: string, read: (node: NodeStatus) => string | undefined])[] = [
    ['run', 'kernel ', ({ id }) => observedJournalOf(view, id)?.kernel],
    ['run', '', ({ id }) => observedJournalOf(view, id)?.system],
    ['run', 'Starling ', ({ version }) => version],
    ...Object.keys(first.labels).map(
      (key) => ['have the label', `${key}=`, (node: NodeStatus) => node.labels[key]] as const,
    ),
  ];
  for (const [verb, prefix, read] of traits) {
    const value = read(first) ?? '';
    const hasTrait = (node: NodeStatus): boolean => read(node) === value;
    if (value !== '' && affected.every(hasTrait) && !others.some(hasTrait))
      return sharedFact('trait', prefix + value, affected.length, `${verb} ${prefix}${value}`);
  }
  return null;
}

function sharedFact(type: string, subject: string, machines: number, predicate: string): SharedFact {
  const text = `${machines === 2 ? 'both' : `all ${machines}`}, and no other machine, ${predicate}`;
  return { type, subject: printable(subject), machines, text: printable(text) };
}
