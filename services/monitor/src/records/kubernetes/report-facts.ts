/** The typed facts of a report about a workload or a Service (PROTOCOL 4.17). Code decides by these facts, never by a `reason`. */
import { type Field, field } from '@starling/telemetry/records';
import { type ChangeFacts, changeField } from './declared-change.ts';

/** Why pods do not run. The index of an obstacle, plus 1, is its number on the wire, so add new obstacles at the end. */
export const obstacles = [
  'webhook',
  'quota',
  'rejected',
  'image-absent',
  'image',
  'configuration',
  'no-address',
  'sandbox',
  'volume',
  'out-of-memory',
  'liveness',
  'crash',
  'machine-lost',
  'unschedulable',
  'startup',
  'readiness',
] as const;

export type ReportedObstacle = (typeof obstacles)[number];

/** Why the pods of a workload do not run. */
export interface PodFacts {
  readonly obstacle?: ReportedObstacle;
  /** How many pods a workload without a ready pod should have. */
  readonly desiredPods?: number;
  /** Set if a workload keeps losing its last ready pod to a restart. */
  readonly isRecurring?: true;
}

export interface ReportFacts extends PodFacts {
  /** Set if a Service has no server because its workloads were scaled to zero. */
  readonly isScaledToZero?: true;
  readonly change?: ChangeFacts;
}

export const reportFactsField: Field<ReportFacts> = field.mapped(
  field.object({
    obstacle: field.oneOf<ReportedObstacle | ''>(['', ...obstacles], ''),
    desiredPods: field.integer(),
    isRecurring: field.boolean,
    isScaledToZero: field.boolean,
    changes: field.list(changeField, 1),
  }),
  ({ obstacle, desiredPods = 0, isRecurring, isScaledToZero, change }: ReportFacts) => ({
    obstacle: obstacle ?? ('' as const),
    desiredPods,
    isRecurring: isRecurring === true,
    isScaledToZero: isScaledToZero === true,
    changes: change === undefined ? [] : [change],
  }),
  ({ obstacle, desiredPods, isRecurring, isScaledToZero, changes: [change] }): ReportFacts => ({
    ...(obstacle !== '' && { obstacle }),
    ...(desiredPods > 0 && { desiredPods }),
    ...(isRecurring && { isRecurring }),
    ...(isScaledToZero && { isScaledToZero }),
    ...(change !== undefined && { change }),
  }),
);
