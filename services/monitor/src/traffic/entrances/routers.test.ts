/** The objects have the shapes that the Gateway API, Cilium and Traefik's chart give them. */
import { describe, expect, it } from 'vitest';
import type { IngressRoute } from '../../watchers/ingress-routes.ts';
import { gatewayOf, httpRouteOf, ingressClassOf, ingressRouteOf } from '../../watchers/routes.ts';
import type { ClusterGateway, ClusterRoute, RoutedService } from '../../platform/kubernetes/routes.ts';
import { entrancesOf, httpRoute, ingress, metadataOf, service, sitesOf, skippedRoutersOf } from './cluster.fixture.ts';
import { withRejectedRoutes } from './routes.ts';

describe('an HTTPRoute', () => {
  const gateway = (name: string, ...hosts: string[]): ClusterGateway =>
    gatewayOf({
      metadata: metadataOf(`edge/${name}`),
      spec: { listeners: hosts.map((hostname) => ({ name: hostname, hostname, port: 80, protocol: 'HTTP' })) },
    });
  const serviceOf = (name: string, address: string): RoutedService =>
    service(`edge/${name}`, address, [80], {
      metadata: { labels: { 'gateway.networking.k8s.io/gateway-name': name } },
    });
  const route = (parents: string[], hostnames: string[] = [], name = 'shop/front'): ClusterRoute =>
    httpRoute(name, {
      parentRefs: parents.map((parent) => ({ namespace: 'edge', name: parent })),
      hostnames,
      rules: [{ backendRefs: [{ name: 'web', port: 80 }] }],
    });
  const services = [serviceOf('internal', '10.0.0.8'), serviceOf('public', '10.0.0.9')];

  it('is requested through each Gateway, and a Gateway without a Service is listed', () => {
    const gateways = ['cloud', 'internal', 'public'].map((name) => gateway(name, ''));
    const cluster = { services, gateways, routes: [route(['cloud', 'internal', 'public'], ['shop.example'])] };
    expect(entrancesOf(cluster)).toEqual(['shop.example at 10.0.0.8:80', 'shop.example@public at 10.0.0.9:80']);
    expect(skippedRoutersOf(cluster)).toEqual(['the Gateway edge/cloud: router-unknown']);
  });

  it.each([
    ['internal', ['shop.example@public at 10.0.0.9', 'shop.example is no longer accepted by a Gateway']],
    ['public', ['shop.example at 10.0.0.8', 'shop.example@public is no longer accepted by a Gateway']],
  ])('keeps the name of each entrance while the Gateway %s alone rejects it', (name, expected) => {
    const gateways = [gateway('internal', ''), gateway('public', '')];
    const accepted = route(['internal', 'public'], ['shop.example']);
    const parentRefs = ['internal', 'public'].map((parent) => ({ namespace: 'edge', name: parent }));
    const rejected = httpRouteOf({
      metadata: metadataOf('shop/front'),
      spec: { parentRefs, hostnames: ['shop.example'], rules: [{ backendRefs: [{ name: 'web', port: 80 }] }] },
      status: {
        parents: parentRefs.map((parentRef) => ({
          parentRef,
          conditions: [{ type: 'Accepted', status: parentRef.name === name ? 'False' : 'True' }],
        })),
      },
    });
    let sites = sitesOf({ services, gateways, routes: [accepted] });
    const entrancesWith = (next: ClusterRoute): string[] => {
      sites = withRejectedRoutes(sitesOf({ services, gateways, routes: [next] }), sites, { routes: [next] });
      return sites.declarations.map((one) => `${one.name} ${one.defect || `at ${one.addresses.join()}`}`);
    };
    expect([entrancesWith(rejected), entrancesWith(rejected)]).toEqual([expected, expected]);
    expect(entrancesWith(accepted)).toEqual(['shop.example at 10.0.0.8', 'shop.example@public at 10.0.0.9']);
    // An owner who removes a parent has lost nothing.
    expect(entrancesWith(route(['public'], ['shop.example']))).toEqual(['shop.example at 10.0.0.9']);
  });

  it.each([
    [[], ['a.example', 'b.example']],
    [['*.example'], ['*.example', 'a.example', 'b.example']],
  ])('with the host names %j takes the names of its listeners', (hostnames, expected) => {
    const gateways = [gateway('public', 'a.example', 'b.example', '')];
    expect(entrancesOf({ services, gateways, routes: [route(['public'], hostnames)] })).toEqual(
      expected.map((name) => `${name} at 10.0.0.9:80`),
    );
  });

  it("takes neither the name nor the router from another namespace's entrance by a further listener", () => {
    const routes = [route(['public']), route(['public'], ['b.example'], 'team/own')];
    const gateways = [gateway('public', 'a.example', 'b.example')];
    const { declarations } = sitesOf({
      services: [...services, service('team/web', '10.0.0.2', [80])],
      gateways,
      routes,
    });
    expect(declarations.map(({ name, backend, controller }) => `${name} ${backend} ${controller}`)).toEqual([
      'a.example shop/web edge/public',
      'b.example team/web edge/public',
    ]);
  });

  it.each([
    ['gateway.networking.k8s.io/v1', {}, '192.0.2.1', '10.0.0.7'],
    ['gateway.networking.k8s.io/v1', {}, '10.0.0.7', '10.0.0.1'],
    ['networking.istio.io/v1', {}, '192.0.2.1', '10.0.0.1'],
    ['gateway.networking.k8s.io/v1', { type: 'ExternalName', clusterIP: '' }, '192.0.2.1', '10.0.0.1'],
  ])(
    'with a Service without a selector that a Gateway of %s owns, %j, and the published address %s is requested at %s',
    (apiVersion, spec, published, address) => {
      const owned = service('edge/cilium-gateway-main', '10.0.0.7', [80], {
        metadata: { ownerReferences: [{ apiVersion, kind: 'Gateway', name: 'main', uid: '1', controller: true }] },
        spec: { selector: undefined, ...spec },
        status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } },
      });
      const cluster = {
        services: [owned],
        gateways: [{ ...gateway('main', ''), addresses: [published] }],
        routes: [route(['main'], ['shop.example'])],
      };
      expect(entrancesOf(cluster)).toEqual([`shop.example at ${address}:80`]);
    },
  );
});

