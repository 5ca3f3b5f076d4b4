/**
 * Finds the Service of the controller that serves a route. Kubernetes has no field for that, so three signs count, in this
 * order: the address in the route's status, the labels that a chart or the Gateway API gives the Service, and its namespace.
 */
import { isIP } from 'node:net';
import type { Declaration } from '../../records/entrances/declaration.ts';
import type {
  ClusterGateway,
  ClusterRoute,
  RoutedService,
  RouteParent,
  RouteSnapshot,
} from '../../platform/kubernetes/routes.ts';

export interface Controller {
  readonly service: RoutedService;
  readonly ports: Declaration['ports'];
  /** Tells the listeners of a Gateway apart, each of which has its own routes. */
  readonly listener?: string;
  /** The parent of the HTTPRoute that has this listener, as `parentKeyOf` gives it. */
  readonly parent?: string;
}

/** The routers that serve one host of a route. */
export interface Routers {
  /** A listener with TLS comes first. */
  readonly found: readonly Controller[];
  /** The routers without a known Service, in words such as `the Gateway edge/public`. */
  readonly unknown: readonly string[];
}

type Labels = RoutedService['labels'];

/** A listener to which a parent attaches an HTTPRoute. */
interface Attachment {
  readonly parent: RouteParent;
  readonly gateway: ClusterGateway;
  readonly listener: ClusterGateway['listeners'][number];
}

const chartLabels = ['app.kubernetes.io/name', 'app.kubernetes.io/instance', 'app.kubernetes.io/component'];
const traefikController = 'traefik.io/ingress-controller';
/** The ports of the entry points in Traefik's manual, for a Service whose ports have other names. */
const usualEntryPoints: ReadonlyMap<string, number> = new Map([
  ['web', 80],
  ['http', 80],
  ['websecure', 443],
  ['https', 443],
]);
const gatewayLabel = 'gateway.networking.k8s.io/gateway-name';

export class Controllers {
  readonly #snapshot: RouteSnapshot;
  /** The oldest Service comes first, so that a later imitation cannot take a controller's place. */
  readonly #candidates: readonly RoutedService[];
  readonly #backends: ReadonlySet<string>;
  /** The key says whether the object is a ListenerSet, which may have the name of a Gateway. */
  readonly #gateways: ReadonlyMap<string, ClusterGateway>;
  readonly #found = new Map<string, RoutedService | undefined>();

