/** The agreed reports of all DaemonSets in the network, joined with the nodes that they are about. */
import type { NodeStatus } from '@starling/contract';
import type { FinderView } from '../finder.js';
import { agreeOnReports, type ScopeMember } from './agreement.js';
import { type MachineReport, machinesKind } from './record.js';

export interface ReportedMachine extends MachineReport {
  readonly scope: string;
  /** The number of running nodes in the DaemonSet. */
  readonly scopeSize: number;
  /** The nodes that run or ran on the machine, if the view has any. */
  readonly nodes: readonly NodeStatus[];
}

const machinesByView = new WeakMap<FinderView, readonly ReportedMachine[]>();

export function reportedMachines(view: FinderView): readonly ReportedMachine[] {
  const known = machinesByView.get(view);
  if (known !== undefined) return known;
  const membersByScope = new Map<string, ScopeMember[]>();
  for (const node of view.nodes) {
    const record = view.record(machinesKind, node.id);
    if (record !== undefined) append(membersByScope, record.scope, { node, record });
  }
  const scopeOf = (id: string): string | undefined => view.record(machinesKind, id)?.scope;
  let nodesByMachine: ReadonlyMap<string, readonly NodeStatus[]> | undefined;
  const machines = [...membersByScope].flatMap(([scope, members]) => {
    const { reports, isConfirmed } = agreeOnReports(members, Date.parse(view.asOf.time));
    const scopeSize = members.filter(({ node }) => node.state === 'alive').length;
    // Any member can claim a scope of its own. So a node in another scope accepts a lone watcher's reports only for
    // nodes that publish the watcher's scope.
    const isTrusted = isConfirmed || scopeOf(view.asOf.node) === scope;
    return reports.flatMap((report) => {
      const nodes = ((nodesByMachine ??= groupByMachine(view.nodes)).get(report.name) ?? []).filter(({ id }) =>
        // A node of an earlier release publishes no scope.
        scopeOf(id) === undefined ? isTrusted : scopeOf(id) === scope,
      );
      return isTrusted || nodes.length > 0 ? { ...report, scope, scopeSize, nodes } : [];
    });
  });
  machinesByView.set(view, machines);
  return machines;
}

function groupByMachine(nodes: readonly NodeStatus[]): ReadonlyMap<string, readonly NodeStatus[]> {
  const groups = new Map<string, NodeStatus[]>();
  for (const node of nodes) {
    const machine = node.labels['machine'];
    if (machine !== undefined && node.stopReason !== 'retired') append(groups, machine, node);
  }
  return groups;
}

export function append<Value>(groups: Map<string, Value[]>, key: string, value: Value): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [value]);
  else group.push(value);
}
