import { afterEach, beforeEach, expect, it } from 'vitest';
import { createTestAuthority } from '../../../../test/support/authority.ts';
import { FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { certificateRequests } from './certificate-requests.ts';
import { openClient } from './client.ts';

const collection = '/apis/cert-manager.io/v1/namespaces/demo/certificaterequests';
const metadata = { uid: 'u', name: 'starling-0-abc' };
let api: FakeKubernetesApi;

beforeEach(async () => {
  api = await FakeKubernetesApi.start();
});
afterEach(() => api.close());

const requests = () => certificateRequests(openClient(api.config), 'demo');

it('reads conditions and certificate of a request', async () => {
  const conditions = [{ type: 'Ready', status: 'True' }];
  const certificate = Buffer.from('CHAIN').toString('base64');
  api.respond(`${collection}/starling-0-abc`, { metadata, status: { conditions, certificate } });
  expect(await requests().get('starling-0-abc')).toEqual({ conditions, certificatePem: 'CHAIN' });
  api.respond(`${collection}/starling-0-abc`, { metadata });
  expect(await requests().get('starling-0-abc')).toEqual({ conditions: [], certificatePem: null });
});

it('lists the names with a label, creates and deletes', async () => {
  api.put(collection, { metadata });
  expect(await requests().list('starling-pod-uid=uid-0')).toEqual(['starling-0-abc']);
  await requests().create({
    apiVersion: 'cert-manager.io/v1',
    kind: 'CertificateRequest',
    metadata: { namespace: 'demo' },
  });
  await requests().delete('starling-0-abc');
  expect(api.requests.map(({ method, path }) => `${method} ${path}`)).toEqual([
    `GET ${collection}`,
    `POST ${collection}`,
    `DELETE ${collection}/starling-0-abc`,
  ]);
  expect(api.requests[0]?.query.get('labelSelector')).toBe('starling-pod-uid=uid-0');
});

it('rejects with the status and the message of the API server, or 0 if there is no answer', async () => {
  api.refusal = { to: 'all', status: 403, message: 'a node may not be an authority' };
  await expect(requests().get('x')).rejects.toMatchObject({
    name: 'ApiServerError',
    status: 403,
    message: 'a node may not be an authority',
  });
  const { config } = api;
  api.close();
  await expect(certificateRequests(openClient(config), 'demo').get('x')).rejects.toMatchObject({
    status: 0,
    message: expect.stringContaining('no answer'),
  });
});

it('names the reason why a connection to the API server has failed', async () => {
  api.trust((await createTestAuthority('Another cluster')).root);
  await expect(requests().get('x')).rejects.toThrow(/^no answer from the API server: .*certificate/);
});
