/** Watches all EndpointSlices, and tells from them which pods are behind each Service. No address is kept. */
import type { V1EndpointSlice } from '@kubernetes/client-node';
import type { ClusterService, WorkloadWatch } from '../platform/kubernetes/cluster.ts';
import type { KubernetesClient } from '@starling/network/kubernetes';
import { watchCollection, type WatchOptions } from './collection.ts';

interface Slice extends Omit<ClusterService, 'exists'> {
  /** The Service, as `namespace/name`. */
  readonly service: string;
}

/** A slice has up to 100 endpoints, and a page is parsed at once. */
const sliceLimits = { maxObjects: 40_000, pageObjects: 100 };
const serviceLabel = 'kubernetes.io/service-name';
const absent: ClusterService = { exists: false, endpoints: 0, pods: [], ports: [] };

export function watchServices(
  client: KubernetesClient,
  options: WatchOptions,
): Pick<WorkloadWatch, 'service' | 'stop'> {
  const slicesByService = new Map<string, Map<string, Slice>>();
  const services = new Map<string, ClusterService>();
  const serviceByUid = new Map<string, string>();
  const merge = (service: string, own: Map<string, Slice>): void => {
    if (own.size > 0) {
      slicesByService.set(service, own);
      services.set(service, serviceOf([...own.values()]));
      return;
    }
    slicesByService.delete(service);
    services.delete(service);
  };
  const remove = (uid: string): void => {
    const service = serviceByUid.get(uid) ?? '';
    const own = slicesByService.get(service);
    serviceByUid.delete(uid);
    if (own?.delete(uid) === true) merge(service, own);
  };
  const slices = watchCollection({
    ...options,
    client,
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    limits: { ...sliceLimits, ...options.limits },
    read: sliceOf,
    onChanged: (uid, slice) => {
      if (serviceByUid.get(uid) !== slice.service) remove(uid);
      serviceByUid.set(uid, slice.service);
      merge(slice.service, (slicesByService.get(slice.service) ?? new Map<string, Slice>()).set(uid, slice));
    },
    onDeleted: remove,
    onErrorChanged: (error) => options.onErrorChanged('endpointslices', error),
  });
  return {
    service: (name) => {
      const [namespace = ''] = name.split('/');
      const isWatched = options.namespaces?.includes(namespace) !== false;
      const isKnown = (slices.isCurrent || slices.isPolled) && !slices.forbiddenNamespaces?.includes(namespace);
      return isWatched && isKnown ? (services.get(name) ?? absent) : undefined;
    },
    stop: () => slices.stop(),
  };
}

/** The API server gives `null` for the endpoints and ports of a Service that selects no pod. */
function sliceOf({ metadata, endpoints, ports }: V1EndpointSlice): Slice {
  return {
    service: `${metadata?.namespace}/${metadata?.labels?.[serviceLabel]}`,
    isHeadless: metadata?.labels?.['service.kubernetes.io/headless'] !== undefined,
    endpoints: (endpoints ?? []).length,
    pods: (endpoints ?? []).flatMap(({ targetRef, nodeName = '' }) =>
      targetRef?.kind === 'Pod' ? { pod: `${targetRef.namespace}/${targetRef.name}`, machine: nodeName } : [],
    ),
    ports: (ports ?? []).flatMap(({ port, protocol = 'TCP' }) => (protocol === 'TCP' ? (port ?? []) : [])),
  };
}

function serviceOf(slices: readonly Slice[]): ClusterService {
  return {
    exists: true,
    ...(slices.some(({ isHeadless }) => isHeadless) && { isHeadless: true }),
    endpoints: slices.reduce((sum, { endpoints }) => sum + endpoints, 0),
    pods: slices.flatMap(({ pods }) => pods),
    ports: [...new Set(slices.flatMap(({ ports }) => ports))],
  };
}
