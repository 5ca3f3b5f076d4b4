import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../../test/support/eventually.ts';
import { FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { openClient } from '@starling/network/kubernetes';
import { watchRoutes } from './routes.ts';

it('the snapshot follows the Ingresses, and stays the same object until they change', async () => {
  const api = await FakeKubernetesApi.start();
  const watch = watchRoutes(openClient(api.config), {
    nowMs: () => 0,
    random: () => 0.5,
    onErrorChanged: () => undefined,
  });
  onTestFinished(() => {
    watch.stop();
    api.close();
  });
  const metadata = { uid: '1', namespace: 'shop', name: 'web' };
  const putIngress = (port: number): void =>
    api.put('/apis/networking.k8s.io/v1/ingresses', {
      metadata,
      spec: { defaultBackend: { service: { name: 'web', port: { number: port } } } },
    });
  const portOf = (): unknown => watch.snapshot()?.routes[0]?.rules[0]?.port;
  putIngress(80);
  await eventually('the Ingress is listed', () => portOf() === 80 && api.watching === 10);
  const before = watch.snapshot();
  expect(before?.routes[0]?.rules[0]?.counterNames).toContain('default-backend@kubernetes');
  expect(watch.snapshot()).toBe(before);
  putIngress(81);
  await eventually('the change has arrived', () => portOf() === 81);
});

it('a kind that the API server has is unread, unless it is read or has no objects, and a missing right spares the rest', async () => {
  const api = await FakeKubernetesApi.start();
  api.groups = {
    'traefik.io/v1alpha1': { ingressroutes: 'IngressRoute', ingressroutetcps: 'IngressRouteTCP' },
    'gateway.networking.k8s.io/v1': { httproutes: 'HTTPRoute', 'httproutes/status': 'HTTPRoute' },
    'gateway.networking.k8s.io/v1alpha2': { tlsroutes: 'TLSRoute' },
    'networking.istio.io/v1': { virtualservices: 'VirtualService', gateways: 'Gateway' },
  };
  // An old role is refused in both groups of Traefik, although only one group exists.
  api.refusal = { to: 'all', status: 403, message: 'forbidden', path: /ingressroutes$/ };
  const metadata = { uid: '1', namespace: 'shop', name: 'web' };
  api.put('/apis/gateway.networking.k8s.io/v1alpha2/tlsroutes', { metadata });
  api.put('/apis/traefik.io/v1alpha1/ingressroutes', { metadata, spec: { routes: [] } });
  const watch = watchRoutes(openClient(api.config), {
    nowMs: () => 0,
    random: () => 0.5,
    limits: { firstBackoffMs: 20, maxBackoffMs: 20, successMs: 1 },
    onErrorChanged: () => undefined,
  });
  onTestFinished(() => {
    watch.stop();
    api.close();
  });
  const unread = (): unknown => watch.snapshot()?.unreadKinds?.map((one) => Object.values(one).join(' '));
  const foreign = ['gateway.networking.k8s.io TLSRoute false', 'networking.istio.io VirtualService false'];
  await expect.poll(unread, { timeout: 10_000 }).toEqual([...foreign, 'traefik.io IngressRoute true']);
  expect(watch.isForbidden()).toBe(false);
  api.refusal = null;
  await expect.poll(unread, { timeout: 10_000 }).toEqual(foreign);
  expect(watch.snapshot()?.routes).toMatchObject([{ kind: 'IngressRoute', name: 'shop/web' }]);
});
