/** Builds the objects of a cluster in the shapes of the API, and reads them with the node's own readers. */
import { httpRouteOf, ingressOf, routedServiceOf } from '../../watchers/routes.ts';
import type { RouteSnapshot } from '../../platform/kubernetes/routes.ts';
import type { Backends } from './backends.ts';
import { sitesIn } from './routes.ts';

export const metadataOf = (fullName: string, more: object = {}) => {
  const [namespace, name] = fullName.split('/') as [string, string];
  return { namespace, name, creationTimestamp: new Date(1e12), ...more };
};

export function service(
  name: string,
  clusterIP: string,
  ports: number[],
  { metadata = {}, spec = {}, status = {} } = {},
) {
  const own = { clusterIP, selector: { app: name }, ports: ports.map((port) => ({ name: `p${port}`, port })) };
  return routedServiceOf({ metadata: metadataOf(name, metadata), spec: { ...own, ...spec }, status });
}

export type PathRule = readonly [path: string, backend: string, pathType?: string];

export function ingress({
  name = 'shop/front',
  host = 'shop.example',
  path = '/',
  backend = 'web',
  pathType = 'Prefix',
  rules = [[path, backend, pathType]] as readonly PathRule[],
  port = 80,
  choice = undefined as string | undefined,
  metadata = {},
  spec = {},
  status = {},
} = {}) {
  const paths = rules.map(([text, target, type = 'Prefix']) => ({
    path: text,
    pathType: type,
    backend: { service: { name: target, port: { number: port } } },
  }));
  const annotations = choice === undefined ? {} : { 'starling.entrance': choice };
  return ingressOf({
    metadata: metadataOf(name, { annotations, ...metadata }),
    spec: { rules: [{ host, http: { paths } }], ...spec },
    status,
  });
}

type RouteSpec = NonNullable<Parameters<typeof httpRouteOf>[0]['spec']>;

/** @param accepted the status of the condition `Accepted` that each parent has written */
export function httpRoute(name: string, spec: RouteSpec, accepted = 'True') {
  const conditions = [{ type: 'Accepted', status: accepted }];
  const parents = (spec.parentRefs ?? []).map((parentRef) => ({
    parentRef: { kind: 'Gateway', ...parentRef },
    conditions,
  }));
  return httpRouteOf({ metadata: metadataOf(name), spec, status: { parents } });
}

const web = service('shop/web', '10.0.0.1', [80]);

export function sitesOf({ services = [], ...parts }: Partial<RouteSnapshot>, backends?: Backends) {
  const snapshot = {
    routes: [ingress()],
    classes: [],
    gateways: [],
    workloads: [],
    ...parts,
    services: [web, ...services],
  };
  return sitesIn(snapshot, (namespace) => namespace !== 'hidden', backends);
}

/** Returns each entrance as `name at address:ports`, and then each site that is not watched as `name: reason`. */
export function entrancesOf(parts: Partial<RouteSnapshot>): string[] {
  const { declarations, unwatched } = sitesOf(parts);
  return [
    ...declarations.map(({ name, addresses, ports, defect }) => {
      const target = `${addresses.join()}:${[ports.http ?? [], ports.https ?? []].flat().join('+')}`;
      return `${name} at ${target}${defect && `, ${defect}`}`;
    }),
    ...unwatched.flatMap(({ name, reason }) => (reason.startsWith('router-') ? [] : `${name}: ${reason}`)),
  ];
}

/** Returns each router that the requests skip as `name: reason`. */
export function skippedRoutersOf(parts: Partial<RouteSnapshot>): string[] {
  return sitesOf(parts).unwatched.flatMap(({ name, reason }) =>
    reason.startsWith('router-') ? `${name}: ${reason}` : [],
  );
}
