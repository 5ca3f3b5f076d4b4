import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createTestAuthority, type TestAuthority } from '../../../../test/support/authority.ts';
import { FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { makeSigningRequest } from '../certificates/request/signing-request.ts';
import type { CertificateSource } from '../certificates/certificate-source.ts';
import { openClient } from '../kubernetes/client.ts';
import { openPod, type Pod } from './pod.ts';

const issuer = { group: 'cert-manager.io', kind: 'Issuer', name: 'starling-ca-a' };
const options = { cluster: 'starling', seeds: ['starling-gossip.watch.svc:9740'] };
const pod = { name: 'orders-1', uid: 'uid' };
let api: FakeKubernetesApi;
let authority: TestAuthority;
let nowMs: number;

function serve(path: string, data: object): void {
  api.respond(`/api/v1/namespaces/watch/${path}`, { metadata: { name: path, uid: path }, data });
}

function serveRelease(trustMaps: readonly string[]): void {
  const settings = { options, issuer, durationS: 3_600, commonName: '', anchors: ['anchor'], trustMaps };
  serve('configmaps/starling-programs', { 'starling.json': JSON.stringify(settings) });
}

function open(claims: object = { namespace: 'shop', pod, serviceaccount: { name: 'orders' } }): Promise<Pod> {
  const tokenFile = join(api.accountFolder, 'pod-token');
  writeFileSync(tokenFile, `e30.${Buffer.from(JSON.stringify({ 'kubernetes.io': claims })).toString('base64url')}.x`);
  const environment = { tokenFile, openClient: () => openClient(api.config), monotonicMs: () => nowMs };
  return openPod({ namespace: 'watch', release: 'starling' }, environment);
}

/** Opens the certificates as after a restart of the container, so that no request is needed. */
async function openSaved(errors: string[]): Promise<CertificateSource> {
  const { keyPem, signingRequestPem } = await makeSigningRequest('spiffe://starling/program/shop.orders-1');
  const request = JSON.stringify([pod.uid, issuer, 3_600_000, null]);
  const saved = JSON.stringify({ keyPem, chainPem: await authority.sign(signingRequestPem), request });
  return (await open()).openCertificates({
    cluster: 'starling',
    nodeId: '1'.repeat(64),
    wallMs: Date.now,
    checkQuicCertificates: () => undefined,
    file: { read: async (parse) => parse(saved), write: async () => undefined },
    random: () => 0.5,
    signal: new AbortController().signal,
    onError: ({ message }) => void errors.push(message),
  });
}

beforeEach(async () => {
  api = await FakeKubernetesApi.start();
  authority = await createTestAuthority();
  nowMs = 0;
  serveRelease([]);
  serve('secrets/anchor', { 'ca.crt': Buffer.from(authority.root).toString('base64') });
});
afterEach(() => api.close());

it('a pod takes its options from the release, and is a replica', async () => {
  expect((await open()).options).toEqual({ ...options, ephemeral: true });
});

it('a pod that is not admitted, and a token without a pod, are told what to do', async () => {
  api.refusal = { to: 'all', status: 403, message: 'forbidden' };
  await expect(open()).rejects.toThrow('add shop/orders to the chart\'s value "programs"');
  await expect(open({})).rejects.toThrow('needs the token of a pod');
});

it('a pod learns a new root after a minute, and keeps its roots while the API server fails', async () => {
  const errors: string[] = [];
  const source = await openSaved(errors);
  serveRelease(['more']);
  serve('configmaps/more', { 'next.crt': (await createTestAuthority('Next root')).root, note: 'no root' });
  expect(await source.refresh()).toEqual({ type: 'unchanged' });
  nowMs += 60_000;
  expect(await source.refresh()).toMatchObject({ type: 'changed', trustChanged: true });
  api.refusal = { to: 'all', status: 500, message: 'etcd is down' };
  for (const _ of [1, 2]) {
    nowMs += 60_000;
    expect(await source.refresh()).toEqual({ type: 'unchanged' });
  }
  expect(source.current().roots.fingerprints).toHaveLength(2);
  expect(errors).toEqual([expect.stringMatching(/^The present roots stay in use\. .*etcd is down/)]);
});
