/** The form of the records in which the few watchers of the Kubernetes API tell all nodes what they see (PROTOCOL 4.17). */
import { field, type Field, type RecordKind } from '@starling/telemetry/records';
import type { ReportFacts } from './report-facts.ts';
import { maxReasonBytes } from './report-texts.ts';

export interface Report<State extends string = string> {
  /** The name of a Node object, or a workload as `namespace/name`. */
  readonly name: string;
  readonly state: State;
  /** True if the problem has outlasted its delay, so that it becomes a finding. */
  readonly isOverdue: boolean;
  /** When the problem began, as Unix time. */
  readonly sinceMs: number;
  readonly reason: string;
  /** What `reason` says, for code. A report of an earlier release lacks its facts (earlier-texts.ts). */
  readonly facts?: ReportFacts;
}

export interface WatcherRecord {
  /** Identifies one DaemonSet in one Kubernetes cluster. */
  readonly scope: string;
  /**
   * True if the node has not read the Kubernetes API yet, so that its empty list of problems does not mean "all is
   * well".
   */
  readonly isStarting?: true;
}

/** Tells which reports of different watchers or rounds say the same thing. */
export interface ReportIdentity<State extends string> {
  /** In these states, the reason is a name that is part of the report's identity, such as the type of a Node condition. */
  readonly namingStates: ReadonlySet<State>;
  /** Returns a key that is equal for all reports of the same problem. */
  readonly keyOf: (report: Pick<Report<State>, 'name' | 'state' | 'reason'>) => string;
}

export interface WatcherKind<Value extends WatcherRecord, State extends string>
  extends RecordKind<Value>, ReportIdentity<State> {
  reportsOf(record: Value): readonly Report<State>[];
}

export const scopeField = field.text(32);
export const maxRecordBytes = 6_000;
export const maxReports = 255;

export function reportIdentity<State extends string>(states: readonly State[]): ReportIdentity<State> {
  const namingStates = new Set(states);
  return {
    namingStates,
    keyOf: ({ name, state, reason }) => JSON.stringify([state, name, namingStates.has(state) ? reason : '']),
  };
}

export function reportField<State extends string>(states: readonly State[]): Field<Omit<Report<State>, 'facts'>> {
  return field.object<Omit<Report<State>, 'facts'>>({
    name: field.text(253),
    state: field.oneOf(states),
    isOverdue: field.boolean,
    sinceMs: field.time,
    reason: field.text(maxReasonBytes),
  });
}
