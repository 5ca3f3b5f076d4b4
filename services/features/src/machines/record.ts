/**
 * Machines records (kind 30): what Kubernetes says about machines that are unhealthy or being removed (PROTOCOL 4.17).
 */
import { Reader, truncateText, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../record-kind.js';

/**
 * What Kubernetes reports about a machine:
 * - `removed`: the machine has been removed on purpose, or soon will be.
 * - `not-ready`: the machine is NotReady, although its Starling node runs.
 * - `no-node`: no Starling node runs on the machine.
 * - `condition`: the Node object has a bad condition, named in `reason`. A machine may have several.
 * - `evicted`: the kubelet has evicted the pods named in `reason`.
 */
const machineStates = ['removed', 'not-ready', 'no-node', 'condition', 'evicted'] as const;

export interface MachineReport {
  /** The name of the machine's Node object. */
  readonly name: string;
  readonly state: (typeof machineStates)[number];
  /** True if the machine has had this problem for longer than the grace time, so that it is reported. */
  readonly isOverdue: boolean;
  /** When the machine's problem began, as Unix time. */
  readonly sinceMs: number;
  readonly reason: string;
}

export interface MachinesRecord {
  /** Identifies one DaemonSet in one Kubernetes cluster. */
  readonly scope: string;
  /** The machines with a problem. Empty unless this node is among the few that watch the Kubernetes API. */
  readonly machines: readonly MachineReport[];
  /**
   * True if the node has not read the Kubernetes API yet, so that its empty list of problems does not mean "all is
   * well".
   */
  readonly isStarting?: true;
}

/** Returns a key that is equal for all reports of the same problem on the same machine. */
export function keyOf({ name, state, reason }: Pick<MachineReport, 'name' | 'state' | 'reason'>): string {
  return JSON.stringify([state, name, state === 'condition' ? reason : '']);
}

const max = { scopeBytes: 32, nameBytes: 253, reasonBytes: 120, timeMs: 8.64e15, machines: 255 } as const;
const maxBytes = 6_000;

/**
 * Returns how many machine reports, from the start of the list, fit in a record. Room is left for an "and N more"
 * entry.
 */
export function countFitting(machines: readonly MachineReport[]): number {
  let free = maxBytes - 200;
  const first = machines.slice(0, max.machines - 1);
  const excess = first.findIndex((machine) => (free -= writeMachine(new Writer(), machine).finish().length) < 0);
  return excess < 0 ? first.length : excess;
}

function writeMachine(writer: Writer, { name, state, isOverdue, sinceMs, reason }: MachineReport): Writer {
  writer.text(truncateText(name, max.nameBytes)).u8(machineStates.indexOf(state)).u8(Number(isOverdue));
  return writer.varint(sinceMs).text(truncateText(reason.slice(0, max.reasonBytes), max.reasonBytes));
}

function decode(payload: Uint8Array): MachinesRecord | null {
  const reader = new Reader(payload);
  const scope = reader.text(max.scopeBytes);
  const machines: MachineReport[] = [];
  for (let count = reader.u8(); count > 0 && !reader.failed; count--) {
    const [name, state, isOverdue] = [reader.text(max.nameBytes), machineStates[reader.u8()], reader.u8() !== 0];
    const [sinceMs, reason] = [reader.varintUpTo(max.timeMs), reader.text(max.reasonBytes)];
    if (state !== undefined) machines.push({ name, state, isOverdue, sinceMs, reason });
  }
  const isStarting = reader.remaining > 0 && reader.u8() === 1;
  return reader.failed ? null : { scope, machines, ...(isStarting && { isStarting }) };
}

export const machinesKind: RecordKind<MachinesRecord> = {
  name: 'machines',
  number: 30,
  summary: 'The DaemonSet of the node and, from a few nodes, the machines that are being removed or are not well.',
  maxBytes,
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
  encode: ({ scope, machines, isStarting }) => {
    const writer = machines.reduce(writeMachine, new Writer().text(scope).u8(machines.length));
    return (isStarting === true ? writer.u8(1) : writer).finish();
  },
  decode,
};