it('each router that the requests skip is listed once', () => {
  const services = [service('ingress/traefik', '10.0.0.9', [80]), service('team/web', '10.0.0.2', [80])];
  const routes = [
    ...['a.test', 'b.test'].map((host) => ingress({ host, spec: { ingressClassName: 'alb' } })),
    ingress(),
    ingress({ name: 'team/all', host: '*.example' }),
  ];
  const status = { loadBalancer: { ingress: [{ hostname: 'balancer.test' }] } };
  const balanced = ingress({ name: 'shop/cloud', host: 'c.test', status });
  expect(skippedRoutersOf({ services: services.slice(1), routes: routes.slice(0, 2) })).toEqual([
    'the router of the class alb: router-unknown',
  ]);
  expect(skippedRoutersOf({ services, routes: [...routes.slice(2), balanced] })).toEqual([
    'the router of Ingress shop/cloud: router-unknown',
    'the router of shop.example: router-shared',
  ]);
});

describe('an IngressRoute on k3s', () => {
  const labels = { 'app.kubernetes.io/name': 'traefik', 'app.kubernetes.io/instance': 'traefik-kube-system' };
  const annotations = {
    'meta.helm.sh/release-namespace': 'kube-system',
    'ingressclass.kubernetes.io/is-default-class': 'true',
  };
  const ports = Object.entries({ web: 80, websecure: 443, staff: 8_443 }).map(([name, port]) => ({ name, port }));
  const k3s = {
    services: [service('kube-system/traefik', '10.0.0.9', [], { metadata: { labels }, spec: { ports } })],
    classes: [
      ingressClassOf({
        metadata: { name: 'traefik', labels, annotations },
        spec: { controller: 'traefik.io/ingress-controller' },
      }),
    ],
  };
  const host = 'Host(`shop.example`)';
  const route = (match: string, spec: IngressRoute['spec'] = {}, backend = {}, name = 'shop/own'): ClusterRoute =>
    ingressRouteOf({
      metadata: metadataOf(name),
      spec: { routes: [{ match, services: [{ name: 'web', port: 80, ...backend }] }], ...spec },
    });

  it.each<[ClusterRoute, ...string[]]>([
    [route(host), 'shop.example at 10.0.0.9:80+443'],
    [route(host, { entryPoints: ['websecure'] }), 'shop.example at 10.0.0.9:443'],
    [route(host, { tls: {} }, { port: 'p80' }), 'shop.example at 10.0.0.9:443'],
    [route(host, { entryPoints: ['staff'], tls: {} }), 'shop.example at 10.0.0.9:8443'],
    [route(host, { entryPoints: ['unexposed'] }), 'shop.example at 10.0.0.1:80'],
    [
      route('Host(`a.test`, `b.test`) && Path(`/x`)', { tls: {} }),
      'a.test/x at 10.0.0.9:443',
      'b.test/x at 10.0.0.9:443',
    ],
    [route(`${host} && PathRegexp(\`^/api/.*\`)`, { tls: {} }), 'shop.example/api/ at 10.0.0.9:443'],
    [route(`${host} && Method(\`POST\`)`), 'shop.example: conditions'],
    [route(host, { parentRefs: [{ name: 'parent' }] }), 'shop.example: conditions'],
    [route('Host(`shop.example`'), 'own.shop: conditions'],
    [route(host, {}, { kind: 'TraefikService' }), 'shop.example: outside'],
  ])('gives its entrances and gaps, case %#', (given, ...expected) => {
    expect(entrancesOf({ ...k3s, routes: [given] })).toEqual(expected);
  });

  it("leaves an Ingress its name and its controller, also beside Traefik's dashboard", () => {
    const dashboard = route('PathPrefix(`/api`)', {}, { name: 'api@internal' }, 'kube-system/dashboard');
    const younger = ingress({ path: '/api', metadata: { creationTimestamp: new Date(2e12) } });
    const routes = [dashboard, route(`${host} && PathPrefix(\`/api\`)`), younger];
    const { declarations, unwatched } = sitesOf({ ...k3s, routes });
    expect(declarations).toMatchObject([{ declaredBy: 'Ingress shop/front', controller: 'kube-system/traefik' }]);
    expect(unwatched).toEqual([]);
  });

  it('is requested with TLS if its twin only redirects, and never at the controller of another maker', () => {
    const twins = [route(host, { entryPoints: ['web'] }, {}, 'shop/a'), route(host, { tls: {} }, {}, 'shop/b')];
    expect(entrancesOf({ ...k3s, routes: twins })).toEqual(['shop.example at 10.0.0.9:443']);
    const services = [service('ingress/nginx', '10.0.0.8', [80])];
    expect(entrancesOf({ services, routes: [route(host)] })).toEqual(['shop.example at 10.0.0.1:80']);
  });
});
