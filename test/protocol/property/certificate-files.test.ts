/**
 * Compares Starling's verdict on generated certificate files with `openssl verify`. A case has a few authorities, each with
 * one name and one key, and any number of certificates among them: roots, intermediates, cross-signatures and renewals, some
 * of which have expired. Each certificate lies in tls.crt, in the trust directory, in both, or nowhere.
 */
import 'reflect-metadata';
import { spawnSync } from 'node:child_process';
import { createPublicKey, KeyObject, webcrypto } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as x509 from '@peculiar/x509';
import { checkCredential, decodeCredential } from '@starling/gossip/format';
import { CertificateError, OpenSslCertificate, parseCertificates, parseRoots } from '@starling/runtime/certificates';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import {
  checkNodeCertificates,
  type NodeCertificates,
  openFilesSource,
} from '../../../services/network/src/certificates/certificate-source.ts';
import { clusterTagOf, verifyCredential } from '../../../services/network/src/certificates/credential.ts';
import { runWebCheck, WebCertificate } from '../../../services/verification/src/certificate.ts';
import { clientAuth, serverAuth } from '../../support/authority.ts';
import { repetitions } from '../../support/repetitions.ts';

const dayMs = 86_400_000;
const nowMs = Date.UTC(2027, 0, 1);
const cluster = 'starling';
const { subtle } = webcrypto as Crypto;
const algorithm = { name: 'Ed25519' } as const;

/** The order of equal roots depends on their fingerprints, so the keys, the signatures and the dates are all fixed. */
async function keysOf(seed: number): Promise<CryptoKeyPair> {
  const pkcs8 = Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), Buffer.alloc(32, seed)]);
  const privateKey = await subtle.importKey('pkcs8', pkcs8, algorithm, true, ['sign']);
  const spki = createPublicKey(KeyObject.from(privateKey)).export({ type: 'spki', format: 'der' });
  return { privateKey, publicKey: await subtle.importKey('spki', spki, algorithm, true, ['verify']) };
}

/** Authority 0 issues the leaf. With four authorities, a path without a loop fits into a credential. */
const authorityKeys = await Promise.all([0, 1, 2, 3].map(keysOf));
const leafKeys = await keysOf(4);
const keyPem = KeyObject.from(leafKeys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString();
const options = { cluster, nodeId: 'ab'.repeat(32), trustDir: '', checkQuicCertificates: () => undefined };
const folder = mkdtempSync(join(tmpdir(), 'starling-chains-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Link {
  readonly subject: number;
  readonly issuer: number;
  readonly place: 'tls.crt' | 'trust' | 'both';
  readonly daysLeft?: number;
  readonly pathLength?: number | undefined;
  readonly extension?: x509.Extension;
}

interface Files {
  readonly leafPem: string;
  readonly trustPem: string;
}

async function issue(
  subject: string,
  keys: CryptoKeyPair,
  link: Omit<Link, 'subject' | 'place'>,
  own: x509.Extension[],
) {
  const issuerKeys = authorityKeys[link.issuer] as CryptoKeyPair;
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: '01',
    subject,
    issuer: `CN=ca-${link.issuer}`,
    publicKey: keys.publicKey,
    signingKey: issuerKeys.privateKey,
    signingAlgorithm: algorithm,
    notBefore: new Date(nowMs - 100 * dayMs),
    notAfter: new Date(nowMs + (link.daysLeft ?? 400) * dayMs),
    extensions: [
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuerKeys.publicKey),
      ...own,
    ],
  });
  return `${certificate.toString('pem')}\n`;
}

const leafPem = await issue('CN=leaf', leafKeys, { issuer: 0, daysLeft: 300 }, [
  new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth]),
  new x509.SubjectAlternativeNameExtension([{ type: 'url', value: `spiffe://${cluster}/leaf/one` }]),
]);

async function filesOf(links: readonly Link[]): Promise<Files> {
  const pems = await Promise.all(
    links.map((link) =>
      issue(`CN=ca-${link.subject}`, authorityKeys[link.subject] as CryptoKeyPair, link, [
        new x509.BasicConstraintsExtension(true, link.pathLength, true),
        ...(link.extension ? [link.extension] : []),
      ]),
    ),
  );
  const outside = (place: Link['place']): string => pems.filter((_, i) => links[i]?.place !== place).join('');
  return { leafPem: leafPem + outside('trust'), trustPem: outside('tls.crt') };
}