  constructor(snapshot: RouteSnapshot) {
    this.#snapshot = snapshot;
    this.#candidates = snapshot.services.filter(selectsPods).sort((a, b) => a.createdAtMs - b.createdAtMs);
    this.#gateways = new Map(
      snapshot.gateways.map((gateway) => [`${gateway.parent !== undefined} ${gateway.name}`, gateway]),
    );
    this.#backends = new Set(snapshot.routes.flatMap(({ rules }) => rules.map(({ service }) => service)));
  }

  find(route: ClusterRoute, host: string): Routers {
    if (route.kind === 'HTTPRoute') return this.#findOfGateways(route, host);
    const controller = route.kind === 'Ingress' ? this.#findOfIngress(route, host) : this.#findOfIngressRoute(route);
    if (controller !== null) return { found: [controller], unknown: [] };
    const { kind, name, className } = route;
    return { found: [], unknown: [`the router of ${className ? `the class ${className}` : `${kind} ${name}`}`] };
  }

  /**
   * Returns the host names of a rule. An HTTPRoute without names takes the names of its listeners, and a wildcard also takes
   * the listeners' names that it covers.
   */
  hostsOf(route: ClusterRoute, declared: string): string[] {
    if (declared !== '' && !declared.startsWith('*.')) return [declared];
    const named = this.#listenersOf(route).flatMap(({ listener }) => listener.host.toLowerCase() || []);
    if (declared === '') return named.length === 0 ? [''] : [...new Set(named)];
    return [...new Set([declared, ...named.filter((host) => coversHost(declared, host))])];
  }

  /** Returns the Services of the controllers that a class or a Gateway names, whether or not a route uses them. */
  installed(): RoutedService[] {
    const { classes, gateways } = this.#snapshot;
    return [
      ...classes.flatMap(({ name }) => this.#serviceOfIngress(name, []) ?? []),
      ...gateways.flatMap((gateway) => (gateway.parent === undefined ? (this.#serviceOfGateway(gateway) ?? []) : [])),
    ];
  }

  #findOfIngress({ className = '', addresses = [], tlsHosts = [] }: ClusterRoute, host: string): Controller | null {
    const service = this.#once(`${className} ${addresses.join()}`, () => this.#serviceOfIngress(className, addresses));
    if (service === undefined) return null;
    const https = portOf(service, 443);
    const hasTls = https !== undefined && tlsHosts.some((pattern) => coversHost(pattern, host));
    return { service, ports: hasTls ? { https } : { http: portOf(service, 80), https } };
  }

  /** An IngressRoute has no address in its status. Traefik's chart names each port of its Service after an entry point. */
  #findOfIngressRoute({ className = '', entryPoints = [], hasTls = false }: ClusterRoute): Controller | null {
    const service = this.#once(`IngressRoute of ${className}`, () => this.#serviceOfTraefik(className));
    if (service === undefined) return null;
    const ports = (entryPoints.length > 0 ? entryPoints : ['web', 'websecure']).flatMap(
      (entryPoint) =>
        service.ports.find(({ name }) => name === entryPoint)?.port ??
        portOf(service, usualEntryPoints.get(entryPoint) ?? 0) ??
        [],
    );
    if (ports.length === 0) return null;
    // The chart switches TLS on at port 443, also for a route without TLS.
    const plain = ports.find((port) => port !== 443);
    if (hasTls || plain === undefined) return { service, ports: { https: ports.includes(443) ? 443 : ports[0] } };
    return { service, ports: { http: plain, https: plain === 80 ? portOf(service, 443) : undefined } };
  }

  #serviceOfTraefik(className: string): RoutedService | undefined {
    const classes = this.#snapshot.classes.filter(({ controller }) => controller === traefikController);
    const usual = classes.find(({ isDefault }) => isDefault) ?? classes.find(({ name }) => name === 'traefik');
    const service = this.#serviceOfIngress(className || ((usual ?? classes[0])?.name ?? 'traefik'), []);
    if (service === undefined) return undefined;
    // The only Service of the namespace `ingress` may belong to another controller.
    const words = [service.name, ...Object.values(service.labels), ...Object.values(service.selector)];
    return words.some((word) => word.includes('traefik')) ? service : undefined;
  }

  #serviceOfIngress(className: string, addresses: readonly string[]): RoutedService | undefined {
    const published = this.#withAddress(
      addresses,
      (service) => (portOf(service, 80) ?? portOf(service, 443)) !== undefined,
    );
    if (published !== undefined) return published;
    // A Service with port 443 alone is usually the controller's admission webhook.
    const servers = this.#candidates.filter((service) => portOf(service, 80) !== undefined);
    const { labels = {}, releaseNamespace } =
      this.#snapshot.classes.find((one) => (className ? one.name === className : one.isDefault)) ?? {};
    // Every tenant can label and name a Service, so these signs count only in the controller's own namespace.
    const homes =
      releaseNamespace === undefined
        ? ['kube-system', className, labels['app.kubernetes.io/name']]
        : [releaseNamespace];
    const isLabelled = (one: RoutedService): boolean =>
      homes.includes(namespaceOf(one.name)) && isOfSameChart(one.labels, labels);
    const labelled = servers.find(isLabelled);
    // An address that no Service has belongs to a balancer outside the cluster.
    if (labelled !== undefined || addresses.length > 0) return labelled;
    const isNamed = ({ name }: RoutedService): boolean =>
      [className, `${className}-ingress`].some((given) => name === `kube-system/${given}`) ||
      (className === ''
        ? name.startsWith('ingress')
        : [className, 'ingress', `ingress-${className}`].includes(namespaceOf(name)));
    const named = servers.filter((service) => isNamed(service) && !this.#backends.has(service.name));
    // The namespace `ingress` may hold the controller of another class.
    const [only, another] = named.length > 1 ? named.filter(({ name }) => name.includes(className)) : named;
    return another === undefined ? only : undefined;
  }

  #findOfGateways(route: ClusterRoute, host: string): Routers {
    const usable = this.#listenersOf(route).filter(
      ({ listener }) => listener.host === '' || coversHost(listener.host, host),
    );
    const found = new Map<string, Controller>();
    const unknown = (route.parents ?? []).flatMap((parent) =>
      this.#listenersOf({ parents: [parent] }).length === 0 ? parent.gateway : [],
    );
    usable.sort((a, b) => Number(b.listener.hasTls) - Number(a.listener.hasTls));
    for (const { parent, gateway, listener } of usable) {
      const service = this.#once(gateway.name, () => this.#serviceOfGateway(gateway));
      // Some controllers name the port of their pods in a listener, and their Service has the usual port.
      const port = service && (portOf(service, listener.port) ?? portOf(service, listener.hasTls ? 443 : 80));
      if (service === undefined || port === undefined) unknown.push(gateway.name);
      else if (!found.has(`${service.name} ${port}`)) {
        const ports = listener.hasTls ? { https: port } : { http: port };
        found.set(`${service.name} ${port}`, { service, ports, listener: String(port), parent: parentKeyOf(parent) });
      }
    }
    return {
      // Services with a selector come first, so that their entrances keep the names that mutes and stored files use.
      found: [...found.values()].sort((a, b) => Number(selectsPods(b.service)) - Number(selectsPods(a.service))),
      unknown: [...new Set(unknown)].map((name) => `the Gateway ${name}`),
    };
  }

  #serviceOfGateway({ name, labels, addresses, listeners }: ClusterGateway): RoutedService | undefined {
    const ports = [80, 443, ...listeners.map(({ port }) => port)];
    const isGenerated = (service: RoutedService): boolean =>
      `${namespaceOf(service.name)}/${service.labels[gatewayLabel] ?? ''}` === name;
    const hasPort = (service: RoutedService): boolean => service.ports.some(({ port }) => ports.includes(port));
    // Without a load balancer, the Gateway that a controller's chart has installed has no address.
    const isBeside = (service: RoutedService): boolean =>
      addresses.length === 0 &&
      namespaceOf(service.name) === namespaceOf(name) &&
      isOfSameChart(service.labels, labels) &&
      hasPort(service) &&
      !this.#backends.has(service.name);
    // Cilium serves a Gateway without pods of its own, so the Service has no selector. Any tenant can write an owner and
    // then choose the endpoints, so the Gateway's controller must also have published the address of the Service's balancer.
    const isOwned = (service: RoutedService): boolean =>
      service.gateway === name &&
      service.clusterIp !== null &&
      service.addresses.some((address) => addresses.includes(address));
    return (
      this.#candidates.find(isGenerated) ??
      this.#withAddress(addresses, hasPort) ??
      this.#candidates.find(isBeside) ??
      this.#snapshot.services.find(isOwned)
    );
  }

  #listenersOf({ parents = [] }: Pick<ClusterRoute, 'parents'>): Attachment[] {
    return parents.flatMap((parent) => {
      const owner = this.#gateways.get(`${parent.isListenerSet === true} ${parent.gateway}`);
      const gateway = owner?.parent === undefined ? owner : this.#gateways.get(`false ${owner.parent}`);
      const listeners = (owner?.listeners ?? []).filter(
        ({ name, port }) => name === (parent.listener ?? name) && port === (parent.port ?? port),
      );
      return gateway === undefined ? [] : listeners.map((listener) => ({ parent, gateway, listener }));
    });
  }

  /** Several Services can share the addresses of the machines, so the port must fit too. */
  #withAddress(addresses: readonly string[], fits: (service: RoutedService) => boolean): RoutedService | undefined {
    const hasAddress = (service: RoutedService): boolean =>
      addresses.some((address) => address === service.clusterIp || service.addresses.includes(address));
    return this.#candidates.find((service) => hasAddress(service) && fits(service));
  }

  #once(key: string, find: () => RoutedService | undefined): RoutedService | undefined {
    if (!this.#found.has(key)) this.#found.set(key, find());
    return this.#found.get(key);
  }
}

