/**
 * Watches the Ingresses, HTTPRoutes and IngressRoutes of all namespaces, and the objects that say where their requests go.
 * The shapes of the Gateway API follow its version v1.
 */
import { isDeepStrictEqual } from 'node:util';
import type {
  KubernetesObject,
  V1Deployment,
  V1Ingress,
  V1IngressBackend,
  V1IngressClass,
  V1ObjectMeta,
  V1Service,
  V1StatefulSet,
} from '@kubernetes/client-node';
import type {
  ClusterGateway,
  ClusterIngressClass,
  ClusterRoute,
  RoutedService,
  RouteParent,
  RouteRule,
  RouteSnapshot,
  RouteWatch,
  ScaledWorkload,
  UnreadKind,
} from '../platform/kubernetes/routes.ts';
import { entranceLabel } from '../records/entrances/declaration.ts';
import type { KubernetesClient } from '@starling/network/kubernetes';
import { type Collection, watchCollection, type WatchOptions } from './collection.ts';
import { counterNamesOfHttpRoute, counterNamesOfIngress } from './counter-names.ts';
import { contentOfIngressRoute, type IngressRoute, traefikGroups } from './ingress-routes.ts';
import { type RouteKind, RouteKinds } from './route-kinds.ts';

interface Reference {
  readonly group?: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
}

interface ParentReference extends Reference {
  readonly sectionName?: string;
  readonly port?: number;
}

export interface HttpRoute extends KubernetesObject {
  readonly spec?: {
    readonly parentRefs?: readonly ParentReference[];
    readonly hostnames?: readonly string[];
    readonly rules?: readonly {
      readonly matches?: readonly {
        readonly path?: { readonly type?: string; readonly value?: string };
        readonly method?: string;
        readonly headers?: readonly unknown[];
        readonly queryParams?: readonly unknown[];
      }[];
      readonly filters?: readonly { readonly extensionRef?: Reference }[];
      readonly backendRefs?: readonly (Reference & { readonly port?: number; readonly weight?: number })[];
    }[];
  };
  readonly status?: {
    readonly parents?: readonly {
      readonly parentRef: ParentReference;
      readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    }[];
  };
}

/** A Gateway, or a ListenerSet, which has a parent. */
export interface Gateway extends KubernetesObject {
  readonly spec?: {
    readonly parentRef?: Reference;
    readonly listeners?: readonly { name: string; hostname?: string; port: number; protocol: string }[];
  };
  readonly status?: { readonly addresses?: readonly { readonly value: string }[] };
}

const routeLimits = { maxObjects: 20_000, pageObjects: 50 };
const maxRulesOfObject = 500;
const gatewayGroup = 'gateway.networking.k8s.io';
const gatewayApi = `${gatewayGroup}/v1`;
const traefikApis = traefikGroups.map((group) => `${group}/v1alpha1`);