/** Returns the certificates of a node that the others would accept, or the reason why there are none. */
function startFrom(files: Files): NodeCertificates | string {
  try {
    const leaf = { leafPem: files.leafPem, keyPem, leafName: 'tls.crt', keyName: 'tls.key' };
    const roots = parseRoots(new Map([['ca.crt', files.trustPem]]), 'trust');
    return checkNodeCertificates(leaf, roots, { ...options, wallMs: () => nowMs });
  } catch (error) {
    if (error instanceof CertificateError) return error.message;
    throw error;
  }
}

function writeFiles(files: Files): void {
  writeFileSync(join(folder, 'tls.crt'), files.leafPem);
  writeFileSync(join(folder, 'tls.key'), keyPem);
  writeFileSync(join(folder, 'ca.crt'), files.trustPem);
}

function isVerifiedByOpenSsl(files: Files): boolean {
  writeFiles(files);
  const trust = '-no-CApath -no-CAstore -CAfile ca.crt -untrusted tls.crt';
  const words = `verify ${trust} -attime ${nowMs / 1_000} -purpose sslserver tls.crt`;
  return spawnSync('openssl', words.split(' '), { cwd: folder }).status === 0;
}

function chainOf({ credential }: NodeCertificates): OpenSslCertificate[] {
  return (decodeCredential(credential)?.chain ?? []).map((der) => new OpenSslCertificate(der));
}

/** Returns the verdicts of a node and of the web UI on a credential. */
async function verdictsOn(credential: Uint8Array, trustPem: string): Promise<[node: string, browser: string]> {
  const context = { cluster, clusterTag: clusterTagOf(cluster), acceptsShared: false, wallMs: nowMs };
  const roots = parseRoots(new Map([['ca.crt', trustPem]]), 'trust');
  const ofNode = verifyCredential(credential, { ...context, roots });
  const webRoots = roots.toResponse().roots.map(({ pem }) => new WebCertificate(pem));
  const ofBrowser = await runWebCheck(
    checkCredential(credential, { ...context, parse: WebCertificate.parse, roots: webRoots }),
  );
  return [ofNode.ok ? 'admitted' : ofNode.reason, ofBrowser.ok ? 'admitted' : ofBrowser.reason.code];
}

const authority = fc.integer({ min: 0, max: 3 });
const details = {
  daysLeft: fc.constantFrom(400, 500, 200, 50, -1),
  pathLength: fc.constantFrom(undefined, undefined, undefined, undefined, 2, 1, 0),
};
const anywhere = fc.constantFrom('tls.crt', 'trust', 'both');
/** A straight path to a root, which may be broken, amid other certificates in any order. */
const anyLinks: fc.Arbitrary<Link[]> = fc
  .tuple(
    fc.array(fc.record({ ...details, place: anywhere }), { maxLength: 3 }),
    fc.record({ ...details, place: fc.constantFrom('trust', 'both', 'trust', 'tls.crt') }),
    fc.array(fc.record({ ...details, subject: authority, issuer: authority, place: anywhere }), { maxLength: 5 }),
  )
  .chain(([intermediates, root, others]) => {
    const links = [
      ...intermediates.map((link, i) => ({ ...link, subject: i, issuer: i + 1 })),
      { ...root, subject: intermediates.length, issuer: intermediates.length },
      ...others,
    ];
    return fc.shuffledSubarray(links, { minLength: links.length });
  });

describe('on generated files', () => {
  it('a node starts if OpenSSL verifies its files, and only with a chain that all verifiers accept', async () => {
    const numRuns = repetitions(400);
    const counts = { started: 0, refused: 0 };
    await fc.assert(
      fc.property(anyLinks, async (links) => {
        const files = await filesOf(links);
        const started = startFrom(files);
        counts[typeof started === 'string' ? 'refused' : 'started'] += 1;
        if (typeof started === 'string') return void expect(isVerifiedByOpenSsl(files), started).toBe(false);
        // OpenSSL tries only one path, so it judges the certificates that the node has chosen for TLS.
        expect(isVerifiedByOpenSsl({ leafPem: started.chainPem, trustPem: started.rootsPem })).toBe(true);
        const trusted = parseCertificates(files.trustPem)?.map(String);
        expect(trusted).toEqual(expect.arrayContaining(parseCertificates(started.rootsPem)?.map(String) ?? []));
        expect(await verdictsOn(started.credential, files.trustPem)).toEqual(['admitted', 'admitted']);
      }),
      { numRuns, plugins: [fc.unbiased()] },
    );
    expect(Math.min(counts.started, counts.refused)).toBeGreaterThan(numRuns / 5);
  });
});