export function parentKeyOf({ isListenerSet = false, gateway, listener = '', port = 0 }: RouteParent): string {
  return `${isListenerSet} ${gateway} ${listener} ${port}`;
}

/** Only such a Service is certain to lead to pods of the cluster. */
export function selectsPods({ selector }: RoutedService): boolean {
  return Object.keys(selector).length > 0;
}

/** The cluster IP keeps an entrance independent of cluster DNS, as its visitors are. */
export function addressOf({ name, clusterIp }: RoutedService): string {
  return clusterIp !== null && isIP(clusterIp) !== 0 ? clusterIp : `${name.split('/').reverse().join('.')}.svc`;
}

export function namespaceOf(name: string): string {
  return name.slice(0, name.indexOf('/'));
}

export function hasLabels(labels: Labels, wanted: Labels): boolean {
  return Object.entries(wanted).every(([key, value]) => labels[key] === value);
}

function isOfSameChart(labels: Labels, other: Labels): boolean {
  const keys = chartLabels.filter((key) => key in other);
  return keys.length > 0 && keys.every((key) => labels[key] === other[key]);
}

function portOf({ ports }: RoutedService, wanted: number): number | undefined {
  return ports.some(({ port }) => port === wanted) ? wanted : undefined;
}

function coversHost(pattern: string, host: string): boolean {
  return pattern.startsWith('*.') ? host.endsWith(pattern.slice(1)) : pattern === host;
}
