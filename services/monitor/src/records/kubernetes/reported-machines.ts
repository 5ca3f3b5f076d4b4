/**
 * Collects the reports about Kubernetes machines on which enough Starling nodes agree, and links each report to the
 * Starling node of that machine.
 */
import { groupBy, type NodeStatus } from '@starling/contract';
import type { FinderView } from '../finder-view.ts';
import { agreeOnReports, membersByScope } from './agreement.ts';
import { type MachineReport, machinesKind } from './machines-record.ts';
import { derived } from '../../platform/derived.ts';

export interface ReportedMachine extends MachineReport {
  readonly scope: string;
  /** How many Starling nodes of this machine's DaemonSet are alive. */
  readonly scopeSize: number;
  /** The known Starling nodes that run or ran on this machine. */
  readonly nodes: readonly NodeStatus[];
}

export const reportedMachines = derived((view: FinderView): readonly ReportedMachine[] => {
  const scopeOf = (id: string): string | undefined => view.record(machinesKind, id)?.scope;
  let nodesByMachine: ReadonlyMap<string | undefined, readonly NodeStatus[]> | undefined;
  return [...membersByScope(machinesKind, view.nodes, view)].flatMap(([scope, members]) => {
    const { reports, isConfirmed } = agreeOnReports(machinesKind, members, view.isReached);
    const scopeSize = members.filter(({ node }) => node.state === 'alive').length;
    // A malicious node could claim to be in a Kubernetes cluster that does not exist, and report false problems from
    // there. So trust a report only if a second node confirms it, or if it comes from this node's own cluster.
    const isTrusted = isConfirmed || scopeOf(view.asOf.node) === scope;
    return reports.flatMap((report) => {
      const nodes = ((nodesByMachine ??= groupByMachine(view.nodes)).get(report.name) ?? []).filter(({ id }) =>
        // A node without the record `machines` does not say which Kubernetes cluster it is in, so a report from any cluster
        // could match that node. Link only trusted reports to such a node.
        scopeOf(id) === undefined ? isTrusted : scopeOf(id) === scope,
      );
      return isTrusted || nodes.length > 0 ? { ...report, scope, scopeSize, nodes } : [];
    });
  });
});

function groupByMachine(nodes: readonly NodeStatus[]): ReadonlyMap<string | undefined, readonly NodeStatus[]> {
  const unretired = nodes.filter(({ stopReason }) => stopReason !== 'retired');
  return groupBy(unretired, ({ labels }) => labels['machine']);
}
