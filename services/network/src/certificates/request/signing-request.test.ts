import 'reflect-metadata';
import { createPrivateKey, createPublicKey } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import { DerReader } from '../../../../gossip/src/format/der.ts';
import { expect, it } from 'vitest';
import { makeSigningRequest } from './signing-request.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

function signedPartOf(request: x509.Pkcs10CertificateRequest): string {
  const reader = new DerReader();
  const [signedPart] = reader.elementsOf(reader.onlyElementOf(new Uint8Array(request.rawData))?.content);
  return Buffer.from(signedPart!.whole).toString('hex');
}

// The lengths of the names cross both limits at which DER needs a further byte for a length.
it.each([
  [1, null],
  [100, null],
  [200, null],
  [20, 'Stare über Köln'],
])(
  'a request for a name of %i characters and the subject %s has the bytes of an X.509 library',
  async (length, name) => {
    const uri = `spiffe://starling/program/${'a'.repeat(length)}`;
    const { keyPem, signingRequestPem } = await makeSigningRequest(uri, name);
    const privateKey = createPrivateKey(keyPem);
    const expected = await x509.Pkcs10CertificateRequestGenerator.create({
      ...(name !== null && { name: [{ CN: [name] }] }),
      keys: {
        privateKey: privateKey.toCryptoKey(algorithm, true, ['sign']) as CryptoKey,
        publicKey: createPublicKey(keyPem).toCryptoKey(algorithm, true, ['verify']) as CryptoKey,
      },
      signingAlgorithm: algorithm,
      extensions: [
        new x509.SubjectAlternativeNameExtension([{ type: 'url', value: uri }], name === null),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
        new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
      ],
    });
    const request = new x509.Pkcs10CertificateRequest(signingRequestPem);
    expect(signedPartOf(request)).toBe(signedPartOf(expected));
    expect(await request.verify()).toBe(true);
    expect(signingRequestPem).toBe(request.toString('pem'));
  },
);
