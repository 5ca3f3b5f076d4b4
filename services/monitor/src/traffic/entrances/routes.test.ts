/** The objects have the shapes that the charts and manuals of Traefik, ingress-nginx, the Gateway API and KEDA give them. */
import { describe, expect, it } from 'vitest';
import { gatewayOf, ingressClassOf } from '../../watchers/routes.ts';
import { Backends } from './backends.ts';
import { entrancesOf, httpRoute, ingress, metadataOf, type PathRule, service, sitesOf } from './cluster.fixture.ts';

const balanced = { loadBalancer: { ingress: [{ ip: '203.0.113.7' }] } };

describe('the controller', () => {
  it('is the Service with the address in the status, and a host with a certificate is requested with TLS', () => {
    const services = [
      service('kube-system/ssh', '10.0.0.8', [22], { status: balanced }),
      service('kube-system/traefik', '10.0.0.9', [80, 443], { status: balanced }),
    ];
    const routes = [
      ingress({ status: balanced }),
      ingress({ host: 'a.shop.example', status: balanced, spec: { tls: [{ hosts: ['*.shop.example'] }] } }),
    ];
    expect(entrancesOf({ services, routes })).toEqual([
      'shop.example at 10.0.0.9:80+443',
      'a.shop.example at 10.0.0.9:443',
    ]);
  });

  it('is the web server with the labels of the class, and neither its webhook nor an imitation in another namespace', () => {
    const labels = { 'app.kubernetes.io/name': 'ingress-nginx', 'app.kubernetes.io/component': 'controller' };
    const services = [
      service('evil/imitation', '10.0.0.7', [80], { metadata: { labels, creationTimestamp: new Date(0) } }),
      service('edge/admission', '10.0.0.8', [443], { metadata: { labels } }),
      service('edge/controller', '10.0.0.9', [80, 443], { metadata: { labels } }),
    ];
    const classes = [
      ingressClassOf({
        metadata: { name: 'nginx', labels, annotations: { 'meta.helm.sh/release-namespace': 'edge' } },
      }),
    ];
    const routes = [ingress({ spec: { ingressClassName: 'nginx' } })];
    expect(entrancesOf({ services, classes, routes })).toEqual(['shop.example at 10.0.0.9:80+443']);
  });

  it('is guessed by its name only if there is one candidate and no balancer outside; otherwise the backend is requested', () => {
    const [one, other] = [service('ingress/traefik', '10.0.0.9', [80]), service('ingress/other', '10.0.0.8', [80])];
    expect(entrancesOf({ services: [one] })).toEqual(['shop.example at 10.0.0.9:80']);
    expect(entrancesOf({ services: [one, other] })).toEqual(['shop.example at 10.0.0.1:80']);
    expect(entrancesOf({ services: [one], routes: [ingress({ status: balanced })] })).toEqual([
      'shop.example at 10.0.0.1:80',
    ]);
  });

  it('is found in kube-system by the name of its class, beside the controller of another class', () => {
    const services = [
      service('ingress/traefik', '10.0.0.8', [80]),
      service('kube-system/skipper-ingress', '10.0.0.9', [80]),
    ];
    const routes = [ingress({ spec: { ingressClassName: 'skipper' } })];
    expect(entrancesOf({ services, routes })).toEqual(['shop.example at 10.0.0.9:80']);
  });

  it('of a Gateway without an address is the Service of the same chart in the namespace of the Gateway', () => {
    const metadata = { labels: { 'app.kubernetes.io/name': 'traefik' } };
    const listeners = [{ name: 'web', port: 8000, protocol: 'HTTP' }];
    const gateways = [gatewayOf({ metadata: metadataOf('edge/main', metadata), spec: { listeners } })];
    const spec = {
      parentRefs: [{ namespace: 'edge', name: 'main' }],
      hostnames: ['shop.example'],
      rules: [{ backendRefs: [{ name: 'web', port: 80 }] }],
    };
    const routes = [httpRoute('shop/api', spec)];
    const services = [
      service('evil/imitation', '10.0.0.7', [80], { metadata }),
      service('edge/other', '10.0.0.8', [80]),
      service('edge/traefik', '10.0.0.9', [80], { metadata }),
    ];
    expect(entrancesOf({ routes, gateways, services })).toEqual(['shop.example at 10.0.0.9:80']);
  });

  it('of an HTTPRoute is the Service of its Gateway, and the listener with TLS has the plain name', () => {
    const listeners = [
      { name: 'http', port: 80, protocol: 'HTTP' },
      { name: 'https', port: 8443, protocol: 'HTTPS', hostname: '*.example' },
    ];
    const labels = { 'gateway.networking.k8s.io/gateway-name': 'main' };
    const matches = [{ path: { value: '/api' } }, { path: { value: '/upload' }, method: 'POST' }];
    const route = httpRoute('shop/api', {
      parentRefs: [{ namespace: 'edge', name: 'main' }],
      hostnames: ['shop.example', 'shop.test'],
      rules: [
        {
          matches,
          backendRefs: [
            { name: 'old', port: 80, weight: 0 },
            { name: 'web', port: 80 },
          ],
        },
        {},
      ],
    });
    const gateways = [gatewayOf({ metadata: metadataOf('edge/main'), spec: { listeners } })];
    const services = [service('edge/main-istio', '10.0.0.9', [80, 443], { metadata: { labels } })];
    expect(entrancesOf({ routes: [route], gateways, services })).toEqual([
      'shop.example/api at 10.0.0.9:443',
      'shop.test/api at 10.0.0.9:80',
      'shop.example/api@main-istio:80 at 10.0.0.9:80',
    ]);
  });
});