export function watchRoutes(
  client: KubernetesClient,
  { nowMs, random, limits, namespaces, onErrorChanged }: WatchOptions,
): RouteWatch {
  let latest: RouteSnapshot | null = null;
  const watch = <Source extends KubernetesObject, Value>(
    apiVersion: string,
    kind: string,
    plural: string,
    read: (object: Source) => Value,
  ): Collection<Value> => {
    const known = new Map<string, Value>();
    return watchCollection({
      client,
      nowMs,
      random,
      apiVersion,
      kind,
      plural,
      namespaces: kind === 'IngressClass' ? undefined : namespaces,
      read,
      limits: { ...routeLimits, ...limits },
      // Most updates change only a status that is not kept, and must not cause a new snapshot.
      onChanged: (uid, value) => {
        if (!isDeepStrictEqual(known.get(uid), value)) latest = null;
        known.set(uid, value);
      },
      onDeleted: (uid) => {
        known.delete(uid);
        latest = null;
      },
      onErrorChanged: (error) => {
        // The objects of a namespace leave and rejoin the snapshot with the right to read them.
        latest = null;
        // Most clusters lack these APIs, which is no error.
        if (apiVersion !== gatewayApi && !traefikApis.includes(apiVersion)) onErrorChanged(plural, error);
      },
    });
  };
  const ingresses = watch('networking.k8s.io/v1', 'Ingress', 'ingresses', ingressOf);
  const classes = watch('networking.k8s.io/v1', 'IngressClass', 'ingressclasses', ingressClassOf);
  const services = watch('v1', 'Service', 'services', routedServiceOf);
  const deployments = watch('apps/v1', 'Deployment', 'deployments', scaledWorkloadOf);
  const statefulSets = watch('apps/v1', 'StatefulSet', 'statefulsets', scaledWorkloadOf);
  const httpRoutes = watch(gatewayApi, 'HTTPRoute', 'httproutes', httpRouteOf);
  const gateways = watch(gatewayApi, 'Gateway', 'gateways', gatewayOf);
  const listenerSets = watch(gatewayApi, 'ListenerSet', 'listenersets', gatewayOf);
  const ingressRoutes = traefikApis.map((api) => watch(api, 'IngressRoute', 'ingressroutes', ingressRouteOf));
  const kinds = new RouteKinds(client, namespaces, () => (latest = null));
  const unreadKindOf = ({ group, kind }: RouteKind): UnreadKind | [] => {
    const ofTraefik = kind === 'IngressRoute' ? ingressRoutes[traefikApis.indexOf(`${group}/v1alpha1`)] : undefined;
    const collection = kind === 'HTTPRoute' ? httpRoutes : ofTraefik;
    if (collection?.isCurrent === true || collection?.isPolled === true) return [];
    return { group, kind, isForbidden: collection?.isForbidden === true };
  };
  const required = [ingresses, services, deployments, statefulSets];
  const optional = [classes, httpRoutes, gateways];
  const further = [listenerSets, ...ingressRoutes];
  return {
    snapshot: () => {
      const haveSettled = [...optional, ...further].every(({ hasSettled }) => hasSettled);
      if (!required.every(({ isCurrent }) => isCurrent) || !haveSettled) return null;
      return (latest ??= {
        routes: [...ingresses.values, ...httpRoutes.values, ...ingressRoutes.flatMap(({ values }) => values)],
        services: services.values,
        classes: classes.values,
        gateways: [...gateways.values, ...listenerSets.values],
        workloads: [...deployments.values, ...statefulSets.values],
        ...(kinds.present !== null && { unreadKinds: kinds.present.flatMap(unreadKindOf) }),
      });
    },
    // Without the right to list ListenerSets, their routes are still requested, at their own Services.
    isForbidden: () => [...required, ...optional].some(({ isForbidden }) => isForbidden),
    stop: () => [...required, ...optional, ...further, kinds].forEach((informer) => informer.stop()),
  };
}

export function ingressOf({ metadata = {}, spec = {}, status }: V1Ingress): ClusterRoute {
  const { annotations = {}, namespace } = metadata;
  const backendOf = ({ service }: V1IngressBackend): Pick<RouteRule, 'service' | 'port' | 'counterNames'> => {
    // With this name of a port, the controller of AWS takes the backend from an annotation.
    if (service === undefined || service.port?.name === 'use-annotation') return { service: '', port: 0 };
    const port = service.port?.number ?? service.port?.name ?? 0;
    const counterNames = counterNamesOfIngress(metadata, { name: service.name, port });
    // Traefik has a fixed name for the default backend of an Ingress without rules.
    if ((spec.rules ?? []).length === 0) counterNames.push('default-backend@kubernetes');
    return { service: `${namespace}/${service.name}`, port, counterNames };
  };
  const { rules = [], defaultBackend } = spec;
  const declared = rules.flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map(({ path = '', pathType, backend }): RouteRule => ({
      host,
      path: path || '/',
      match: ingressMatchOf(path, pathType),
      ...backendOf(backend),
    })),
  );
  const hosts = rules.length === 0 ? [''] : [...new Set(rules.map(({ host = '' }) => host))];
  const fallbacks = hosts.flatMap((host): RouteRule | [] =>
    defaultBackend === undefined ? [] : { host, path: '/', match: 'default', ...backendOf(defaultBackend) },
  );
  // A canary of ingress-nginx shares the host and path of its main Ingress, and gets only some of the requests.
  const isCanary = annotations['nginx.ingress.kubernetes.io/canary'] === 'true';
  return {
    kind: 'Ingress',
    ...identityOf(metadata),
    choice: choiceOf(metadata),
    middlewares: annotations['traefik.ingress.kubernetes.io/router.middlewares'],
    className: spec.ingressClassName ?? annotations['kubernetes.io/ingress.class'],
    addresses: status?.loadBalancer?.ingress?.flatMap(({ ip, hostname }) => ip ?? hostname ?? []) ?? [],
    tlsHosts: spec.tls?.flatMap(({ hosts = [] }) => hosts) ?? [],
    ...limitRules(isCanary ? [] : [...declared, ...fallbacks]),
  };
}

