/**
 * Runs on the elected watchers: reports the labels by which routes, windows and silences select. A record has no room for all
 * labels of a cluster, so only the named keys of the namespaces and workloads in trouble are reported.
 */
import type { ClusterNamespace, Labels } from '../../platform/kubernetes/pods.ts';
import { reportOf, type WorkloadReport } from '../../records/kubernetes/workloads-record.ts';

/** The labels of namespaces come first, because one of them serves many workloads. */
const maxLabels = 48;

export interface LabelRound {
  readonly keys: readonly string[];
  /** The namespaces, and the workloads as `namespace/name`, that have a finding or may soon have one. */
  readonly troubled: readonly string[];
  readonly namespaces: readonly ClusterNamespace[];
  readonly labelsOf: (workload: string) => Labels | undefined;
}

export function labelReports({ keys, troubled, namespaces, labelsOf }: LabelRound): {
  readonly reports: WorkloadReport[];
  readonly isCut: boolean;
} {
  const names = new Set(troubled.map((name) => name.split('/')[0]));
  const reportsOf = (name: string, labels: Labels = {}): WorkloadReport[] =>
    keys.flatMap((key) => (Object.hasOwn(labels, key) ? reportOf.label(name, key, String(labels[key])) : []));
  const all = [
    ...namespaces
      .filter(({ name }) => names.has(name))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .flatMap(({ name, labels }) => reportsOf(name, labels)),
    ...[...new Set(troubled)].sort().flatMap((name) => reportsOf(name, labelsOf(name))),
  ];
  return { reports: all.slice(0, maxLabels), isCut: all.length > maxLabels };
}
