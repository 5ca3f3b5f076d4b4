/** Certificates without any trust that OpenSSL takes long to verify: RSA keys with public exponents of 3,071 bits. */
import 'reflect-metadata';
import { createPublicKey, generateKeyPairSync, randomBytes } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import type { IssuedLeaf } from './authority.ts';

const numberBytes = 384;

/** A leaf below `length` authorities of 1.2 kB each. */
export async function createCostlyChain(length: number): Promise<IssuedLeaf> {
  const leaf = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const certificates: string[] = [];
  for (let i = 0; i <= length; i++) {
    const spki = (i === 0 ? leaf.publicKey : costlyKey()).export({ type: 'spki', format: 'der' });
    const certificate = await x509.X509CertificateGenerator.create({
      subject: `CN=${i}`,
      issuer: `CN=${i + 1}`,
      notAfter: new Date(Date.now() + 3_600_000),
      publicKey: new x509.PublicKey(new Uint8Array(spki)),
      signingAlgorithm: { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' },
      signature: randomNumber(0x10),
      extensions: [new x509.BasicConstraintsExtension(i > 0, undefined, true)],
    });
    certificates.push(`${certificate.toString('pem')}\n`);
  }
  return { cert: certificates.join(''), key: leaf.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString() };
}

function costlyKey() {
  const [n, e] = [randomNumber(0xff).toString('base64url'), randomNumber(0x7f).toString('base64url')];
  return createPublicKey({ format: 'jwk', key: { kty: 'RSA', n, e } });
}

/** An odd number with this first byte. */
function randomNumber(firstByte: number): Buffer<ArrayBuffer> {
  return Buffer.concat([Buffer.of(firstByte), randomBytes(numberBytes - 2), Buffer.of(1)]);
}