describe('a declaration cannot choose another address', () => {
  it.each([
    ['a Service that is another name', { type: 'ExternalName', externalName: 'outside.example' }],
    ['a Service with written endpoints', { selector: {} }],
  ])('%s is neither a backend nor a controller', (_, spec) => {
    const services = [service('shop/ingress', '10.0.0.9', [80], { spec, status: balanced })];
    expect(entrancesOf({ services, routes: [ingress({ backend: 'ingress' })] })).toEqual(['shop.example: outside']);
    expect(entrancesOf({ services, routes: [ingress({ status: balanced })] })).toEqual(['shop.example at 10.0.0.1:80']);
  });

  it('a host that is an address only becomes the header Host', () => {
    expect(entrancesOf({ routes: [ingress({ host: '192.0.2.9' })] })).toEqual(['192.0.2.9 at 10.0.0.1:80']);
  });

  it("without a controller, a route cannot have another namespace's Service requested", () => {
    const spec = {
      parentRefs: [{ name: 'none' }],
      hostnames: ['a.example'],
      rules: [{ backendRefs: [{ namespace: 'shop', name: 'web', port: 80 }] }],
    };
    expect(entrancesOf({ routes: [httpRoute('evil/api', spec)] })).toEqual(['a.example: foreign-service']);
  });
});

