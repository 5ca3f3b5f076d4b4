import 'reflect-metadata';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readRoots } from '@starling/runtime/certificates';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type TestAuthority, createTestAuthority, serverAuth } from '../../../../test/support/authority.ts';
import { StateFile } from '../storage/state-file.ts';
import type { CertificateSource } from './certificate-source.ts';
import { openRequestSource, type RequestSourceOptions } from './request-source.ts';
import { makeSigningRequest } from './request/signing-request.ts';
import { certificateFile } from './saved-certificate.ts';

const minuteMs = 60_000;
let root: TestAuthority;
let trustDir: string;
let wallMs: number;
let requests: number;
/** What the issuer makes of a signing request. */
let answer: (signingRequestPem: string) => Promise<string>;

beforeEach(async () => {
  root = await createTestAuthority('root');
  trustDir = mkdtempSync(join(tmpdir(), 'starling-trust-'));
  writeRoot('root.crt', root);
  wallMs = Date.now();
  requests = 0;
  answer = (signingRequestPem) => root.sign(signingRequestPem);
});

afterEach(() => rmSync(trustDir, { recursive: true, force: true }));

function writeRoot(name: string, authority: TestAuthority): void {
  writeFileSync(join(trustDir, name), authority.root);
}

function open(
  options: Pick<RequestSourceOptions, 'replaceAnchor' | 'renewalMs' | 'file'> = {},
  podUid = 'uid-0',
): Promise<CertificateSource> {
  return openRequestSource({
    ...options,
    request: () => ({
      pod: 'starling-0',
      podUid,
      namespace: 'demo',
      issuer: { group: 'cert-manager.io', kind: 'Issuer', name: 'starling-ca-a' },
      durationMs: 60 * minuteMs,
    }),
    readRoots: () => readRoots(trustDir),
    cluster: 'starling',
    nodeId: 'ab'.repeat(32),
    wallMs: () => wallMs,
    random: () => 0.5,
    checkQuicCertificates: () => undefined,
    submit: async ({ signingRequestPem }) => {
      requests += 1;
      return { ok: true, value: await answer(signingRequestPem) };
    },
  });
}

it('checks the certificate against the roots that exist when it arrives', async () => {
  const next = await createTestAuthority('next');
  const first = await next.intermediate('first');
  const second = await first.intermediate('second');
  answer = async (signingRequestPem) => {
    writeRoot('next.crt', next);
    // Only with the roots can this order be recognised as wrong.
    return (await second.sign(signingRequestPem)) + next.root + first.root + second.root;
  };
  const current = (await open()).current();
  expect(current.uri).toBe('spiffe://starling/leaf/demo.starling-0');
  expect(current.roots.fingerprints).toHaveLength(2);
  expect(current.chainPem.match(/BEGIN/g)).toHaveLength(3);
});

it('sends no request while there are no roots', async () => {
  rmSync(join(trustDir, 'root.crt'));
  await expect(open()).rejects.toMatchObject({
    name: 'CertificateError',
    message: expect.stringContaining('holds no *.crt and no *.pem'),
  });
  expect(requests).toBe(0);
});

it.each<readonly [string, (signingRequestPem: string) => Promise<string>, string]>([
  [
    'under another root',
    async (pem) => (await createTestAuthority('root')).sign(pem),
    'does not chain to a trusted root (1 loaded)',
  ],
  [
    'of another key',
    async () => root.sign((await makeSigningRequest('spiffe://starling/leaf/demo.starling-0')).signingRequestPem),
    'is not the key of the certificate',
  ],
  ['for servers only', (pem) => root.sign(pem, { usages: [serverAuth] }), 'client auth'],
  ['for an authority', (pem) => root.sign(pem, { isAuthority: true }), 'CA:FALSE'],
  ['that expired', (pem) => root.sign(pem, { notAfter: new Date(wallMs - 2_000) }), 'expired at'],
  [
    'with another name',
    (pem) => root.sign(pem, { uris: ['spiffe://starling/leaf/demo.starling-1'] }),
    'demo.starling-1',
  ],
])('refuses a certificate %s, and names the issuer', async (_, issued, word) => {
  answer = issued;
  const refused = open();
  await expect(refused).rejects.toMatchObject({ name: 'CertificateError', message: expect.stringContaining(word) });
  await expect(refused).rejects.toThrow(/no certificate \(wrong-answer\): .*Issuer starling-ca-a/);
});