export function httpRouteOf({ metadata = {}, spec = {}, status }: HttpRoute): ClusterRoute {
  const nameOf = ({ namespace = metadata.namespace, name }: Reference): string => `${namespace}/${name}`;
  const { parentRefs = [], hostnames = [], rules = [] } = spec;
  // A route whose parent is a Service belongs to a service mesh, and has no visitors from outside.
  const parents = parentRefs.filter(({ kind = 'Gateway' }) => kind === 'Gateway' || kind === 'ListenerSet');
  const parentOf = (parent: ParentReference): RouteParent => ({
    gateway: nameOf(parent),
    isListenerSet: parent.kind === 'ListenerSet',
    listener: parent.sectionName,
    port: parent.port,
  });
  // Some controllers leave the port out of the status.
  const isAnswerTo = (parent: ParentReference, answered: ParentReference): boolean =>
    isDeepStrictEqual(
      parentOf({ ...(parent.port !== undefined && { port: parent.port }), ...answered }),
      parentOf(parent),
    );
  const accepted = parents.filter((parent) =>
    status?.parents?.some(
      ({ parentRef, conditions = [] }) =>
        isAnswerTo(parent, parentRef) &&
        conditions.some((condition) => condition.type === 'Accepted' && condition.status === 'True'),
    ),
  );
  const declared = rules.flatMap(({ matches = [], backendRefs = [] }, ruleIndex) => {
    const [backend] = [...backendRefs].sort((a, b) => (b.weight ?? 1) - (a.weight ?? 1));
    if (backend === undefined) return [];
    const service = (backend.kind ?? 'Service') === 'Service' && !backend.group ? nameOf(backend) : '';
    const common = {
      service,
      port: backend.port ?? 0,
      counterNames: counterNamesOfHttpRoute(metadata, ruleIndex, backendRefs),
    };
    return (matches.length === 0 ? [{}] : matches).map(
      ({ path, method = 'GET', headers = [], queryParams = [] }): Omit<RouteRule, 'host'> => {
        const isPlain = method === 'GET' && headers.length + queryParams.length === 0;
        const match = path?.type === 'Exact' ? 'exact' : path?.type === 'RegularExpression' ? 'pattern' : 'prefix';
        return { path: path?.value ?? '/', match: isPlain ? match : 'conditional', ...common };
      },
    );
  });
  const hosts = parents.length === 0 ? [] : hostnames.length === 0 ? [''] : hostnames;
  return {
    kind: 'HTTPRoute',
    ...identityOf(metadata),
    choice: choiceOf(metadata),
    middlewares: rules
      .flatMap(({ filters = [] }) => filters.flatMap(({ extensionRef }) => extensionRef?.name ?? []))
      .join(),
    parents: accepted.map(parentOf),
    rejectingParents: parents.filter((parent) => !accepted.includes(parent)).map(parentOf),
    isAccepted: accepted.length > 0,
    ...limitRules(hosts.flatMap((host) => declared.map((rule) => ({ host, ...rule })))),
  };
}

