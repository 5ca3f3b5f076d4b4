/**
 * Runs on the elected watchers: compares each workload, Service, Ingress and ConfigMap with its previous version, and reports
 * the changed fields together with the way back.
 */
import { hasMaskedAddress } from '@starling/runtime/masking';
import {
  type ClusterWorkload,
  type Declaration,
  type DeclaredObject,
  podAnnotationsField,
} from '../../platform/kubernetes/cluster.ts';
import {
  type ChangeFacts,
  type FieldChange,
  noDetails,
  withinRecordLimits,
} from '../../records/kubernetes/declared-change.ts';
import { firstBackendField, reasonOfChange } from '../../records/kubernetes/report-texts.ts';
import { reportOf, type WorkloadReport } from '../../records/kubernetes/workloads-record.ts';

/** A changed ConfigMap is reported for at most this many of the workloads that read it. */
const maxReaders = 5;
/** The status of a workload may still look complete for this long after a change of its template. */
const statusLagMs = 6_000;
/** An Ingress that appears this long after its last write has only become visible, as after the start of a watcher. */
const maxNewAgeMs = 60_000;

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
    const reports = changes.map((change) => reportOfChange(name, change, atMs));
    const hasNewTemplate = changes.some(({ type }) => type !== 'stopped');
    if (hasNewTemplate || (before.revision !== '' && before.revision !== revision)) this.#rollouts.set(name, nowMs);
    const isSettled = nowMs - (this.#rollouts.get(name) ?? nowMs) >= statusLagMs && ready >= desired && !isRollingOut;
    if (!isSettled) return reports;
    this.#rollouts.delete(name);
    return [...reports, reportOf.completeRollout(name, nowMs)];
  }

  /** Returns the reports about the other objects that were changed, deleted or (Ingresses only) created since the previous round. */
  ofObjects(objects: readonly DeclaredObject[], workloads: readonly ClusterWorkload[], atMs: number): WorkloadReport[] {
    const previous = this.#objects;
    this.#objects = new Map(objects.map((object) => [`${object.kind} ${object.name}`, object]));
    for (const name of this.#rollouts.keys())
      if (!workloads.some((workload) => workload.name === name)) this.#rollouts.delete(name);
    return [...new Map([...this.#objects, ...previous])].flatMap(([key, object]) => {
      const change = previous.has(key) ? compareObjects(object, this.#objects.get(key)) : creationOf(object, atMs);
      if (change === null || previous.size === 0) return [];
      const names = object.kind === 'ConfigMap' ? readersOf(object.name, workloads) : [object.name];
      return names.map((name) => reportOfChange(name, change, atMs));
    });
  }
}

/** A new Ingress can take a path away from a working site. The fields of an Ingress begin with its first backend. */
function creationOf({ kind, declaration }: DeclaredObject, atMs: number): ChangeFacts | null {
  if (kind !== 'Ingress' || atMs - declaration.managedAtMs >= maxNewAgeMs) return null;
  const fields = [fieldChangeOf(firstBackendField, '', undefined, Object.values(declaration.fields)[0])];
  const origin = originOf({ ...declaration, managedAtMs: 0 }, declaration);
  return { ...noDetails, ...origin, type: 'reconfigured', kind, fields };
}

function reportOfChange(name: string, change: ChangeFacts, atMs: number): WorkloadReport {
  // The reason names no tool for a rollout without an author, because watchers of release 0.10.0 must agree on its words.
  const worded: ChangeFacts =
    change.manager === '' && change.undo !== 'scale' ? { ...change, undo: '', argument: '' } : change;
  return reportOf.change(name, withinRecordLimits(change), reasonOfChange(worded), atMs);
}

function compareWorkloads(earlier: ClusterWorkload, present: ClusterWorkload): ChangeFacts[] {
  const { declaration: before, desired: formerReplicas } = earlier;
  const { declaration: after, desired, kind } = present;
  if (before === undefined || after === undefined) return [];
  const origin = { ...noDetails, kind, ...originOf(before, after) };
  const fields = differencesOf(before, after);
  const changes: ChangeFacts[] = [];
  if (formerReplicas > 0 && desired === 0 && kind !== 'DaemonSet' && after.isDeleted !== true) {
    const replicas = fieldChangeOf('the replicas', '', String(formerReplicas), '0');
    const undo =
      origin.manager === '' || isKubectl(origin.manager)
        ? { undo: 'scale' as const, argument: String(formerReplicas) }
        : {};
    changes.push({ ...origin, ...undo, type: 'stopped', fields: [replicas] });
  }
  if (fields.length > 0) {
    changes.push({ ...origin, ...undoOfRollout(origin.manager, after, fields), type: 'rollout', fields });
  } else if (before.restartedAt !== after.restartedAt)
    changes.push({ ...origin, undo: '', argument: '', type: 'restarted', reads: after.reads });
  return changes;
}

function compareObjects(earlier: DeclaredObject, present: DeclaredObject | undefined): ChangeFacts | null {
  if (present === earlier) return null;
  const { kind, name, declaration } = earlier;
  const change = { ...noDetails, type: 'reconfigured', kind } as const;
  if (present === undefined)
    return { ...change, undo: '', argument: '', manager: '', deleted: name.slice(name.indexOf('/') + 1) };
  const fields = differencesOf(declaration, present.declaration);
  return fields.length === 0 ? null : { ...change, ...originOf(declaration, present.declaration), fields };
}

/** Kubernetes records no manager for `kubectl scale` or for the removal of a field. The latest entry is then an old one. */
export function originOf(before: Declaration, after: Declaration): Pick<ChangeFacts, 'manager' | 'undo' | 'argument'> {
  const manager = after.managedAtMs > before.managedAtMs ? after.manager : '';
  const isOfHelm = manager === 'helm' && after.helmRelease !== '';
  return isOfHelm ? { manager, undo: 'helm', argument: after.helmRelease } : { manager, undo: '', argument: '' };
}

/**
 * Returns the tool that can undo some differences of a template. A controller would restore its change. Helm 3 and kubectl
 * leave no manager when they only remove a field.
 */
export function undoOfRollout(
  manager: string,
  { helmRelease }: Declaration,
  fields: readonly FieldChange[],
): Pick<ChangeFacts, 'undo' | 'argument'> {
  if (fields.length > 0 && helmRelease !== '' && (manager === 'helm' || manager === ''))
    return { undo: 'helm', argument: helmRelease };
  // A new annotation only announces a change of something else, such as a ConfigMap.
  const canUndo = (manager === '' || isKubectl(manager)) && fields.some(({ field }) => field !== podAnnotationsField);
  return { undo: canUndo ? 'rollout' : '', argument: '' };
}

function isKubectl(manager: string): boolean {
  return manager.startsWith('kubectl');
}

/** Returns the differences in the order of the fields, which begins with the images and the other most telling fields. */
export function differencesOf(earlier: Declaration, present: Declaration): FieldChange[] {
  const before = valuesOf(earlier);
  const after = valuesOf(present);
  const containers = new Map(
    [...earlier.images, ...present.images].map(({ container }) => [imageFieldOf(container), container]),
  );
  return Object.keys({ ...after, ...before }).flatMap((field) =>
    before[field] === after[field]
      ? []
      : fieldChangeOf(field, containers.get(field) ?? '', before[field], after[field]),
  );
}

function valuesOf({ images, fields }: Declaration): Declaration['fields'] {
  const references = images.map(({ container, reference }) => [imageFieldOf(container), reference] as const);
  return { ...Object.fromEntries(references), ...fields };
}

function imageFieldOf(container: string): string {
  return `the image of ${container}`;
}

/** A value that begins with `#` is the hash of a possible secret, and must not leave this node. */
export function fieldChangeOf(field: string, container: string, former?: string, present?: string): FieldChange {
  const isHidden = [former, present].some((value) => value?.startsWith('#') === true);
  const from = isHidden ? '' : (former ?? '');
  const to = isHidden ? '' : (present ?? '');
  let edit: FieldChange['edit'] = isHidden ? 'hidden' : 'replaced';
  if (former === undefined) edit = 'added';
  if (present === undefined) edit = 'removed';
  return { field, container, edit, from, to, isMasked: [container, from, to].some(hasMaskedAddress) };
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
