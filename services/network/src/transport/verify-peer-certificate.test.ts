import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { decodeCredential, fromHex } from '@starling/gossip';
import { expect, it } from 'vitest';
import { createTestAuthority } from '../../../../test/support/authority.ts';
import { ownLeafOf, verifyPeerCertificate } from './verify-peer-certificate.ts';

const cluster = 'starling';
const der = (pem: string) => new X509Certificate(pem).raw;
const otherLeaf = { fingerprint: new Uint8Array(32), isShared: false };

it('returns the reason of a rejection', async () => {
  const { cert } = await (await createTestAuthority()).issue([`spiffe://${cluster}/leaf/a`]);
  const leaf = der(cert);
  expect(verifyPeerCertificate([leaf], cluster, otherLeaf)).toMatchObject({ ok: true });
  expect(verifyPeerCertificate([Buffer.of(1)], cluster, otherLeaf)).toEqual({
    ok: false,
    reason: 'malformed-certificate',
  });
  expect(verifyPeerCertificate([leaf], cluster, ownLeafOf(cert))).toEqual({
    ok: false,
    reason: 'ourselves',
  });
  expect(verifyPeerCertificate([], cluster, otherLeaf)).toEqual({ ok: false, reason: 'no-certificate' });
});

it('accepts a shared leaf only if this node presents one itself', async () => {
  const { cert } = await (await createTestAuthority()).issue([`spiffe://${cluster}/shared`]);
  expect(verifyPeerCertificate([der(cert)], cluster, otherLeaf)).toEqual({ ok: false, reason: 'wrong-uri' });
  expect(verifyPeerCertificate([der(cert)], cluster, ownLeafOf(cert))).toMatchObject({ ok: true });
});

it('rejects an authority as a leaf, even one that may not sign certificates', () => {
  const file = JSON.parse(
    readFileSync(new URL('../../../../test/protocol/vectors/credentials.json', import.meta.url), 'utf8'),
  ) as { cluster: string; credentials: { name: string; bytes: string }[] };
  const bytes =
    file.credentials.find(({ name }) => name === 'of an authority that may not sign certificates')?.bytes ?? '';
  expect(
    verifyPeerCertificate(decodeCredential(fromHex(bytes) as Uint8Array)?.chain ?? [], file.cluster, otherLeaf),
  ).toEqual({
    ok: false,
    reason: 'authority-as-leaf',
  });
});