it('keeps the old certificate while renewals fail, backs off, and uses the next good one', async () => {
  const source = await open();
  const before = source.current();
  expect(await source.refresh()).toEqual({ type: 'unchanged' });
  expect(requests).toBe(1);
  // The certificate lives for two hours, of which one is over.
  wallMs += 25 * minuteMs;
  answer = async (signingRequestPem) =>
    root.sign(signingRequestPem, { usages: [serverAuth], notAfter: new Date(wallMs + 60 * minuteMs) });
  expect(await source.refresh()).toMatchObject({
    type: 'failed',
    error: { message: expect.stringContaining('wrong-answer') },
  });
  expect(source.current().chainPem).toBe(before.chainPem);
  expect(await source.refresh()).toEqual({ type: 'unchanged' });
  expect(requests).toBe(2);
  wallMs += 6_000;
  expect(await source.refresh()).toMatchObject({ type: 'failed' });
  wallMs += 6_000;
  expect(await source.refresh()).toEqual({ type: 'unchanged' });
  expect(requests).toBe(3);
  wallMs += 6_000;
  answer = (signingRequestPem) => root.sign(signingRequestPem);
  expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: true, trustChanged: false });
  expect(source.current().chainPem).not.toBe(before.chainPem);
});

it('renews a certificate before its intermediate expires, although it is valid for longer', async () => {
  // The intermediate is valid for five more hours.
  const intermediate = await root.intermediate('intermediate');
  const notAfter = new Date(wallMs + 24 * 60 * minuteMs);
  answer = async (signingRequestPem) => (await intermediate.sign(signingRequestPem, { notAfter })) + intermediate.root;
  const source = await open();
  wallMs += 2 * 60 * minuteMs;
  expect(await source.refresh()).toEqual({ type: 'unchanged' });
  wallMs += 2 * 60 * minuteMs;
  expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: true, trustChanged: false });
});

it('waits for a pending request across refreshes, and still applies new roots', async () => {
  const source = await open({ renewalMs: 1 });
  const before = source.current().chainPem;
  wallMs += 50 * minuteMs;
  let approve = () => undefined as void;
  const approved = new Promise<void>((resolve) => (approve = resolve));
  answer = async (signingRequestPem) => {
    await approved;
    return root.sign(signingRequestPem, { notAfter: new Date(wallMs + 60 * minuteMs) });
  };
  expect(await source.refresh()).toEqual({ type: 'unchanged' });
  writeRoot('next.crt', await createTestAuthority('next'));
  expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: false, trustChanged: true });
  approve();
  while (source.current().chainPem === before) await source.refresh();
  expect(requests).toBe(2);
});

it('trusts new roots at once, and roots that were removed for ten more minutes', async () => {
  const source = await open();
  writeRoot('next.crt', await createTestAuthority('next'));
  expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: false, trustChanged: true });
  rmSync(join(trustDir, 'next.crt'));
  wallMs += 9 * minuteMs;
  expect(await source.refresh()).toEqual({ type: 'unchanged' });
  wallMs += 2 * minuteMs;
  expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: false, trustChanged: true });
  expect(source.current().roots.fingerprints).toHaveLength(1);
});

