/**
 * Computes the names under which routers count the requests of a rule. A route does not say which router serves it, so a rule
 * has the names of all routers that read its kind. ingress-nginx and Istio count by the Service, which needs no further name.
 */
import { createHash } from 'node:crypto';

interface RouteName {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

interface Backend {
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly port?: number | string | undefined;
}

/** Traefik has one provider for Ingresses, and a second provider that replaces ingress-nginx. */
export function counterNamesOfIngress(route: RouteName, { name, port }: Backend): string[] {
  return [
    `${route.namespace}-${name}-${port}@kubernetes`,
    `${route.namespace}-${route.name}-${name}-${port}@kubernetesingressnginx`,
  ];
}

/**
 * Traefik names a single backend after the route and the hash of its rule, and several backends after their Services. With the
 * option `safeNaming`, each name has the position of the rule instead.
 */
export function counterNamesOfIngressRoute(
  route: RouteName,
  rule: { readonly match: string; readonly index: number },
  backends: readonly Backend[],
): string[] {
  const position = `${route.namespace}_${route.name}_${rule.index}`;
  if (backends.length > 1)
    return backends.flatMap(({ namespace = route.namespace, name, port }, index) => [
      `${namespace}-${name}-${port}@kubernetescrd`,
      `${position}_wrr_${index}_${namespace}_${name}_${port}@kubernetescrd`,
    ]);
  const hash = createHash('sha256').update(rule.match).digest('hex').slice(0, 20);
  return [`${route.namespace}-${route.name}-${hash}@kubernetescrd`, `${position}_lb@kubernetescrd`];
}

/** Envoy Gateway counts a rule. Traefik counts each backend, under a name that has changed twice within Traefik 3. */
export function counterNamesOfHttpRoute(route: RouteName, ruleIndex: number, backends: readonly Backend[]): string[] {
  const ofTraefik = backends.flatMap(({ namespace = route.namespace, name, port }, index) => [
    `${namespace}-${name}-${port}@kubernetesgateway`,
    `${namespace}-${name}-http-${port}@kubernetesgateway`,
    `svc-${namespace}-${name}-${index}@kubernetesgateway`,
  ]);
  return [`httproute/${route.namespace}/${route.name}/rule/${ruleIndex}`, ...ofTraefik];
}
