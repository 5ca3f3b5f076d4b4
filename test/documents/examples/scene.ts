/** A made-up network of three machines, in which the real finders find the examples of docs/reference/messages.txt. */
import type { AsOf, NodeStatus } from '@starling/contract';
import { type FinderView, finderViewOf } from '../../../services/monitor/src/core/findings/finder.ts';

/** Everything in the examples that a user has named. */
export interface Names {
  readonly machine: string;
  readonly peer: string;
  readonly client: string;
  readonly service: string;
  readonly site: string;
  readonly zone: string;
  readonly job: string;
}

export const usualNames: Names = {
  machine: 'db-1',
  peer: 'web-1',
  client: 'app-1',
  service: 'redis',
  site: 'shop',
  zone: 'zone-b',
  job: 'backup',
};

/** Most faults are on the machine. The peer is the node that finds them. */
export const [machineId, peerId, clientId] = ['a'.repeat(64), 'b'.repeat(64), 'c'.repeat(64)];
export const allIds = [machineId, peerId, clientId];
export const since = '2027-01-04T14:20:00.000Z';
export const sinceMs = Date.parse(since);
export const nowMs = sinceMs + 600_000;
export const now = new Date(nowMs).toISOString();

/** A kind of record, its value, and the nodes that publish it. The default is the machine alone. */
export type Published = readonly [kind: { readonly name: string }, value: unknown, nodes?: readonly string[]];

export function published<Value>(
  kind: { readonly name: string; readonly examples: readonly Value[] },
  value: NoInfer<Value>,
  nodes: readonly string[] = [machineId],
): Published {
  return [kind, value, nodes];
}

export interface Scene extends Partial<Record<'machine' | 'peer' | 'client', Partial<NodeStatus>>> {
  readonly asOf?: Partial<AsOf>;
  readonly records?: readonly Published[];
}

export function viewOf(names: Names, scene: Scene = {}): FinderView {
  const nodeOf = (id: string, name: string, fields?: Partial<NodeStatus>): NodeStatus =>
    ({
      id,
      name,
      state: 'alive',
      labels: { machine: name },
      version: '0.6.0',
      ageSeconds: 1,
      stateSinceSeconds: 86_400,
      incarnation: 1,
      sequence: 1,
      ...fields,
    }) as NodeStatus;
  const record = (wanted: unknown, id: string): unknown =>
    scene.records?.find(([kind, , nodes]) => kind === wanted && nodes?.includes(id))?.[1];
  return finderViewOf({
    asOf: { node: peerId, name: names.peer, time: now, ...scene.asOf } as AsOf,
    nodes: [
      nodeOf(machineId, names.machine, scene.machine),
      nodeOf(peerId, names.peer, scene.peer),
      nodeOf(clientId, names.client, scene.client),
    ],
    record: record as FinderView['record'],
  });
}
