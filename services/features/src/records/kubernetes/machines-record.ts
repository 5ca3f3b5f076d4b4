/**
 * Machines records (kind 30): what Kubernetes says about machines that are unhealthy or being removed (PROTOCOL 4.17).
 */
import { Reader, Writer } from '@starling/gossip/format';
import { type EndedIncident, endedIncidentsField } from './ended-incidents.js';
import {
  maxRecordBytes,
  maxReports,
  type Report,
  reportField,
  scopeField,
  type WatcherKind,
  type WatcherRecord,
} from './reports.js';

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
  /** The last incidents of a watcher. Only release 0.7.0 publishes them. */
  readonly ended?: readonly EndedIncident[];
}

const machineField = reportField(machineStates);

function encode({ scope, machines, isStarting, ended = [] }: MachinesRecord): Uint8Array {
  const writer = new Writer();
  scopeField.write(writer, scope);
  writer.u8(machines.length);
  for (const machine of machines) machineField.write(writer, machine);
  if (isStarting === true || ended.length > 0) writer.u8(Number(isStarting === true));
  if (ended.length > 0) endedIncidentsField.write(writer, ended);
  return writer.finish();
}

function decode(payload: Uint8Array): MachinesRecord | null {
  const reader = new Reader(payload);
  const scope = scopeField.read(reader) ?? '';
  const machines = Array.from({ length: reader.u8() }, () => machineField.read(reader) ?? []).flat();
  const isStarting = reader.remaining > 0 && reader.u8() === 1;
  const ended = (reader.remaining > 0 && endedIncidentsField.read(reader)) || [];
  if (reader.failed) return null;
  return { scope, machines, ...(isStarting && { isStarting }), ...(ended.length > 0 && { ended }) };
}

/** Keeps the first reports. If that cuts off machines whose problem is overdue, the last report is "N more machines". */
function keepReports({ ended = [], ...reports }: MachinesRecord, count: number): MachinesRecord {
  const keptEnded = ended.slice(0, Math.max(0, count - reports.machines.length));
  const record = { ...reports, ...(keptEnded.length > 0 && { ended: keptEnded }) };
  const kept = record.machines.slice(0, Math.min(count, maxReports));
  const overdueFrom = (index: number): MachineReport[] =>
    record.machines.slice(index).filter(({ state, isOverdue }) => isOverdue && state !== 'condition');
  const [first] = overdueFrom(kept.length);
  if (first === undefined || kept.length === 0) return { ...record, machines: kept };
  const name = `${overdueFrom(kept.length - 1).length} more machines`;
  const reason = 'not listed, and some may only be NotReady';
  return { ...record, machines: [...kept.slice(0, -1), { ...first, name, state: 'no-node', reason }] };
}

export const machinesKind: WatcherKind<MachinesRecord, MachineState> = {
  name: 'machines',
  number: 30,
  priority: 'essential',
  isPublishedAtStart: true,
  shrinks: {
    what: 'the states of some Kubernetes machines',
    count: ({ machines, ended = [] }) => machines.length + ended.length,
    keep: keepReports,
  },
  summary:
    'The DaemonSet of the node and, from a few nodes, the machines that are being removed or are not well, and the last incidents.',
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
    {
      scope: '5f1c0a9e3b7d2c48',
      machines: [],
      ended: [
        {
          id: '0123abcd-1795521600',
          startMs: 1_795_521_600_000,
          endMs: 1_795_521_900_000,
          outcome: 'resolved',
          severity: 'critical',
          subjectType: 'network',
          node: '',
          name: 'shop.example',
          cause: 'check-down',
          findingId: 'check:shop.example',
          title: 'shop.example is down',
          text: 'down: HTTP status 502',
        },
      ],
    },
  ],
  encode,
  decode,
  showsFault: ({ machines }) => machines.some(({ state, isOverdue }) => isOverdue || state === 'no-node'),
  reportsOf: ({ machines }) => machines,
};
