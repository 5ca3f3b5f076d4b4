/** What features read about the routes into a Kubernetes cluster. `services/monitor/src/watchers/routes.ts` provides it. */

type Labels = Readonly<Record<string, string>>;

/** An Ingress, an HTTPRoute or an IngressRoute of Traefik. Names of objects have the form `namespace/name`. */
export interface ClusterRoute {
  readonly kind: 'Ingress' | 'HTTPRoute' | 'IngressRoute';
  readonly name: string;
  readonly createdAtMs: number;
  /** The value of the annotation or label `starling.entrance`. */
  readonly choice?: string | undefined;
  /** The names of the middlewares and filters through which requests pass, as one text. */
  readonly middlewares?: string | undefined;
  readonly className?: string | undefined;
  /** The addresses that the controller has written into the status of an Ingress. */
  readonly addresses?: readonly string[];
  /** The host names for which an Ingress has a certificate. */
  readonly tlsHosts?: readonly string[];
  /** The entry points of an IngressRoute. An empty list stands for all entry points. */
  readonly entryPoints?: readonly string[];
  /** True if an IngressRoute serves only requests with TLS. */
  readonly hasTls?: boolean;
  /** The parents that have accepted an HTTPRoute. */
  readonly parents?: readonly RouteParent[];
  /** The parents that an HTTPRoute names, and that have not accepted the route. */
  readonly rejectingParents?: readonly RouteParent[];
  /** False for an HTTPRoute that none of its parents has accepted. */
  readonly isAccepted?: boolean;
  readonly rules: readonly RouteRule[];
  /** True if a limit has cut off the rules. */
  readonly hasMoreRules?: boolean;
}

export interface RouteParent {
  /** The Gateway or the ListenerSet. */
  readonly gateway: string;
  readonly isListenerSet?: boolean;
  /** The name and the port of the listener, if the route uses only such listeners. */
  readonly listener?: string | undefined;
  readonly port?: number | undefined;
}

export interface RouteRule {
  /** Empty if the rule applies to all host names. */
  readonly host: string;
  readonly path: string;
  /**
   * How the rule matches; the default is `prefix`. A `pattern` is a regular expression or a glob. A `conditional` rule needs
   * more than a plain GET, and the `default` rule gets what no other rule matches.
   */
  readonly match?: 'exact' | 'prefix' | 'pattern' | 'conditional' | 'default';
  /** Empty if the backend is no Service. */
  readonly service: string;
  /** The number or the name of the Service's port. */
  readonly port: number | string;
  /** The names under which routers count the requests of the rule, such as `shop-web-80@kubernetes`. */
  readonly counterNames?: readonly string[];
}

export interface RoutedService {
  readonly name: string;
  readonly createdAtMs: number;
  readonly labels: Labels;
  /** Empty if the Service leads to addresses that somebody has written, which may lie outside the cluster. */
  readonly selector: Labels;
  /** The Gateway that owns the Service. */
  readonly gateway?: string;
  /** Null for a headless Service. */
  readonly clusterIp: string | null;
  /** The addresses of the load balancer. External IPs do not count, because any owner of a Service can write them. */
  readonly addresses: readonly string[];
  /** The TCP ports. */
  readonly ports: readonly { readonly name: string; readonly port: number }[];
}

export interface ClusterIngressClass {
  readonly name: string;
  readonly isDefault: boolean;
  /** Such as `traefik.io/ingress-controller`. */
  readonly controller?: string | undefined;
  /** The namespace of the Helm release that has installed the class. */
  readonly releaseNamespace?: string | undefined;
  readonly labels: Labels;
}

/** A Gateway, or a ListenerSet, which adds listeners to a Gateway. */
export interface ClusterGateway {
  readonly name: string;
  /** The Gateway of a ListenerSet. */
  readonly parent?: string;
  readonly labels: Labels;
  readonly addresses: readonly string[];
  /** The listeners for HTTP and HTTPS. `host` is empty or may begin with `*.`. */
  readonly listeners: readonly {
    readonly name: string;
    readonly host: string;
    readonly port: number;
    readonly hasTls: boolean;
  }[];
}

/** A Deployment or StatefulSet, which tells whether the pods of a Service are wanted. */
export interface ScaledWorkload {
  readonly name: string;
  readonly podLabels: Labels;
  readonly isScaledToZero: boolean;
}

/** A kind of route that the API server has, and whose objects are not read. */
export interface UnreadKind {
  readonly group: string;
  readonly kind: string;
  /** True if Starling could read the kind, but the role lacks the right. */
  readonly isForbidden: boolean;
}

export interface RouteSnapshot {
  readonly routes: readonly ClusterRoute[];
  readonly services: readonly RoutedService[];
  readonly classes: readonly ClusterIngressClass[];
  readonly gateways: readonly ClusterGateway[];
  readonly workloads: readonly ScaledWorkload[];
  /** Absent until the API server has said which kinds it has. */
  readonly unreadKinds?: readonly UnreadKind[];
}

export interface RouteWatch {
  /**
   * Returns null until all objects have been listed, and while the API does not answer. The snapshot stays the same object
   * until its content changes.
   */
  snapshot(): RouteSnapshot | null;
  /** Returns true if the role lacks the right to list one of the kinds. */
  isForbidden(): boolean;
  stop(): void;
}
