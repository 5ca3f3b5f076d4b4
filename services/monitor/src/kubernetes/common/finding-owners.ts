/** Works out which namespace and workload a finding concerns. Routes, silences, Prometheus and the web UI select by them. */
import { printable } from '@starling/contract';
import { factsOf, type Finding, type Owner } from '@starling/monitor/api';
import type { FinderView } from '../../records/finder-view.ts';
import { type AgreedEntrance, agreedEntrances } from '../../records/entrances/agreed.ts';
import { serviceOfHost } from '../../platform/kubernetes/selection.ts';
import {
  clusterViewOf,
  type ReportedCluster,
  reportedClusters,
  reportedService,
  reportedState,
} from '../../records/kubernetes/reported-clusters.ts';

/** A dead ingress controller concerns every namespace with an entrance. */
const maxOwners = 200;

/** Matches the subject of a workload or a Service, and the subject of a PersistentVolume on a machine. */
const objectPattern = /^(?:(workload|service)\/\/|\w+\/\w+\/(volume) )([a-z0-9-]+\/[^/]+)$/;

interface KubernetesObject {
  readonly type: string;
  /** The object, as `namespace/name`. */
  readonly name: string;
}

/** Adds the field `owners` to the findings about objects of a Kubernetes cluster. */
export function withOwners(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  const clusters = findings.length === 0 ? [] : reportedClusters(view);
  if (clusters.length === 0) return findings;
  const views = new Map(clusters.map(({ scope }) => [scope, clusterViewOf(view, scope)]));
  const entrances = agreedEntrances(view).shown.filter(({ isOfCluster }) => isOfCluster);
  const entrancesByName = new Map(entrances.map((entrance) => [entrance.name, entrance]));
  return findings.map((finding) => {
    const entrance = entrancesByName.get(factsOf(finding).check ?? '');
    const objects = entrance === undefined ? objectsOf(finding, entrances, view) : [backendOf(entrance)];
    if (objects.length === 0) return finding;
    const scope = entrance?.scope ?? clusterOf(finding, clusters)?.scope;
    const owners = objects.map((object) => ({
      ...ownerOf(object, views.get(scope ?? '') ?? view),
      ...(clusters.length > 1 && scope !== undefined && { cluster: printable(scope) }),
    }));
    const distinct = new Map(owners.map((owner) => [`${owner.namespace}/${owner.workload}`, owner]));
    return { ...finding, owners: [...distinct.values()].slice(0, maxOwners) };
  });
}

function clusterOf({ id, node }: Finding, clusters: readonly ReportedCluster[]): ReportedCluster | undefined {
  return clusters.find(({ scope, members }) => (node === '' ? id.endsWith(`:${scope}`) : members.includes(node)));
}

function backendOf({ facts }: AgreedEntrance): KubernetesObject {
  return { type: 'service', name: facts.backend };
}

/** Returns the objects that a finding concerns, with its own subject first. */
function objectsOf(finding: Finding, entrances: readonly AgreedEntrance[], view: FinderView): KubernetesObject[] {
  const [, type, volume, name] = objectPattern.exec(finding.about ?? '') ?? [];
  if (name !== undefined) return [{ type: type ?? volume ?? '', name }];
  const { workload, kubernetesService, check, url = '' } = factsOf(finding);
  if (workload?.includes('/') === true) return [{ type: 'workload', name: workload }];
  const service = kubernetesService ?? (check === undefined ? null : checkedServiceOf(url, view));
  if (service === null || !service.includes('/')) return [];
  // The finding about a controller replaces the findings about its entrances, whose teams are harmed all the same.
  const lost = entrances.filter(
    ({ facts, hasWorked }) => finding.cause === 'controller-unreachable' && hasWorked && facts.controller === service,
  );
  return [{ type: 'service', name: service }, ...lost.map(backendOf)];
}

/** A public name such as `example.org` looks like a Service, so a name without `.svc` counts only if the watchers know it. */
function checkedServiceOf(url: string, view: FinderView): string | null {
  const [, host = ''] = /^(?:[a-z]+:\/\/)?([^/:?]+)/.exec(url) ?? [];
  const service = serviceOfHost(host);
  if (service === null || host.includes('.svc')) return service;
  const prefix = service.slice(0, service.indexOf('/') + 1);
  const isKnown = reportedClusters(view).some(({ reports }) => reports.some(({ name }) => name.startsWith(prefix)));
  return isKnown ? service : null;
}

function ownerOf({ type, name }: KubernetesObject, view: FinderView): Owner {
  const [namespace = ''] = name.split('/');
  // A Service leads to the workload of the same name, unless the watchers say otherwise.
  const workload = type === 'service' ? ([...reportedService(view, name).workloads].sort()[0] ?? name) : name;
  // The label of a workload comes last, and so replaces the label of its namespace.
  const labels = [namespace, ...(type === 'volume' ? [] : [workload])]
    .flatMap((object) => reportedState(view).labels.get(object) ?? [])
    .map((label) => printable(label).split('=', 2));
  return {
    namespace: printable(namespace),
    ...(type !== 'volume' && { workload: printable(workload.slice(workload.indexOf('/') + 1)) }),
    ...(labels.length > 0 && { labels: Object.fromEntries(labels) as Record<string, string> }),
  };
}