it.each([
  [{ path: '/api(/|$)(.*)' }, ['shop.example/api at 10.0.0.1:80']],
  [{ path: '/.*' }, ['shop.example at 10.0.0.1:80']],
  [{ path: '/*' }, ['shop.example at 10.0.0.1:80']],
  [{ host: '' }, ['front.shop at 10.0.0.1:80']],
  [{ metadata: { annotations: { 'starling.entrance': '/healthz' } } }, ['shop.example/healthz at 10.0.0.1:80']],
  [{ choice: '/?uri=%2Fnews' }, ['shop.example/?*** at 10.0.0.1:80']],
  [{ port: 81 }, ['shop.example at :, leads to port 81, which the Service shop/web does not have']],
  [{ backend: 'gone' }, ['shop.example at :, leads to the Service shop/gone, which does not exist']],
  [{ path: '/@me', pathType: 'Exact' }, ['shop.example/@me at 10.0.0.1:80']],
  [{ host: '*.example' }, ['*.example at 10.0.0.1:80']],
  ...['off', 'false'].map((choice): [object, string[]] => [{ choice }, ['shop.example: switched-off']]),
  ...['//outside.example/', '/a/../b', '/a/%2e%2e/b', '/a b\r\nHost: x', 'http://outside.example/'].map(
    (choice): [object, string[]] => [{ choice }, ['shop.example: bad-choice']],
  ),
  [{ path: '/.well-known/acme-challenge/token' }, []],
  [{ backend: 'keda-add-ons-http-interceptor-proxy' }, ['shop.example: sleeping']],
  [{ metadata: { namespace: 'hidden' } }, []],
])('an Ingress with %j gives %j', (changes, expected) => {
  expect(entrancesOf({ routes: [ingress(changes)] })).toEqual(expected);
});

describe('the paths of a host', () => {
  const services = [service('shop/api', '10.0.0.2', [80])];
  const defaultBackend = { service: { name: 'web', port: { name: 'p80' } } };
  const pattern: PathRule = ['/v[0-9]+/orders', 'api', 'ImplementationSpecific'];

  it.each<[string, PathRule[], object, string[]]>([
    [
      'one backend gets one request',
      [
        ['/cron', 'web', 'Exact'],
        ['/', 'web'],
        ['/logout', 'web'],
      ],
      {},
      ['/ web'],
    ],
    [
      'each backend gets a request',
      [
        ['/api', 'api'],
        ['/', 'web'],
      ],
      {},
      ['/api api', '/ web'],
    ],
    ['no path is invented for a pattern', [pattern, ['/', 'web']], {}, ['/ web', 'pattern']],
    [
      'a pattern that begins with a group is no front page',
      [
        ['/(a|b)', 'api'],
        ['/', 'web'],
      ],
      {},
      ['/ web', 'pattern'],
    ],
    ['the owner can name a path for a pattern', [pattern], { choice: '/v1/orders' }, ['/v1/orders api']],
    [
      'an exact path wins',
      [
        ['/api(/|$)(.*)', 'api'],
        ['/api', 'web', 'Exact'],
      ],
      {},
      ['/api web', 'shadowed'],
    ],
    [
      'the default backend serves the front page',
      [['/api', 'api']],
      { spec: { defaultBackend } },
      ['/api api', '/ web'],
    ],
    ['a rule comes before the default backend', [['/', 'api']], { spec: { defaultBackend } }, ['/ api']],
    [
      'a chosen path has the backend that serves it',
      [
        ['/api', 'api'],
        ['/', 'web'],
      ],
      { choice: '/healthz' },
      ['/healthz web', 'other-choice'],
    ],
    [
      'the query of a chosen path does not decide which backend serves the path',
      [
        ['/api', 'api'],
        ['/', 'web'],
      ],
      { choice: '/api?id=1' },
      ['/api?id=1 api', 'other-choice'],
    ],
    ['a chosen path must match a rule', [['/api', 'api']], { choice: '/healthz' }, ['bad-choice']],
  ])('%s', (_, rules, changes, expected) => {
    const { declarations, unwatched } = sitesOf({ services, routes: [ingress({ rules, ...changes })] });
    const requests = declarations.map(({ path, backend }) => `${path} ${backend.replace('shop/', '')}`);
    const reasons = unwatched.map(({ reason }) => reason).filter((reason) => reason !== 'router-unknown');
    expect([...requests, ...reasons]).toEqual(expected);
  });

  it('only the shortest path is the front page, and a wildcard host is requested under an invented name', () => {
    const routes = [
      ingress({
        host: '*.example',
        rules: [
          ['/app/api', 'api'],
          ['/app', 'web'],
        ],
      }),
    ];
    expect(sitesOf({ services, routes }).declarations.map((one) => [one.hostName, one.mayChangeStatus])).toEqual([
      ['starling-check.example', true],
      ['starling-check.example', undefined],
    ]);
  });
});

