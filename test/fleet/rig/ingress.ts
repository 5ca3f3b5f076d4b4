/** A made-up ingress controller that answers as Traefik does, with the Ingresses that it serves. */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { ClusterNetworkPolicy } from '../../../services/monitor/src/platform/kubernetes/network-policies.ts';
import type {
  ClusterRoute,
  RoutedService,
  RouteSnapshot,
} from '../../../services/monitor/src/platform/kubernetes/routes.ts';
import type { DeclaredObject } from '../../../services/monitor/src/platform/kubernetes/cluster.ts';
import type {
  ProbeRequest,
  ProbeResult as ServiceProbeResult,
} from '../../../services/monitor/src/platform/probes/probes.ts';
import { networkPolicyOf } from '../../../services/monitor/src/watchers/network-policies.ts';
import { counterNamesOfIngress } from '../../../services/monitor/src/watchers/counter-names.ts';
import { declaredIngress } from '../../../services/monitor/src/watchers/declarations.ts';
import { ingressRouteOf } from '../../../services/monitor/src/watchers/routes.ts';
import type { MadeUpCluster } from './cluster.ts';
import { epochMs, toMs } from './time.ts';

export const controllerAddress = '10.96.0.80';
/** The address of every other Service. The host name of a request tells them apart. */
export const backendAddress = '10.96.1.1';
export const controller = 'ingress/traefik';

const ingressRouteName = 'storefront';

export type FirewallOutcome = 'connect-timeout' | 'refused' | 'unreachable';

export interface Site {
  /** The Service, which also names the Ingress. */
  readonly service: string;
  /** The name of the Service's port. Every Service has only the port `http`. */
  port?: string;
  /** The status with which a working backend answers. */
  status?: number;
  /** The header `Retry-After` of that answer. */
  retryAfter?: string;
  /** The value of the annotation `starling.entrance`. */
  choice?: string;
  /** Further annotations. Only an Ingress that has this field reports its changes. */
  annotations?: Record<string, string>;
  /** The Unix time of the creation, which only an Ingress with `annotations` reports. */
  createdAtMs?: number;
  hasTls?: boolean;
  /** False for a route that its controller rejects, as a Gateway may reject an HTTPRoute. */
  isAccepted?: boolean;
  /** True if the status of the Ingress names a cloud's balancer, which is no Service. */
  isBehindBalancer?: boolean;
  /** True for an IngressRoute, which has another name than its Service. */
  isIngressRoute?: boolean;
}

export class MadeUpIngress {
  /** By host name, which may be followed by a path. */
  readonly sites = new Map<string, Site>();
  /** When the certificate of all sites with TLS expires. It is valid for 90 days. */
  certificateEndMs = epochMs + toMs('31d');
  /** The Service and the workload of the controller. */
  controller: string = controller;
  /** The port at which the pods of the controller listen. */
  podPort = 8_000;
  /** What a connection meets at a firewall, which drops the packets or rejects them. */
  firewallOutcome: FirewallOutcome = 'connect-timeout';
  /** The machines whose connections to the controller all time out. */
  readonly cutOffMachines = new Set<string>();
  /** The class of all Ingresses, and the address that their statuses have. */
  ingressClass: Pick<ClusterRoute, 'className' | 'addresses'> = {};
  /** The addresses of the balancer in front of the controller's Service. */
  balancerAddresses: readonly string[] = [];
  /** The kinds of routes that the cluster has, and that Starling does not read. */
  unreadKinds: RouteSnapshot['unreadKinds'];
  /** How the controller names the counter of an IngressRoute. `unknown` stands for a scheme of a later release. */
  naming: 'hash' | 'safe' | 'unknown' = 'hash';
  /** The share of the requests that get no answer. */
  timeoutShare = 0;
  /** The NetworkPolicies by name. Each selects all pods of its namespace. */
  readonly policies = new Map<string, ClusterNetworkPolicy>();
  readonly #cluster: MadeUpCluster;
  #snapshot: RouteSnapshot | null = null;

  constructor(cluster: MadeUpCluster) {
    this.#cluster = cluster;
  }

