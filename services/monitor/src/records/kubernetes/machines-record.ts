/**
 * Machines records (kind 30): what Kubernetes says about machines that are unhealthy or being removed (PROTOCOL 4.17).
 */
import { Reader, Writer } from '@starling/gossip/format';
import { kindNumbers } from '../../manifest.ts';
import {
  maxRecordBytes,
  maxReports,
  type Report,
  reportField,
  reportIdentity,
  scopeField,
  type WatcherKind,
  type WatcherRecord,
} from './reports.ts';

/**
 * What Kubernetes reports about a machine:
 * - `removed`: the machine has been removed on purpose, or soon will be.
 * - `not-ready`: the machine is NotReady, although its Starling node runs.
 * - `no-node`: no Starling node runs on the machine.
 * - `condition`: the Node object has a bad condition, named in `reason`. A machine may have several.
 * - `evicted`: the kubelet has evicted the pods named in `reason`.
 * - `cordoned`: the machine accepts no new pods, as during and after a drain. `uncordoned`: the cordon has ended.
 */
const machineStates = ['removed', 'not-ready', 'no-node', 'condition', 'evicted', 'cordoned', 'uncordoned'] as const;

export type MachineState = (typeof machineStates)[number];
export type MachineReport = Report<MachineState>;

export interface MachinesRecord extends WatcherRecord {
  /** The machines with a problem. Empty unless this node is among the few that watch the Kubernetes API. */
  readonly machines: readonly MachineReport[];
}

const machineField = reportField(machineStates);

function encode({ scope, machines, isStarting }: MachinesRecord): Uint8Array {
  const writer = new Writer();
  scopeField.write(writer, scope);
  writer.u8(machines.length);
  for (const machine of machines) machineField.write(writer, machine);
  if (isStarting === true) writer.u8(1);
  return writer.finish();
}

function decode(payload: Uint8Array): MachinesRecord | null {
  const reader = new Reader(payload);
  const scope = scopeField.read(reader) ?? '';
  const machines = Array.from({ length: reader.u8() }, () => machineField.read(reader) ?? []).flat();
  const isStarting = reader.remaining > 0 && reader.u8() === 1;
  // In a stored bundle of release 0.7.0, a list of incidents follows here, so no new field can take this place.
  if (reader.failed) return null;
  return { scope, machines, ...(isStarting && { isStarting }) };
}

/** Keeps the first reports. If that cuts off machines whose problem is overdue, the last report is "N more machines". */
function keepReports(record: MachinesRecord, count: number): MachinesRecord {
  const kept = record.machines.slice(0, Math.min(count, maxReports));
  const overdueFrom = (index: number): MachineReport[] =>
    record.machines.slice(index).filter(({ state, isOverdue }) => isOverdue && state !== 'condition');
  const [first] = overdueFrom(kept.length);
  if (first === undefined || kept.length === 0) return { ...record, machines: kept };
  const name = `${overdueFrom(kept.length - 1).length} more machines`;
  const reason = 'not listed, and some may only be NotReady';
  return { ...record, machines: [...kept.slice(0, -1), { ...first, name, state: 'no-node', reason }] };
}

/**
 * @clause 4.17
 * The record names the Kubernetes DaemonSet of the node by a `scope`. Of the members alive with one scope, the three
 * with the lowest ids list the machines that are not well; all others list none:
 *
 *     machines = text scope (at most 32 bytes) | u8 count | count x machine | [ u8 starting ]
 *     machine  = text name (at most 253 bytes) | u8 state | u8 overdue | varint since | text reason (at most 120 bytes)
 *
 * A reader ignores the bytes after `starting`, where stored bundles of release 0.7.0 have a list.
 *
 * `state` is 0 (removed on purpose), 1 (not ready, although its node runs), 2 (without a running node), 3 (with the bad
 * condition that `reason` names), 4 (has evicted the pods that `reason` names), 5 (cordoned) or 6 (no longer cordoned).
 * A reader skips other states. `starting` is 1 until a member has first read the API, for at most 60 s. The record
 * changes findings, but never the state of a member.
 */
export const machinesKind: WatcherKind<MachinesRecord, MachineState> = {
  name: 'machines',
  number: kindNumbers.machines,
  priority: 'essential',
  isPublishedAtStart: true,
  shrinks: {
    what: 'the states of some Kubernetes machines',
    count: ({ machines }) => machines.length,
    keep: keepReports,
  },
  summary: 'The DaemonSet of the node and, from a few nodes, the machines that are being removed or are not well.',
  maxBytes: maxRecordBytes,
  examples: [
    { scope: '5f1c0a9e3b7d2c48', machines: [] },
    {
      scope: '5f1c0a9e3b7d2c48',
      machines: [
        { name: 'spot-1', state: 'removed', isOverdue: false, sinceMs: 1_795_521_600_000, reason: '' },
        { name: 'node-4', state: 'no-node', isOverdue: true, sinceMs: 1, reason: 'its pod waits: ErrImagePull' },
      ],
    },
  ],
  encode,
  decode,
  showsFault: ({ machines }) => machines.some(({ state, isOverdue }) => isOverdue || state === 'no-node'),
  ...reportIdentity<MachineState>(['condition']),
  reportsOf: ({ machines }) => machines,
};
