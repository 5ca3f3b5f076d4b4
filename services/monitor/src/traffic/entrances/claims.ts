/** Expands each rule of a route to the hosts and listeners at which visitors arrive. */
import type { ClusterRoute } from '../../platform/kubernetes/routes.ts';
import { type Controller, type Controllers, namespaceOf } from './controllers.ts';
import { requestHostOf } from './names.ts';
import type { Claim } from './route-table.ts';

/** The rules of one route get at most this many further claims. */
const maxFurtherClaims = 500;

export interface Claims {
  /** An earlier claim wins a path, and the plain name of its entrance. */
  readonly claims: readonly Claim[];
  /** The routes whose rules or listeners a limit has cut off. */
  readonly cutRoutes: readonly ClusterRoute[];
}

export function claimsOf(routes: readonly ClusterRoute[], controllers: Controllers): Claims {
  // Controllers let the oldest object win if several claim one host and path.
  const sorted = [...routes].sort(
    (a, b) => rankOf(a) - rankOf(b) || a.createdAtMs - b.createdAtMs || (a.name < b.name ? -1 : 1),
  );
  const byRoute = sorted.map((route) => {
    const claims = claimsOfRoute(route, controllers);
    const further = claims.filter(({ isFurther }) => isFurther);
    return { route, first: claims.filter(({ isFurther }) => !isFurther), further };
  });
  return {
    claims: [
      ...byRoute.flatMap(({ first }) => first),
      ...byRoute.flatMap(({ further }) => further.slice(0, maxFurtherClaims)),
    ],
    cutRoutes: byRoute.flatMap(({ route, further }) =>
      route.hasMoreRules === true || further.length > maxFurtherClaims ? route : [],
    ),
  };
}

/**
 * An IngressRoute must not take the name of another route's entrance, which mutes and stored files use. An
 * IngressRoute without TLS comes last, because it often only redirects to its twin.
 */
function rankOf({ kind, hasTls }: ClusterRoute): number {
  return kind !== 'IngressRoute' ? 0 : hasTls === true ? 1 : 2;
}

function claimsOfRoute(route: ClusterRoute, controllers: Controllers): Claim[] {
  const namespace = namespaceOf(route.name);
  return route.rules.flatMap((rule) =>
    controllers.hostsOf(route, rule.host.toLowerCase()).flatMap((host, index): Claim[] => {
      const { found, unknown } = controllers.find(route, requestHostOf(host) ?? host);
      const [controller = null, ...others] = found;
      const common = { route, rule, namespace, host };
      return [
        { ...common, controller, isFurther: index > 0, unknownRouters: unknown },
        ...others.map((other) => ({ ...common, controller: other, isFurther: true, label: labelOf(other, found) })),
      ];
    }),
  );
}

/** Returns the name of the controller's Service, with the port if an earlier listener has the same Service. */
function labelOf(controller: Controller, all: readonly Controller[]): string {
  const { service, ports } = controller;
  const name = service.name.replace(/.*\//, '');
  const isFirst = all.find((other) => other.service === service) === controller;
  return isFirst ? name : `${name}:${ports.https ?? ports.http}`;
}