describe('when the issuer has a new root', () => {
  const replaceRoot = async () => {
    // cert-manager gives it the same name.
    const next = await createTestAuthority('root');
    answer = (signingRequestPem) => next.sign(signingRequestPem);
    return next;
  };
  const roots = (source: CertificateSource) => source.current().roots.fingerprints.length;

  it('a new node has the old one replaced, and starts with the new one', async () => {
    const next = await replaceRoot();
    const source = await open({
      replaceAnchor: async (isCurrent) => {
        expect([isCurrent(root.root), isCurrent(next.root), isCurrent('')]).toEqual([false, true, false]);
        writeRoot('root.crt', next);
      },
    });
    expect(requests).toBe(1);
    expect(roots(source)).toBe(2);
  });

  it('a running node trusts both, and replaces its certificate when all others know the new root', async () => {
    const source = await open();
    const before = source.current().chainPem;
    writeRoot('root.crt', await replaceRoot());
    expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: false, trustChanged: true });
    expect(roots(source)).toBe(2);
    wallMs += minuteMs;
    expect(await source.refresh()).toEqual({ type: 'unchanged' });
    wallMs += 2 * minuteMs;
    expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: true, trustChanged: false });
    expect([requests, source.current().chainPem === before]).toEqual([2, false]);
    wallMs += 11 * minuteMs;
    expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: false, trustChanged: true });
    expect(roots(source)).toBe(1);
  });

  it('a renewal has the old one replaced, and keeps the certificate in use until then', async () => {
    let replaced = 0;
    const source = await open({ replaceAnchor: async () => void (replaced += 1) });
    const next = await replaceRoot();
    wallMs += 25 * minuteMs;
    answer = (signingRequestPem) => next.sign(signingRequestPem, { notAfter: new Date(wallMs + 60 * minuteMs) });
    expect(await source.refresh()).toMatchObject({
      type: 'failed',
      error: { message: expect.stringContaining('new root') },
    });
    writeRoot('root.crt', next);
    expect(await source.refresh()).toMatchObject({ type: 'changed', leafRenewed: false });
    wallMs += 3 * minuteMs;
    expect(await source.refresh()).toMatchObject({ type: 'changed', leafRenewed: true });
    expect([requests, replaced]).toEqual([3, 1]);
  });
});

describe('after a restart', () => {
  const warnings: object[] = [];
  const saving = () => ({
    file: new StateFile({ ...certificateFile, dataDir: trustDir, log: { warn: (fields) => warnings.push(fields) } }),
  });

  it('the same pod continues with its certificate, and sends no request', async () => {
    const { chainPem } = (await open(saving())).current();
    const restarted = await open(saving());
    await restarted.refresh();
    expect([restarted.current().chainPem, requests]).toEqual([chainPem, 1]);
  });

  it('a pod starts with its expired certificate only while the issuer gives no new one', async () => {
    const { chainPem } = (await open(saving())).current();
    wallMs += 120 * minuteMs;
    answer = () => new Promise(() => undefined);
    expect((await open({ ...saving(), renewalMs: 1 })).current().chainPem).toBe(chainPem);
    answer = (pem) => root.sign(pem, { notAfter: new Date(wallMs + 60 * minuteMs) });
    expect((await open(saving())).current().notAfterMs).toBeGreaterThan(wallMs);
  });

  it('a new pod starts with the certificate of the last one, and replaces it', async () => {
    const { chainPem } = (await open(saving())).current();
    const replaced = await open(saving(), 'uid-1');
    expect([replaced.current().chainPem, requests]).toEqual([chainPem, 1]);
    expect(await replaced.refresh()).toMatchObject({ type: 'changed', leafRenewed: true });
  });

  it('a certificate under a root that is no longer trusted is replaced at once', async () => {
    await open(saving());
    writeRoot('root.crt', (root = await createTestAuthority('next')));
    await open(saving());
    expect(requests).toBe(2);
  });

  it('a damaged file is replaced, and the log does not quote it', async () => {
    writeFileSync(join(trustDir, certificateFile.name), '{"keyPem": secret');
    await open(saving());
    expect([requests, warnings]).toEqual([1, [{ reason: 'The file is damaged' }]]);
  });
});

it('could not start again once its root is removed and the issuer has no other root', async () => {
  const source = await open();
  answer = () => Promise.reject(new Error('cert-manager is down'));
  wallMs += 45 * minuteMs;
  expect(await source.refresh()).toMatchObject({ type: 'failed' });
  expect(source.startError()).toBeNull();
  answer = (signingRequestPem) => root.sign(signingRequestPem);
  writeRoot('root.crt', await createTestAuthority('other'));
  wallMs += 5 * minuteMs;
  await source.refresh();
  expect(source.startError()).toContain('does not chain to a trusted root');
  writeRoot('root.crt', root);
  await source.refresh();
  expect(source.startError()).toBeNull();
});
