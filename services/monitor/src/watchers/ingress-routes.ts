/** Reads Traefik's IngressRoute. The object has the same shape in both API groups. */
import type { KubernetesObject } from '@kubernetes/client-node';
import type { ClusterRoute, RouteRule } from '../platform/kubernetes/routes.ts';
import { routeMatchesOf } from '../traffic/entrances/traefik-rule.ts';
import { counterNamesOfIngressRoute } from './counter-names.ts';

interface Backend {
  readonly name: string;
  /** `Service`, which is the default, or `TraefikService`. */
  readonly kind?: string;
  readonly namespace?: string;
  readonly port?: number | string;
  readonly weight?: number;
}

export interface IngressRoute extends KubernetesObject {
  readonly spec?: {
    readonly ingressClassName?: string;
    readonly entryPoints?: readonly string[];
    readonly parentRefs?: readonly unknown[];
    readonly tls?: object;
    readonly routes?: readonly {
      readonly match?: string;
      readonly services?: readonly Backend[];
      readonly middlewares?: readonly { readonly name: string }[];
    }[];
  };
}

/** Traefik 2.10 added the first group, and Traefik 3 dropped the second. */
export const traefikGroups = ['traefik.io', 'traefik.containo.us'] as const;

type Content = Pick<ClusterRoute, 'className' | 'entryPoints' | 'hasTls' | 'middlewares' | 'rules'>;

export function contentOfIngressRoute({ metadata = {}, spec = {} }: IngressRoute): Content {
  const { routes = [], entryPoints = [], parentRefs = [] } = spec;
  const rules = routes.flatMap(({ match = '', services = [] }, index): RouteRule[] => {
    const [backend] = [...services].sort((a, b) => (b.weight ?? 1) - (a.weight ?? 1));
    // Traefik answers such a rule itself, as for its dashboard or a redirect.
    if (backend === undefined || backend.name.endsWith('@internal')) return [];
    const { name, kind = 'Service', namespace = metadata.namespace, port = 0 } = backend;
    const service = kind === 'Service' && !name.includes('@') ? `${namespace}/${name}` : '';
    // Traefik drops a malformed rule, so such a rule must claim no real host.
    const matches = routeMatchesOf(match) ?? [
      { host: `${metadata.name}.${metadata.namespace}`, path: '/', match: 'conditional' as const },
    ];
    // A request must first match the rule of a parent, which is another object.
    const condition = parentRefs.length > 0 && { match: 'conditional' as const };
    const counterNames = counterNamesOfIngressRoute(metadata, { match, index }, services);
    return matches.map((one) => ({ ...one, ...condition, service, port, counterNames }));
  });
  return {
    className: spec.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'],
    entryPoints,
    hasTls: spec.tls !== undefined,
    middlewares: routes.flatMap(({ middlewares = [] }) => middlewares.map(({ name }) => name)).join(),
    rules,
  };
}