it('two controllers that serve one host during a migration are both requested', () => {
  const services = [service('nginx/nginx', '10.0.0.8', [80]), service('traefik/traefik', '10.0.0.9', [80])];
  const routes = ['nginx', 'traefik'].map((name) =>
    ingress({ name: `shop/${name}`, spec: { ingressClassName: name } }),
  );
  expect(entrancesOf({ services, routes })).toEqual([
    'shop.example at 10.0.0.8:80',
    'shop.example@traefik at 10.0.0.9:80',
  ]);
});

it('an HTTPRoute is requested at the port of its parent, and through the Gateway of its ListenerSet', () => {
  const listenerAt = (port: number) => ({ name: `p${port}`, port, protocol: 'HTTP' });
  const gateways = [
    gatewayOf({ metadata: metadataOf('edge/main'), spec: { listeners: [80, 8_080].map(listenerAt) } }),
    gatewayOf({
      metadata: metadataOf('shop/own'),
      spec: { parentRef: { namespace: 'edge', name: 'main' }, listeners: [listenerAt(8_081)] },
    }),
  ];
  const labels = { 'gateway.networking.k8s.io/gateway-name': 'main' };
  const services = [service('edge/main', '10.0.0.9', [80, 8_080, 8_081], { metadata: { labels } })];
  const rules = [{ backendRefs: [{ name: 'web', port: 80 }] }];
  const routes = [
    httpRoute('shop/a', {
      parentRefs: [{ namespace: 'edge', name: 'main', port: 8_080 }],
      hostnames: ['a.example'],
      rules,
    }),
    httpRoute('shop/b', { parentRefs: [{ kind: 'ListenerSet', name: 'own' }], hostnames: ['b.example'], rules }),
  ];
  expect(entrancesOf({ routes, gateways, services })).toEqual([
    'a.example at 10.0.0.9:8080',
    'b.example at 10.0.0.9:8081',
  ]);
});

const workload = (name: string, isScaledToZero = false) => ({
  name,
  podLabels: { app: name, tier: 'a' },
  isScaledToZero,
});

it('an entrance is idle only while every workload behind its Service is scaled to zero', () => {
  const isIdle = (...workloads: ReturnType<typeof workload>[]) => sitesOf({ workloads }).declarations[0]?.isIdle;
  expect(isIdle(workload('shop/web', true))).toBe(true);
  expect(isIdle(workload('shop/web', true), workload('shop/web'))).toBe(false);
});

it('a backend counts as removed when its workload is deleted, and not after an error in a route or a selector', () => {
  const api = service('shop/api', '10.0.0.2', [80]);
  const before = { routes: [ingress({ backend: 'api' })], services: [api], workloads: [workload('shop/api')] };
  const isRemovedAfter = (changes: Parameters<typeof sitesOf>[0]): boolean => {
    const backends = new Backends();
    sitesOf(before, backends);
    return sitesOf({ ...before, ...changes }, backends).declarations[0]?.isBackendRemoved === true;
  };
  expect([{ workloads: [] }, { workloads: [], services: [] }].map(isRemovedAfter)).toEqual([true, true]);
  const errors = [
    { services: [] },
    { services: [{ ...api, selector: { app: 'x' } }] },
    { routes: [ingress({ backend: 'x' })] },
  ];
  expect(errors.map(isRemovedAfter)).toEqual([false, false, false]);
});

it('a controller and its workload stay known after the last route has gone', () => {
  const backends = new Backends();
  const cluster = {
    services: [service('ingress/traefik', '10.0.0.9', [80])],
    workloads: [{ ...workload('ingress/traefik'), name: 'ingress/proxy' }],
  };
  sitesOf(cluster, backends);
  expect(sitesOf({ ...cluster, routes: [] }, backends).controllers).toEqual(['ingress/proxy', 'ingress/traefik']);
});
