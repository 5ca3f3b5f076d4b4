/** A team that may write routes in its own namespace cannot make nodes request another team's site. */
import { expect, it } from 'vitest';
import { gatewayOf } from '../../watchers/routes.ts';
import type { ClusterRoute } from '../../platform/kubernetes/routes.ts';
import { entrancesOf, httpRoute, ingress, metadataOf, service, sitesOf } from './cluster.fixture.ts';

const controllerAddress = '10.0.0.9';
const services = [service('ingress/traefik', controllerAddress, [80]), service('team/web', '10.0.0.2', [80])];
const ofTeam = (changes: Parameters<typeof ingress>[0]): ClusterRoute => ingress({ name: 'team/own', ...changes });
const older = { creationTimestamp: new Date(0) };

it.each<[string, ClusterRoute[]]>([
  ['a chosen path outside its own rule', [ingress(), ofTeam({ path: '/team', choice: '/admin' })]],
  [
    'a rule whose Service is missing, which the controller drops',
    [ingress(), ofTeam({ path: '/admin', backend: 'none' })],
  ],
  [
    'a rule of a class that no controller serves',
    [ingress(), ofTeam({ path: '/admin', spec: { ingressClassName: 'ingress' } })],
  ],
  ['an older claim of the host', [ingress(), ofTeam({ choice: '/admin', metadata: older })]],
  ['a chosen path in another case', [ingress({ path: '/admin' }), ofTeam({ choice: '/Admin/users' })]],
  ['a chosen path with an escaped letter', [ingress({ path: '/admin' }), ofTeam({ choice: '/%61dmin' })]],
  ["a path of the other team's pattern", [ingress({ path: '/(a|b)+/x' }), ofTeam({ path: '/a/x' })]],
  ["a name below the other team's wildcard", [ingress({ host: '*.shop.example' }), ofTeam({ host: 'a.shop.example' })]],
  [
    "a path of the other team's rule for all hosts",
    [ingress({ host: '' }), ofTeam({ host: 'a.example', path: '/admin' })],
  ],
  ['the host of a namespace that is not watched', [ingress({ name: 'hidden/front' }), ofTeam({ path: '/admin' })]],
])('with %s, no request of a team goes to the controller', (_, routes) => {
  const { declarations, unwatched } = sitesOf({ services, routes });
  const own = declarations.filter(({ declaredBy }) => declaredBy === 'Ingress team/own');
  expect(own.flatMap(({ addresses }) => addresses)).not.toContain(controllerAddress);
  expect([...own, ...unwatched].map(({ declaredBy }) => declaredBy)).toContain('Ingress team/own');
});

it('teams that share a host are each requested, and a claim of the same path does not end the watch of the other team', () => {
  expect(entrancesOf({ services, routes: [ingress(), ofTeam({ path: '/team' })] })).toEqual([
    'shop.example at 10.0.0.9:80',
    'shop.example/team at 10.0.0.2:80',
  ]);
  expect(entrancesOf({ services, routes: [ingress(), ofTeam({ metadata: older })] })).toEqual([
    'shop.example at 10.0.0.2:80',
    'shop.example@shop at 10.0.0.1:80',
  ]);
});

it("a redirect of a team's backend cannot lead to a path of another team, or to a backend that must get no request", () => {
  const routes = [ingress({ path: '/admin' }), ofTeam({}), ofTeam({ name: 'team/jobs', path: '/jobs', choice: 'off' })];
  const { mayFollow } = sitesOf({ services, routes }).declarations.find(({ path }) => path === '/') ?? {};
  const paths = ['/login', '/admin', '/ADMIN/x', '/%61dmin', '/x/..%2fadmin', '//admin', '/jobs/run'];
  expect(paths.filter((path) => mayFollow?.(path))).toEqual(['/login']);
});

it('a route that its Gateway has rejected gets no request, and does not disturb the site that it names', () => {
  const listeners = [{ name: 'web', port: 80, protocol: 'HTTP' }];
  const gateways = [gatewayOf({ metadata: metadataOf('edge/main'), spec: { listeners } })];
  const labels = { 'gateway.networking.k8s.io/gateway-name': 'main' };
  const spec = {
    parentRefs: [{ namespace: 'edge', name: 'main' }],
    hostnames: ['shop.example'],
    rules: [{ backendRefs: [{ name: 'web', port: 80 }] }],
  };
  const routes = [httpRoute('shop/front', spec), httpRoute('team/own', spec, 'False')];
  const generated = service('edge/main', '10.0.0.8', [80], { metadata: { labels } });
  expect(entrancesOf({ routes, gateways, services: [...services, generated] })).toEqual([
    'shop.example at 10.0.0.8:80',
    'shop.example: not-accepted',
  ]);
});