  applyPolicy(fullName: string, admitted: 'router' | 'nobody'): void {
    const [namespace = '', name = ''] = fullName.split('/');
    const time = new Date(epochMs + this.#cluster.fleet.nowMs);
    const managedFields = [{ manager: 'kubectl-client-side-apply', time }];
    const rule: object = {
      from: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'ingress' } } }],
    };
    const spec = { podSelector: {}, policyTypes: ['Ingress'], ingress: admitted === 'router' ? [rule] : [] };
    const metadata = { namespace, name, creationTimestamp: time, managedFields };
    this.policies.set(fullName, networkPolicyOf({ metadata, spec }));
  }

  declaredObjects(): DeclaredObject[] {
    return [...this.sites.values()].flatMap(({ service, annotations, createdAtMs = 0 }) => {
      if (annotations === undefined) return [];
      const [namespace = '', name = ''] = service.split('/');
      const managedFields = [{ manager: 'kubectl-create', time: new Date(createdAtMs) }];
      const metadata = { namespace, name, annotations, managedFields };
      return declaredIngress({ metadata, spec: { defaultBackend: { service: { name, port: { name: 'http' } } } } });
    });
  }

  /** Returns the label under which Traefik counts the requests to a site. */
  counterOf(host: string): string {
    const { service = '', isIngressRoute = false } = this.sites.get(host) ?? {};
    if (!isIngressRoute) return `${service.replace('/', '-')}-http@kubernetes`;
    if (this.naming !== 'hash')
      return `${service.split('/')[0]}_${ingressRouteName}_${this.naming === 'safe' ? '0_lb' : 'v4'}@kubernetescrd`;
    const hash = createHash('sha256').update(`Host(\`${host}\`)`).digest('hex').slice(0, 20);
    return `${service.split('/')[0]}-${ingressRouteName}-${hash}@kubernetescrd`;
  }

  /** Answers a bare connection to the controller's Service. */
  accept(): ServiceProbeResult {
    const hasPod = this.#cluster.workloads.get(this.controller)?.pods.some(({ isReady }) => isReady) === true;
    return { outcome: hasPod ? 'passed' : 'refused', status: 0, durationMs: 1, certificate: null };
  }

  /** Answers a request that skips the controller. */
  answerDirectly(request: ProbeRequest, serves: (service: string) => boolean): ServiceProbeResult {
    const service = this.sites.get(request.headers?.['host'] ?? '')?.service ?? '';
    if (!serves(service)) return { outcome: 'refused', status: 0, durationMs: 1, certificate: null };
    if (this.#policiesOf(service).length > 0)
      return { outcome: 'connect-timeout', status: 0, durationMs: request.timeoutMs, certificate: null };
    return this.answer(request, () => true);
  }

  #policiesOf(service: string): ClusterNetworkPolicy[] {
    return [...this.policies.values()].filter(({ name }) => name.split('/')[0] === service.split('/')[0]);
  }

  #cutsOffRouter(service: string): boolean {
    const policies = this.#policiesOf(service);
    return policies.length > 0 && policies.every(({ incoming }) => incoming.effect === 'denied by default');
  }

  snapshot(): RouteSnapshot {
    const workloads = [...this.#cluster.workloads.values()];
    const snapshot: RouteSnapshot = {
      routes: [...this.sites].map(([host, site]) => ({ ...this.ingressClass, ...routeOf(host, site) })),
      services: workloads.map(({ name }) => this.#serviceOf(name)),
      classes: [],
      gateways: [],
      ...(this.unreadKinds && { unreadKinds: this.unreadKinds }),
      workloads: workloads.map(({ name, replicas }) => ({
        name,
        podLabels: { app: name },
        isScaledToZero: replicas === 0,
      })),
    };
    if (this.#snapshot === null || !isDeepStrictEqual(snapshot, this.#snapshot)) this.#snapshot = snapshot;
    return this.#snapshot;
  }

  answer(
    { headers, statuses, target, timeoutMs }: ProbeRequest,
    serves: (service: string) => boolean,
  ): ServiceProbeResult {
    if (!serves(this.controller)) return { outcome: 'refused', status: 0, durationMs: 1, certificate: null };
    if (this.timeoutShare > 0 && this.#cluster.fleet.random() < this.timeoutShare)
      return { outcome: 'response-timeout', status: 0, durationMs: timeoutMs, certificate: null };
    const host = headers?.['host'] ?? '';
    const site =
      this.sites.get(host + target.path) ?? this.sites.get(host) ?? this.sites.get(host.replace(/^[^.]+/, '*'));
    if (this.#cutsOffRouter(site?.service ?? ''))
      return { outcome: 'response-timeout', status: 0, durationMs: timeoutMs, certificate: null };
    const status = this.#statusOf(site, serves);
    const isPassed = statuses?.includes(status) ?? status === 200;
    const page = status === 500 && { errorPage: 'Error establishing a database connection to ledger-db.internal' };
    const delay = site?.retryAfter !== undefined && { retryAfter: site.retryAfter };
    const certificate = { notBeforeMs: this.certificateEndMs - toMs('90d'), notAfterMs: this.certificateEndMs };
    const tls = target.protocol === 'https' ? { certificate, certificateFailure: null } : { certificate: null };
    return { outcome: isPassed ? 'passed' : 'wrong-status', status, durationMs: 5, ...tls, ...page, ...delay };
  }

  #serviceOf(name: string): RoutedService {
    const common = { name, createdAtMs: 0, labels: {}, selector: { app: name } };
    const http = { name: 'http', port: 80 };
    if (name !== this.controller) return { ...common, clusterIp: backendAddress, addresses: [], ports: [http] };
    const ports = [http, { name: 'https', port: 443 }];
    return { ...common, clusterIp: controllerAddress, addresses: this.balancerAddresses, ports };
  }

  #statusOf(site: Site | undefined, serves: (service: string) => boolean): number {
    if (site === undefined || (site.port ?? 'http') !== 'http' || !serves(site.service)) return 404;
    return this.#cluster.network.answers(site.service) ? (site.status ?? 200) : 500;
  }
}

function routeOf(address: string, site: Site): ClusterRoute {
  const [host = '', ...segments] = address.split('/');
  const path = `/${segments.join('/')}`;
  const { service, port = 'http', choice, hasTls, isAccepted } = site;
  const [namespace = '', name = ''] = service.split('/');
  if (site.isIngressRoute === true) {
    const routes = [{ match: `Host(\`${host}\`)`, services: [{ name, port }] }];
    return ingressRouteOf({ metadata: { namespace, name: ingressRouteName }, spec: { entryPoints: ['web'], routes } });
  }
  return {
    kind: 'Ingress',
    name: service,
    createdAtMs: 0,
    choice,
    ...(isAccepted !== undefined && { isAccepted }),
    ...(site.isBehindBalancer === true && { addresses: ['balancer.test'] }),
    tlsHosts: hasTls === true ? [host] : [],
    rules: [{ host, path, service, port, counterNames: counterNamesOfIngress({ namespace, name }, { name, port }) }],
  };
}
