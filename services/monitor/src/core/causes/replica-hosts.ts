/** Finds the node that stands for the machine on which a replica runs. */
import { isReplica, machineOf, type NodeStatus } from '@starling/contract';
import { derived } from '../../platform/derived.ts';

const nodesByMachine = derived(
  (nodes: readonly NodeStatus[]) =>
    new Map(
      nodes
        .filter((node) => !isReplica(node) && node.stopReason !== 'retired')
        .map((node) => [machineOf(node.labels), node]),
    ),
);

/** Returns undefined for a member that is no replica, and if the replica's machine is unknown or runs no node of its own. */
export function hostOfReplica(member: NodeStatus, nodes: readonly NodeStatus[]): NodeStatus | undefined {
  const machine = isReplica(member) ? machineOf(member.labels) : null;
  return machine === null ? undefined : nodesByMachine(nodes).get(machine);
}
