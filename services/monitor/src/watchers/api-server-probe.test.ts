import { type AddressInfo, createServer } from 'node:net';
import { KubeConfig } from '@kubernetes/client-node';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { apiServerProbe } from './api-server-probe.ts';

let api: FakeKubernetesApi;
beforeEach(async () => void (api = await FakeKubernetesApi.start()));
afterEach(() => api.close());

const probe = () => apiServerProbe(api.config, 20_000);

it('the probe learns the own addresses of the API servers', async () => {
  api.respond('/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes', {
    metadata: { uid: 'k', name: 'kubernetes' },
    endpoints: [{ addresses: ['192.0.2.1'] }, { addresses: ['control-plane.example'] }],
    ports: [{ port: 6443 }],
  });
  expect(await probe().request()).toEqual({ ok: true, endpoints: [{ host: '192.0.2.1', port: 6443 }] });
});

it.each([
  [403, { ok: true, endpoints: [] }],
  [429, { ok: false, stage: 'answer', reason: 'status 429' }],
  [500, { ok: false, stage: 'answer', reason: 'status 500' }],
])('the status %d gives %j', async (status, answer) => {
  api.refusal = { to: 'all', status, message: '' };
  expect(await probe().request()).toEqual(answer);
});

it('the probe tells a server that hangs from an address at which nothing listens', async () => {
  // The first request's time ends when the server has got its first bytes, however long the connection takes.
  const deadline = new AbortController();
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValueOnce(deadline.signal);
  onTestFinished(() => timeout.mockRestore());
  const server = createServer((socket) => socket.on('error', () => undefined).on('data', () => deadline.abort()));
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const config = new KubeConfig();
  config.loadFromClusterAndUser(
    { name: 'cluster', server: `https://127.0.0.1:${endpoint.port}`, skipTLSVerify: false },
    { name: 'pod' },
  );
  const hanging = apiServerProbe(config, 20_000);
  expect(await hanging.request()).toEqual({ ok: false, stage: 'answer', reason: 'no answer' });
  expect(timeout).toHaveBeenCalledWith(20_000);
  server.close();
  expect(await hanging.request()).toEqual({ ok: false, stage: 'connect', reason: 'connection refused' });
});