export function ingressRouteOf(object: IngressRoute): ClusterRoute {
  const { metadata = {} } = object;
  const content = contentOfIngressRoute(object);
  return {
    kind: 'IngressRoute',
    ...identityOf(metadata),
    choice: choiceOf(metadata),
    ...content,
    ...limitRules(content.rules),
  };
}

/** The controllers that allow regular expressions also allow them in a path of the type `Prefix`. */
function ingressMatchOf(path: string, pathType: string): NonNullable<RouteRule['match']> {
  if (pathType === 'Exact') return 'exact';
  return /[*|[\\^$?{]|\.\+/.test(path) || (pathType !== 'Prefix' && /[(+]/.test(path)) ? 'pattern' : 'prefix';
}

function limitRules(rules: readonly RouteRule[]): Pick<ClusterRoute, 'rules' | 'hasMoreRules'> {
  return { rules: rules.slice(0, maxRulesOfObject), ...(rules.length > maxRulesOfObject && { hasMoreRules: true }) };
}

export function gatewayOf({ metadata = {}, spec, status }: Gateway): ClusterGateway {
  const parent = spec?.parentRef;
  return {
    name: identityOf(metadata).name,
    ...(parent !== undefined && { parent: `${parent.namespace ?? metadata.namespace}/${parent.name}` }),
    labels: metadata.labels ?? {},
    addresses: status?.addresses?.map(({ value }) => value) ?? [],
    listeners: (spec?.listeners ?? [])
      .filter(({ protocol }) => protocol === 'HTTP' || protocol === 'HTTPS')
      .map(({ name, hostname = '', port, protocol }) => ({ name, host: hostname, port, hasTls: protocol === 'HTTPS' })),
  };
}

export function routedServiceOf({ metadata = {}, spec = {}, status }: V1Service): RoutedService {
  const { type, selector = {}, clusterIP = 'None', ports = [] } = spec;
  const balanced =
    status?.loadBalancer?.ingress?.flatMap(({ ip, hostname }) => [ip ?? [], hostname ?? []].flat()) ?? [];
  const owner = metadata.ownerReferences?.find(
    ({ apiVersion, kind }) => kind === 'Gateway' && apiVersion.startsWith(`${gatewayGroup}/`),
  );
  return {
    ...identityOf(metadata),
    ...(owner !== undefined && { gateway: `${metadata.namespace}/${owner.name}` }),
    labels: metadata.labels ?? {},
    // Kubernetes ignores the selector of a Service that is only another name.
    selector: type === 'ExternalName' ? {} : selector,
    clusterIp: clusterIP === 'None' || clusterIP === '' ? null : clusterIP,
    addresses: balanced,
    ports: ports.filter(({ protocol = 'TCP' }) => protocol === 'TCP').map(({ name = '', port }) => ({ name, port })),
  };
}

export function ingressClassOf({ metadata = {}, spec }: V1IngressClass): ClusterIngressClass {
  const isDefault = metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true';
  const releaseNamespace = metadata.annotations?.['meta.helm.sh/release-namespace'];
  return {
    name: metadata.name ?? '',
    isDefault,
    controller: spec?.controller,
    releaseNamespace,
    labels: metadata.labels ?? {},
  };
}

function scaledWorkloadOf({ metadata, spec }: V1Deployment | V1StatefulSet): ScaledWorkload {
  const podLabels = spec?.template.metadata?.labels ?? {};
  return { name: identityOf(metadata ?? {}).name, podLabels, isScaledToZero: spec?.replicas === 0 };
}

function identityOf({ namespace, name, creationTimestamp }: V1ObjectMeta): Pick<ClusterRoute, 'name' | 'createdAtMs'> {
  return { name: `${namespace}/${name}`, createdAtMs: new Date(creationTimestamp ?? 0).getTime() };
}

function choiceOf({ annotations, labels }: V1ObjectMeta): string | undefined {
  return annotations?.[entranceLabel] ?? labels?.[entranceLabel];
}