describe('a node', () => {
  const issuing = { subject: 0, issuer: 1, place: 'tls.crt' } as const;
  const newRoot = { subject: 1, issuer: 1, place: 'trust' } as const;
  const cross = { subject: 1, issuer: 2, place: 'tls.crt', daysLeft: 50 } as const;
  const oldRoot = { subject: 2, issuer: 2, place: 'trust', daysLeft: 50 } as const;
  const nameConstraints = new x509.Extension(
    '2.5.29.30',
    true,
    Buffer.from('300da10b30098207' + '6578616d706c65', 'hex'),
  );
  const start = async (...links: Link[]): Promise<NodeCertificates> => {
    const started = startFrom(await filesOf(links));
    if (typeof started === 'string') throw new Error(started);
    return started;
  };
  const subjectsOf = (certificates: NodeCertificates): string =>
    chainOf(certificates)
      .map(({ subject }) => subject)
      .join();

  it('leaves out a cross-signature by a root that is not trusted, and adds a trusted intermediate', async () => {
    expect(subjectsOf(await start(issuing, cross, newRoot))).toBe('CN=leaf,CN=ca-0');
    expect(subjectsOf(await start({ ...issuing, place: 'trust' }, newRoot))).toBe('CN=leaf,CN=ca-0');
  });

  it('does not add a trusted cross-signature to a chain that already ends at a root, since peers may lack the other root', async () => {
    const root = { subject: 0, issuer: 0, place: 'trust', daysLeft: 50 } as const;
    expect(subjectsOf(await start(root, { ...issuing, place: 'trust' }, newRoot))).toBe('CN=leaf');
  });

  it('hides from TLS a second certificate of its root that allows no intermediate', async () => {
    const started = await start(issuing, newRoot, { ...newRoot, daysLeft: 500, pathLength: 0 });
    expect(isVerifiedByOpenSsl({ leafPem: started.chainPem, trustPem: started.rootsPem })).toBe(true);
  });

  it('starts below a trusted intermediate whose root a credential could not name', async () => {
    const started = await start({ ...issuing, place: 'trust' }, { ...newRoot, extension: nameConstraints });
    expect(subjectsOf(started)).toBe('CN=leaf');
  });

  it('and the web UI reject a credential below a trusted intermediate that has no trusted root', async () => {
    const { credential } = await start({ subject: 0, issuer: 0, place: 'trust' });
    const trustOf = async (...links: Link[]): Promise<string> => (await filesOf(links)).trustPem;
    const trusted = { ...issuing, place: 'trust' } as const;
    expect(await verdictsOn(credential, await trustOf(trusted))).toEqual(['untrusted-chain', 'untrusted-chain']);
    expect(await verdictsOn(credential, await trustOf(trusted, { ...newRoot, daysLeft: -1 }))).toEqual([
      'expired',
      'expired',
    ]);
    expect(await verdictsOn(credential, await trustOf(trusted, newRoot))).toEqual(['admitted', 'admitted']);
  });

  it('presents a cross-signature until a day before its end, and has no reason to warn of that end', async () => {
    writeFiles(await filesOf([issuing, cross, oldRoot, newRoot]));
    let wallMs = nowMs;
    const source = await openFilesSource({
      ...options,
      certificateDir: folder,
      trustDir: folder,
      wallMs: () => wallMs,
    });
    expect(subjectsOf(source.current())).toBe('CN=leaf,CN=ca-0,CN=ca-1');
    expect(source.current()).toMatchObject({
      lastsUntilMs: nowMs + 300 * dayMs,
      authorities: [
        { subject: 'CN=ca-0', isRoot: false, source: join(folder, 'tls.crt') },
        { subject: 'CN=ca-1', isRoot: true, source: join(folder, 'ca.crt') },
      ],
    });
    wallMs += 49.5 * dayMs;
    expect(await source.refresh()).toMatchObject({ type: 'changed', leafRenewed: true });
    expect(subjectsOf(source.current())).toBe('CN=leaf,CN=ca-0');
  });
});
