/** Setups that OpenSSL accepts, but that break a rule of spec/PROTOCOL.md 3.6. */
import { expect, it } from 'vitest';
import {
  generateKey,
  issueAuthority,
  issueLeaf,
  isVerified,
  type OpenSslRequest,
} from '../../../../test/support/openssl.ts';
import { parseRoots } from './certificate-files.ts';
import { checkCertificates } from './certificates.ts';

/** `openssl x509 -req -signkey` has made this root. Since OpenSSL 3.2, that command writes version 3. */
const version1Root = `-----BEGIN CERTIFICATE-----
MIIBKjCB0QIUHfplq4YbgY6tufMxB80w92LHv3AwCgYIKoZIzj0EAwIwFzEVMBMG
A1UEAwwMQW5jaWVudCByb290MCAXDTI3MDEwNTEwNDgyNFoYDzIxMjYxMjEyMTA0
ODI0WjAXMRUwEwYDVQQDDAxBbmNpZW50IHJvb3QwWTATBgcqhkjOPQIBBggqhkjO
PQMBBwNCAAQYHNXVAxhWWbPuqM2SDgjRaAz9zWwfzsaE6F+RmjfCDj4Cr/VM3QgZ
PNzEvnfIWgRU6ueZkEDjnc7vLhQ1bWGxMAoGCCqGSM49BAMCA0gAMEUCIQDkaJ/t
2HWbqflUEPIoSp57YvYrypHjS7p99zmToyI/7AIgOhMmxzpW1UmxP26JmoGzZsRT
ksfEUzWY1Dm4laTd9Co=
-----END CERTIFICATE-----
`;

function createFiles(ofRoot: OpenSslRequest = {}, ofIntermediate: OpenSslRequest = {}) {
  const root = issueAuthority('Root', ofRoot);
  const intermediate = issueAuthority('Issuing', { ...ofIntermediate, issuer: root });
  const leaf = issueLeaf('spiffe://starling/gateway/g', { issuer: intermediate });
  return { leafPem: leaf.cert + intermediate.cert, keyPem: leaf.key, rootsPem: root.cert };
}

function errorOf({ rootsPem, ...files }: ReturnType<typeof createFiles>): string | null {
  try {
    const roots = parseRoots(new Map([['ca.crt', rootsPem]]), 'trust');
    checkCertificates({ ...files, leafName: 'tls.crt', keyName: 'tls.key' }, roots, {
      cluster: 'starling',
      nodeId: null,
    });
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}

const nameConstraints = { extensions: ['nameConstraints=critical,permitted;DNS:example.org'] };
const policies = { extensions: ['certificatePolicies=critical,1.2.3.4'] };
const inhibitAnyPolicy = { extensions: ['inhibitAnyPolicy=critical,0'] };
const pss = { flags: ['-sigopt', 'rsa_padding_mode:pss'] };

it.each([
  ['name constraints on the root', nameConstraints, {}, 'name constraints'],
  ['name constraints on an intermediate', {}, nameConstraints, 'name constraints'],
  ['critical policies on the root', policies, {}, 'critical extension certificatePolicies'],
  ['critical policies on an intermediate', {}, policies, 'critical extension certificatePolicies'],
  ['inhibitAnyPolicy', {}, inhibitAnyPolicy, 'critical extension inhibitAnyPolicy'],
  ['RSA-PSS', { key: generateKey('RSA') }, pss, 'RSA-PSS'],
])('the error about %s names that cause, and asks for no further root', (_, ofRoot, ofIntermediate, cause) => {
  const files = createFiles(ofRoot, ofIntermediate);
  expect(isVerified(files.leafPem, files.rootsPem)).toBe(true);
  const error = errorOf(files);
  expect(error).toContain(cause);
  expect(error).toContain('from another authority');
  expect(error).not.toMatch(/add its root|does not chain/);
});

it('the error about a root with the same name and another key asks for the right root', () => {
  expect(errorOf({ ...createFiles(), rootsPem: issueAuthority('Root').cert })).toContain('add its root');
});

it('the error about an unrelated certificate of version 1 names that certificate, in either file', () => {
  const files = createFiles();
  const cause = 'contains "CN=Ancient root", a certificate of X.509 version 1';
  expect(errorOf(files)).toBeNull();
  expect(isVerified(files.leafPem, files.rootsPem + version1Root)).toBe(true);
  expect(errorOf({ ...files, leafPem: files.leafPem + version1Root })).toContain(`tls.crt ${cause}`);
  expect(errorOf({ ...files, rootsPem: files.rootsPem + version1Root })).toContain(`ca.crt ${cause}`);
});

it('the error about a damaged certificate beside a good one names its place', () => {
  const files = createFiles();
  const damaged = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  expect(errorOf({ ...files, rootsPem: files.rootsPem + damaged })).toContain('damaged certificate (number 2 of 2)');
});
