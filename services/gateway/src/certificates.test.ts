import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  type IssuedLeaf,
  type TestAuthority,
  createTestAuthority,
  serverAuth,
} from '../../../test/support/authority.ts';
import { eventually } from '../../../test/support/eventually.ts';
import type { Certificates } from '@starling/runtime/certificates';
import { type GatewayCertificatePaths, readCertificates, watchCertificates } from './certificates.ts';

let directory: string;
let places: GatewayCertificatePaths;
let authority: TestAuthority;
let leaf: IssuedLeaf;

const put = (file: string, text: string) => writeFile(path.join(directory, file), text);
/** As OpenSSL writes it. */
const normal = (pem: string) => new X509Certificate(pem).toString();
const putLeaf = async ({ cert, key }: IssuedLeaf) => {
  await put('tls/tls.crt', cert);
  await put('tls/tls.key', key);
};

const putLeafBelowWeak = async () => {
  const weak = await authority.intermediate('weak', { isWeak: true });
  const { cert, key } = await weak.issue(['spiffe://starling/gateway/page']);
  await putLeaf({ cert: cert + weak.root, key });
};

beforeEach(async () => {
  directory = await mkdtemp(path.join(tmpdir(), 'starling-certificates-'));
  await mkdir(path.join(directory, 'tls'));
  await mkdir(path.join(directory, 'trust'));
  places = {
    certificateDir: path.join(directory, 'tls'),
    trustDir: path.join(directory, 'trust'),
    cluster: 'starling',
  };
  authority = await createTestAuthority();
  leaf = await authority.issue(['spiffe://starling/gateway/page']);
  await putLeaf(leaf);
  await put('trust/ca.crt', authority.root);
});

afterEach(() => rm(directory, { recursive: true }));

describe('readCertificates', () => {
  it('returns the leaf, and each root once with its fingerprint', async () => {
    const second = await createTestAuthority('Second');
    await put('trust/bundle.pem', `${second.root}\n${authority.root}`);
    await put('trust/notes.txt', 'not a certificate');
    const material = await readCertificates(places);
    expect(material).toMatchObject({
      chainPem: normal(leaf.cert),
      keyPem: expect.stringContaining('BEGIN PRIVATE KEY'),
    });
    const { roots } = material.roots.toResponse();
    expect(roots).toHaveLength(2);
    expect(
      roots.every(({ fingerprint, pem }) => /^[0-9a-f]{64}$/.test(fingerprint) && material.rootsPem.includes(pem)),
    ).toBe(true);
    expect(Math.abs(material.notAfterMs - Date.now() - 3_600_000)).toBeLessThan(60_000);
    expect(material.notBeforeMs).toBe(Date.parse(new X509Certificate(leaf.cert).validFrom));
  });

  const unusable: [string, () => unknown, RegExp][] = [
    ['a missing key', () => rm(path.join(directory, 'tls/tls.key')), /tls\.key does not exist/],
    [
      'the key of another leaf',
      async () => put('tls/tls.key', (await authority.issue(['spiffe://starling/shared'])).key),
      /tls\.key is not the key of the certificate .*tls\.crt/,
    ],
    [
      'a file that holds no certificate',
      () => put('tls/tls.crt', 'nonsense'),
      /tls\.crt contains no valid PEM certificate/,
    ],
    [
      'a leaf of another cluster',
      async () => putLeaf(await authority.issue(['spiffe://sparrow/gateway/page'])),
      /is for the cluster "sparrow".* not for "starling"/,
    ],
    [
      'a leaf without a URI',
      async () => putLeaf(await authority.issue([])),
      /needs exactly one URI.* spiffe:\/\/starling\/gateway\/<name>/,
    ],
    [
      'a leaf with an unknown URI',
      async () => putLeaf(await authority.issue(['spiffe://starling/anything/else/at/all'])),
      /needs exactly one URI.* spiffe:\/\/starling\/gateway\/<name>/,
    ],
    [
      'a leaf for a node',
      async () => putLeaf(await authority.issue(['spiffe://starling/leaf/a'])),
      /is for a node .* A gateway needs spiffe:\/\/starling\/gateway\/<name>/,
    ],
    [
      'a leaf for servers only',
      async () => putLeaf(await authority.issue(['spiffe://starling/gateway/page'], { usages: [serverAuth] })),
      /tls\.crt needs both extended key usages/,
    ],
    [
      'an authority',
      async () => putLeaf(await authority.issue(['spiffe://starling/gateway/page'], { isAuthority: true })),
      /is a CA certificate; a leaf \(CA:FALSE\) is needed/,
    ],
    [
      'a leaf of another authority',
      async () => putLeaf(await (await createTestAuthority('Theirs')).issue(['spiffe://starling/gateway/page'])),
      /tls\.crt does not chain to a trusted root \(1 loaded\): its last issuer is "CN=Theirs"/,
    ],
    ['a leaf that the TLS library refuses', putLeafBelowWeak, /tls\.crt cannot be used .*key too small/],
    ['a missing root', () => rm(path.join(directory, 'trust/ca.crt')), /holds no \*\.crt and no \*\.pem/],
    [
      'a broken root',
      () => put('trust/x.pem', '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----'),
      /x\.pem contains no valid PEM certificate/,
    ],
    ['a leaf among the roots', () => put('trust/x.pem', leaf.cert), /x\.pem contains a certificate that is not a CA/],
    [
      'a pipe among the roots',
      () => spawnSync('mkfifo', [path.join(directory, 'trust/x.pem')]),
      /x\.pem is not a file/,
    ],
    [
      'a missing directory of roots',
      () => rm(path.join(directory, 'trust'), { recursive: true }),
      /STARLING_TRUST_DIR/,
    ],
  ];
  it('accepts an expired leaf, since a new one may follow', async () => {
    await putLeaf(
      await authority.issue(['spiffe://starling/gateway/page'], { notAfter: new Date(Date.now() - 2_000) }),
    );
    expect((await readCertificates(places)).notAfterMs).toBeLessThan(Date.now());
  });

  it.each(unusable)('rejects %s', async (_what, spoil, message) => {
    await spoil();
    await expect(readCertificates(places)).rejects.toThrow(message);
  });
});

describe('watchCertificates', () => {
  it('reports new certificates, and once an error while files do not fit together', async () => {
    const changed: Certificates[] = [];
    const errors: string[] = [];
    const end = watchCertificates({
      places,
      current: await readCertificates(places),
      onChanged: (material) => changed.push(material),
      onError: (error) => errors.push(error.message),
      intervalMs: 1,
    });
    try {
      const next = await authority.issue(['spiffe://starling/gateway/page']);
      await put('tls/tls.crt', next.cert);
      await eventually('the error to be reported', () =>
        errors.some((message) => message.includes('is not the key of the certificate')),
      );
      expect(changed).toEqual([]);
      await put('tls/tls.key', next.key);
      await eventually('the new leaf', () => changed.length > 0);
      expect(changed[0]).toMatchObject({ chainPem: normal(next.cert) });
      const reported = errors.length;
      await put('trust/other.pem', (await createTestAuthority('Other')).root);
      await eventually('the new root', () => changed.at(-1)?.roots.certificates.length === 2);
      expect(errors.length - reported).toBeLessThanOrEqual(1);
    } finally {
      end();
    }
  });
});
