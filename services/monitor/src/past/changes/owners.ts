/** Says to which subjects of the graph a change belongs. `isOfOtherApplication` in the contract compares them with a path. */
import { fileChangeTypes } from '@starling/monitor/api';
import { type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { DeclaredChange } from '../../records/kubernetes/declared-change.ts';
import type { JournalEntry } from './record.ts';

type OwnedChange = JournalEntry & { readonly node: string | null; readonly declared?: DeclaredChange };

const serviceTypes: readonly string[] = ['started', 'stopped', 'restarted', 'reloaded', 'rollout', 'reconfigured'];

/** Returns no owner for a change that can concern every service of its machine, such as a package or /etc/hosts. */
export function ownersOf(change: OwnedChange): SubjectId[] {
  const { type, subject, node, declared } = change;
  if (type === 'mark' || declared?.kind === 'Ingress') return [];
  if (declared?.kind === 'NetworkPolicy') return [`namespace//${subject.slice(0, subject.indexOf('/'))}`];
  if (declared?.kind === 'Service') return [subjectId('service', '', subject)];
  if (node === null || isOfWorkload(change)) return [subjectId('workload', '', subject)];
  if (type === 'port-opened' || type === 'port-closed') return [subjectId('port', node, subject)];
  if (fileChangeTypes.includes(type)) return (change.units ?? []).map((unit) => subjectId('unit', node, unit));
  return serviceTypes.includes(type) && subject !== '' ? [subjectId('unit', node, subject)] : [];
}

/** A `changes.json` of the releases up to 0.3.0 also lists the pods of its machine. */
export function isOfWorkload({ type, subject }: JournalEntry): boolean {
  return ['started', 'stopped', 'restarted', 'rollout'].includes(type) && isWorkload(subject);
}

export function isWorkload(name: string): boolean {
  return /^[a-z\d-]+\/[^/\s]+$/.test(name);
}
