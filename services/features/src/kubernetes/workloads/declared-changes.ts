/**
 * Runs on the elected watchers: compares each workload, Service, Ingress and ConfigMap with its previous version, and reports
 * the changed fields together with the way back.
 */
import { listOf } from '@starling/contract';
import type { ClusterWorkload, Declaration, DeclaredObject } from '../../platform/kubernetes/cluster.js';
import {
  type DeclaredChange,
  formatDeclaredChange,
  maxReasonBytes,
  deletedText,
} from '../../records/kubernetes/declared-change.js';
import { fact, type WorkloadReport } from '../../records/kubernetes/workloads-record.js';

/** A changed ConfigMap is reported for at most this many of the workloads that read it. */
const maxReaders = 5;
/** The status of a workload may still look complete for this long after a change of its template. */
const statusLagMs = 6_000;

export class DeclaredChanges {
  /** The Services, Ingresses and ConfigMaps of the previous round, by their kinds and names. */
  #objects: ReadonlyMap<string, DeclaredObject> = new Map();
  /** The Unix time at which each unfinished rollout was first seen. */
  readonly #rollouts = new Map<string, number>();

  /** Returns the reports about what has changed in a workload since the previous round. */
  ofWorkload(before: ClusterWorkload, after: ClusterWorkload, atMs: number, nowMs: number): WorkloadReport[] {
    const { name, revision, ready, desired, isRollingOut } = after;
    const isUnchanged = before.declaration === after.declaration && before.desired === desired;
    const changes = isUnchanged ? [] : compareWorkloads(before, after);
    const reports = changes.map((change) => fact(name, 'changed', formatDeclaredChange(change), atMs));
    const hasNewTemplate = changes.some(({ type }) => type !== 'stopped');
    if (hasNewTemplate || (before.revision !== '' && before.revision !== revision)) this.#rollouts.set(name, nowMs);
    const isSettled = nowMs - (this.#rollouts.get(name) ?? nowMs) >= statusLagMs && ready >= desired && !isRollingOut;
    if (!isSettled) return reports;
    this.#rollouts.delete(name);
    return [...reports, fact(name, 'settled', '', nowMs)];
  }

  /** Returns the reports about the other objects that have changed or have been deleted since the previous round. */
  ofObjects(objects: readonly DeclaredObject[], workloads: readonly ClusterWorkload[], atMs: number): WorkloadReport[] {
    const previous = this.#objects;
    this.#objects = new Map(objects.map((object) => [`${object.kind} ${object.name}`, object]));
    for (const name of this.#rollouts.keys())
      if (!workloads.some((workload) => workload.name === name)) this.#rollouts.delete(name);
    return [...previous].flatMap(([key, before]) => {
      const after = this.#objects.get(key);
      const change = after === before ? null : compareObjects(before, after);
      if (change === null) return [];
      const names = before.kind === 'ConfigMap' ? readersOf(before.name, workloads) : [before.name];
      return names.map((name) => fact(name, 'changed', formatDeclaredChange(change), atMs));
    });
  }
}

function compareWorkloads(earlier: ClusterWorkload, present: ClusterWorkload): DeclaredChange[] {
  const { declaration: before, desired: formerReplicas } = earlier;
  const { declaration: after, desired, kind } = present;
  if (before === undefined || after === undefined) return [];
  const origin = { kind, ...originOf(before, after) };
  const differences = differencesOf(before, after);
  const changes: DeclaredChange[] = [];
  if (formerReplicas > 0 && desired === 0 && kind !== 'DaemonSet' && after.isDeleted !== true) {
    const text = `from ${formerReplicas} to 0`;
    const undo =
      origin.manager === '' || isKubectl(origin.manager)
        ? { undo: 'scale' as const, argument: String(formerReplicas) }
        : {};
    changes.push({ ...origin, ...undo, type: 'stopped', text });
  }
  if (differences.length > 0) {
    // A controller would restore its change. A new annotation only announces a change of something else, such as a ConfigMap.
    const canUndo = isKubectl(origin.manager) && differences.some(({ isAnnotation }) => !isAnnotation);
    changes.push(withText({ ...origin, ...(canUndo && { undo: 'rollout' }), type: 'rollout' }, differences));
  } else if (before.restartedAt !== after.restartedAt) {
    const text = listOf(after.reads.map((source) => `the ${source}`));
    changes.push({ ...origin, undo: '', argument: '', type: 'restarted', text });
  }
  return changes;
}

function compareObjects(earlier: DeclaredObject, present: DeclaredObject | undefined): DeclaredChange | null {
  const { kind, name, declaration } = earlier;
  const change = { type: 'reconfigured', kind } as const;
  if (present === undefined) {
    const text = kind === 'ConfigMap' ? `the ConfigMap ${name.split('/')[1]} was deleted` : deletedText;
    return { ...change, undo: '', argument: '', manager: '', text };
  }
  const differences = differencesOf(declaration, present.declaration);
  return differences.length === 0
    ? null
    : withText({ ...change, ...originOf(declaration, present.declaration) }, differences);
}

/** Kubernetes records no manager for `kubectl scale` or for the removal of a field. The latest entry is then an old one. */
function originOf(before: Declaration, after: Declaration): Pick<DeclaredChange, 'manager' | 'undo' | 'argument'> {
  const manager = after.managedAtMs > before.managedAtMs ? after.manager : '';
  const isOfHelm = manager === 'helm' && after.helmRelease !== '';
  return isOfHelm ? { manager, undo: 'helm', argument: after.helmRelease } : { manager, undo: '', argument: '' };
}

function isKubectl(manager: string): boolean {
  return manager.startsWith('kubectl');
}

interface Difference {
  readonly text: string;
  readonly isAnnotation: boolean;
}

/** Returns the differences in the order of the fields, which begins with the most telling fields. */
function differencesOf({ fields: before }: Declaration, { fields: after }: Declaration): Difference[] {
  return Object.keys({ ...after, ...before }).flatMap((name): Difference | [] => {
    const former = before[name];
    const present = after[name];
    if (former === present) return [];
    const isAnnotation = name.includes('annotations');
    if (former === undefined || present === undefined)
      return { text: `${name} was ${former === undefined ? 'added' : 'removed'}`, isAnnotation };
    const isHidden = former.startsWith('#') || present.startsWith('#');
    return { text: isHidden ? `${name} changed` : `${name} went from ${former} to ${present}`, isAnnotation };
  });
}

/** Names as many differences as fit into a report, and counts the others. */
function withText(change: Omit<DeclaredChange, 'text'>, differences: readonly Difference[]): DeclaredChange {
  const room = maxReasonBytes - formatDeclaredChange({ ...change, text: '' }).length;
  for (let count = Math.min(3, differences.length); ; count--) {
    const others = differences.length - count;
    const named = differences.slice(0, count).map(({ text }) => text);
    const text = `${named.join(', ')}${others === 0 ? '' : `, and ${others} more`}`;
    if (count === 1 || text.length <= room) return { ...change, text };
  }
}

function readersOf(configMap: string, workloads: readonly ClusterWorkload[]): string[] {
  const [namespace, name] = configMap.split('/');
  return workloads
    .filter(
      (workload) =>
        workload.name.startsWith(`${namespace}/`) && workload.declaration?.reads.includes(`ConfigMap ${name}`),
    )
    .map((workload) => workload.name)
    .sort()
    .slice(0, maxReaders);
}
