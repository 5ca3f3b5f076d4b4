import 'reflect-metadata';
import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { TrustedRoots } from '@starling/runtime/certificates';
import { Pkcs10CertificateRequest } from '@peculiar/x509';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  clientAuth,
  createTestAuthority,
  serverAuth,
  urisOf,
  usagesOf,
  type TestAuthority,
} from '../../../../../test/support/authority.ts';
import { renewAtMs, requestCertificate, type RequestOptions } from './request.ts';
import type { SigningJob } from './submission.ts';

let root: TestAuthority;
beforeAll(async () => {
  root = await createTestAuthority('root');
});

function options(submit: RequestOptions['submit']): RequestOptions {
  return {
    cluster: 'starling',
    namespace: 'demo',
    pod: 'starling-0',
    podUid: 'uid-0',
    issuer: { group: 'cert-manager.io', kind: 'Issuer', name: 'starling-ca-a' },
    durationMs: 86_400_000,
    readRoots: async () => new TrustedRoots([new X509Certificate(root.root)]),
    submit,
  };
}

describe('requestCertificate', () => {
  it('returns a certificate for a key that is not part of the request', async () => {
    const asks: SigningJob[] = [];
    const issued = await requestCertificate(
      options(async (ask) => {
        asks.push(ask);
        return { ok: true, value: await root.sign(ask.signingRequestPem) };
      }),
    );
    const [ask] = asks;
    const request = new Pkcs10CertificateRequest(ask?.signingRequestPem ?? '');
    expect(urisOf(request)).toEqual(['spiffe://starling/leaf/demo.starling-0']);
    expect(usagesOf(request)).toEqual([serverAuth, clientAuth]);
    expect(JSON.stringify(ask)).not.toContain('PRIVATE KEY');
    expect(ask).toMatchObject({ durationS: 86_400, name: expect.stringMatching(/^starling-0-[a-z0-9]{1,16}$/) });
    const leaf = new X509Certificate(issued.chainPem);
    expect(leaf.checkPrivateKey(createPrivateKey(issued.keyPem))).toBe(true);
    expect(createPublicKey(issued.keyPem).asymmetricKeyDetails?.namedCurve).toBe('prime256v1');
  });

  it('makes a new key and a new name for each request', async () => {
    const asks: SigningJob[] = [];
    for (let i = 0; i < 2; i++) {
      await requestCertificate(
        options(async (ask) => {
          asks.push(ask);
          return { ok: true, value: await root.sign(ask.signingRequestPem) };
        }),
      );
    }
    expect(new Set(asks.map((ask) => ask.name)).size).toBe(2);
    expect(new Set(asks.map((ask) => ask.signingRequestPem)).size).toBe(2);
  });

  it('rejects with the reason why the request was refused', async () => {
    const refused = requestCertificate(
      options(() => Promise.resolve({ ok: false, reason: { code: 'denied', detail: 'not you' } })),
    );
    await expect(refused).rejects.toMatchObject({
      name: 'CertificateError',
      message: 'no certificate (denied): not you',
    });
  });

  it('rejects a certificate with another URI', async () => {
    const swapped = requestCertificate(
      options(async (ask) => ({
        ok: true,
        value: await root.sign(ask.signingRequestPem, { uris: ['spiffe://starling/leaf/demo.starling-1'] }),
      })),
    );
    await expect(swapped).rejects.toThrow(
      'no certificate (wrong-answer): Issuer starling-ca-a issued a certificate, but its URI is',
    );
  });
});

describe('renewAtMs', () => {
  const certificates = { notBeforeMs: 1_000, notAfterMs: 31_000 };
  it.each([
    [0, 19_000],
    [0.5, 21_000],
    [1, 23_000],
  ])('gives, for the random number %d, the time %d', (random, expected) => {
    expect(renewAtMs(certificates, () => random)).toBeCloseTo(expected, 3);
  });
});

it.each([
  [null, ''],
  ['Starling, node', 'Starling, node'],
])('the common name %s is the subject of the signing request', async (commonName, subject) => {
  let request: Pkcs10CertificateRequest | undefined;
  const submit: RequestOptions['submit'] = async ({ signingRequestPem }) => {
    request = new Pkcs10CertificateRequest(signingRequestPem);
    return { ok: true, value: await root.sign(signingRequestPem) };
  };
  await requestCertificate({ ...options(submit), commonName });
  expect(request?.subjectName.getField('CN').join().replace('\\', '')).toBe(subject);
});
