/** Works out which named Kubernetes cluster a finding concerns. Messages, printed commands and Prometheus show the name. */
import { kubernetesClusterOf } from '@starling/contract';
import { factsOf, type Finding } from '@starling/monitor/api';
import { agreedEntrances } from '../../records/entrances/agreed.ts';
import type { FinderView } from '../../records/finder-view.ts';
import { clusterNames } from '../../records/kubernetes/cluster-names.ts';
import { nodeById } from '../../platform/node-by-id.ts';

/** Adds the field `kubernetesCluster`. A typed check gets no cluster, because its probers are not its target. */
export function withKubernetesClusters(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  if (findings.length === 0 || view.nodes.every(({ labels }) => kubernetesClusterOf(labels) === null)) return findings;
  const names = clusterNames(view);
  const scopesOfSites = new Map(agreedEntrances(view).shown.map(({ name, scope }) => [name, scope]));
  const clusterOf = (finding: Finding): string | null | undefined => {
    const { check } = factsOf(finding);
    if (check !== undefined && finding.node === '') return names.get(scopesOfSites.get(check) ?? '');
    const [ofNodes, ...others] = new Set(
      finding.subject.nodes.map((id) => kubernetesClusterOf(nodeById(view.nodes, id)?.labels ?? {})),
    );
    // The id of a finding about an object or a part of a cluster ends with the scope of that cluster.
    return names.get(finding.id.split(':').at(-1) ?? '') ?? (others.length === 0 ? ofNodes : null);
  };
  return findings.map((finding) => {
    const kubernetesCluster = clusterOf(finding);
    return kubernetesCluster ? { ...finding, kubernetesCluster } : finding;
  });
}
