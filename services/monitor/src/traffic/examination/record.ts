/** The record in which a node publishes the usual waits at the pods of its machine (PROTOCOL 4.25). */
import { codecOf, field, firstItemsOf, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import { portField } from '../../records/served-ports.ts';
import type { Load } from './usual-waits.ts';

/** The usual load of one port. */
export interface PortLoad extends Load {
  readonly port: number;
}

export interface WorkloadWaits {
  /** The workload's name as a unit. */
  readonly name: string;
  /** Empty if no client usually waits. */
  readonly usual: readonly PortLoad[];
}

export interface PublishedWaits {
  /** The Unix time at which the day began. The record thus changes once a day, and shows that its workloads still exist. */
  readonly atMs: number;
  readonly workloads: readonly WorkloadWaits[];
}

export const waitLimits = { workloads: 110, ports: 4 } as const;

const loadField = field.object<PortLoad>({
  port: portField,
  waiting: field.integer(65_535),
  slow: field.integer(65_535),
  longestMs: field.integer(2 ** 32),
});
const workloadField = field.object<WorkloadWaits>({
  name: field.text(48),
  usual: field.list(loadField, waitLimits.ports),
});

/**
 * @clause 4.25
 * `usual` has the ports at which clients wait while all is well. `waiting` is the usual number of waiting connections,
 * `slow` the largest number of slow connections, and `longestMs` the longest wait.
 * @see PublishedWaits, WorkloadWaits
 */
export const usualWaitsKind: RecordKind<PublishedWaits> = {
  name: 'usual-waits',
  number: kindNumbers['usual-waits'],
  priority: 'normal',
  shrinks: firstItemsOf('the usual waits of some workloads', 'workloads'),
  isEmpty: ({ workloads }) => workloads.length === 0,
  summary: 'How long the clients of each workload on the machine wait while all is well.',
  examples: [
    {
      atMs: 1_799_971_200_000,
      workloads: [
        { name: 'workload shop/db', usual: [] },
        { name: 'workload shop/queue', usual: [{ port: 6_379, waiting: 2, slow: 2, longestMs: 32_768 }] },
      ],
    },
  ],
  ...codecOf(
    field.object<PublishedWaits>({ atMs: field.time, workloads: field.list(workloadField, waitLimits.workloads) }),
  ),
};
