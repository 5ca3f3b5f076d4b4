import 'reflect-metadata';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, readlinkSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  type TestAuthority,
  clientAuth,
  type LeafOptions,
  createTestAuthority,
  serverAuth,
} from '../../../../test/support/authority.ts';
import { clusterTagOf, verifyCredential } from './credential.ts';
import { type CertificateSource, openFilesSource, type SourceOptions } from './certificate-source.ts';
import { makeSigningRequest } from './request/signing-request.ts';
import { loadQuicCertificateCheck } from '../transport/quic-transport.ts';

const cluster = 'starling';
const nodeId = 'ab'.repeat(32);
const uri = `spiffe://${cluster}/leaf/one`;
let root: TestAuthority;
let signingRequest: Awaited<ReturnType<typeof makeSigningRequest>>;
let folder: string;
let certificateDir: string;
let trustDir: string;
let wallMs: number;
let checkQuicCertificates: SourceOptions['checkQuicCertificates'];

beforeAll(async () => {
  checkQuicCertificates = await loadQuicCertificateCheck().catch(() => () => undefined);
  root = await createTestAuthority('root');
  signingRequest = await makeSigningRequest(uri);
});

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'starling-certificates-'));
  certificateDir = join(folder, 'certificate');
  trustDir = join(folder, 'trust');
  mkdirSync(certificateDir);
  mkdirSync(trustDir);
  wallMs = Date.now();
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

function open(): Promise<CertificateSource> {
  return openFilesSource({ certificateDir, trustDir, cluster, nodeId, wallMs: () => wallMs, checkQuicCertificates });
}

function writeLeaf(chainPem: string, keyPem = signingRequest.keyPem): void {
  writeFileSync(join(certificateDir, 'tls.crt'), chainPem);
  writeFileSync(join(certificateDir, 'tls.key'), keyPem);
}

function writeRoot(name: string, pem: string): void {
  writeFileSync(join(trustDir, name), pem);
}

async function writeGoodFiles(changes: LeafOptions = {}): Promise<string> {
  const leaf = await root.sign(signingRequest.signingRequestPem, changes);
  writeLeaf(leaf);
  writeRoot('root.crt', root.root);
  return leaf;
}

/** Replaces the algorithm of the leaf's key by an algorithm that does not exist. */
function withUnknownKey(leaf: string): string {
  const der = Buffer.from(new X509Certificate(leaf).raw);
  der[der.indexOf(Buffer.from('06072a8648ce3d0201', 'hex')) + 8] = 0x7f;
  return `-----BEGIN CERTIFICATE-----\n${der.toString('base64')}\n-----END CERTIFICATE-----\n`;
}

/** A leaf whose key has explicit curve parameters. OpenSSL recognises P-256, BoringSSL does not. */
async function writeExplicitCurve(): Promise<void> {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256', paramEncoding: 'explicit' });
  writeLeaf(
    await root.signKey(publicKey.export({ type: 'spki', format: 'der' }), { uris: [uri] }),
    privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  );
}

/** A leaf below a key that is too small for OpenSSL. */
async function writeBelowWeak(): Promise<void> {
  const weak = await root.intermediate('weak', { isWeak: true });
  writeLeaf((await weak.sign(signingRequest.signingRequestPem)) + weak.root);
}

const unusable: readonly (readonly [string, () => Promise<unknown> | void])[] = [
  ['below an authority with a weak key', writeBelowWeak],
  [
    'with a key of an unknown algorithm',
    async () => writeLeaf(withUnknownKey(await root.sign(signingRequest.signingRequestPem))),
  ],
  ['with explicit curve parameters', writeExplicitCurve],
];

async function expectCertificateError(...words: string[]): Promise<void> {
  const error = await open().then(
    () => null,
    (cause: unknown) => cause,
  );
  expect(error).toMatchObject({ name: 'CertificateError' });
  for (const word of words) expect((error as Error).message).toContain(word);
}

describe('openFilesSource', () => {
  it('gives the URI, the expiry and a credential that other nodes accept', async () => {
    const leaf = await writeGoodFiles();
    const current = (await open()).current();
    expect(current).toMatchObject({
      uri,
      notAfterMs: Date.parse(new X509Certificate(leaf).validTo),
      chainPem: new X509Certificate(leaf).toString(),
      rootsPem: new X509Certificate(root.root).toString(),
    });
    expect(
      verifyCredential(current.credential, {
        roots: current.roots,
        cluster,
        clusterTag: clusterTagOf(cluster),
        acceptsShared: false,
        wallMs,
      }),
    ).toMatchObject({ ok: true, value: { nodeId } });
  });

  it('accepts a SEC 1 key, the root in the leaf file, and several roots in several files', async () => {
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const between = await root.intermediate('between');
    const other = await createTestAuthority('other');
    const leaf = await between.signKey(publicKey.export({ type: 'spki', format: 'der' }), { uris: [uri] });
    writeLeaf(leaf + between.root + root.root, privateKey.export({ type: 'sec1', format: 'pem' }).toString());
    writeRoot('a.pem', other.root + root.root);
    writeRoot('b.crt', root.root);
    writeRoot('notes.txt', 'not read');
    const current = (await open()).current();
    expect(current.keyPem).toContain('BEGIN PRIVATE KEY');
    expect(current.chainPem.match(/BEGIN/g)).toHaveLength(2);
    expect(current.roots.fingerprints).toHaveLength(2);
    expect(current.rootsPem.match(/BEGIN/g)).toHaveLength(2);
  });
});

describe('openFilesSource rejects with advice', () => {
  it.each<[string, LeafOptions, string, string]>([
    ['from the future', { notBefore: new Date(Date.now() + 3_600_000) }, 'is valid only from', 'NTP'],
    ['without client auth', { usages: [serverAuth] }, 'both extended key usages', 'client auth'],
    ['without server auth', { usages: [clientAuth] }, 'both extended key usages', 'server auth'],
    ['of an authority', { isAuthority: true }, 'is a CA certificate', 'CA:FALSE'],
    ['without a URI', { uris: [] }, 'exactly one URI', `spiffe://${cluster}/leaf/`],
    ['with two URIs', { uris: [uri, `spiffe://${cluster}/shared`] }, 'needs', 'exactly one URI'],
    ['of a gateway', { uris: [`spiffe://${cluster}/gateway/one`] }, 'is for a gateway', 'A node needs'],
    ['of another cluster', { uris: ['spiffe://other/leaf/one'] }, 'is for the cluster "other"', 'STARLING_CLUSTER'],
    ['of another node', { uris: [`spiffe://${cluster}/node/${'cd'.repeat(32)}`] }, 'names the node', nodeId],
  ])('for a leaf %s', async (_, changes, error, word) => {
    await writeGoodFiles(changes);
    await expectCertificateError(error, word, join(certificateDir, 'tls.crt'));
  });

  it('for a leaf of another authority, or without its intermediate', async () => {
    await writeGoodFiles();
    writeRoot('root.crt', (await createTestAuthority('stranger')).root);
    await expectCertificateError('does not chain to a trusted root (1 loaded)', 'CN=root');
    const between = await root.intermediate('between');
    writeRoot('root.crt', root.root);
    writeLeaf(await between.sign(signingRequest.signingRequestPem));
    await expectCertificateError(
      'does not chain to a trusted root (1 loaded)',
      'CN=between',
      'The file must also hold all intermediates',
    );
  });

  it('for a trust directory that has only the intermediate', async () => {
    const between = await root.intermediate('between');
    writeLeaf(await between.sign(signingRequest.signingRequestPem));
    writeRoot('ca.crt', between.root);
    await expectCertificateError('CN=between is an intermediate', 'self-signed root', 'add its root');
  });

  it('for a leaf that an expired intermediate has issued', async () => {
    await writeGoodFiles();
    const between = await root.intermediate('between', { notAfter: new Date(wallMs + 60_000) });
    wallMs += 1_800_000;
    writeLeaf((await between.sign(signingRequest.signingRequestPem, { notBefore: new Date(wallMs) })) + between.root);
    await expectCertificateError(`authority "CN=between" in ${join(certificateDir, 'tls.crt')} expired at`);
  });

  it('for an authority with name constraints, or with more authorities below it than its path length allows', async () => {
    await writeGoodFiles();
    const limited = await root.intermediate('limited', { nameConstraints: true });
    writeLeaf((await limited.sign(signingRequest.signingRequestPem)) + limited.root);
    await expectCertificateError('does not accept', 'name constraints', 'from another authority');
    const short = await root.intermediate('short', { pathLength: 0 });
    const below = await short.intermediate('below');
    writeLeaf((await below.sign(signingRequest.signingRequestPem)) + below.root + short.root);
    await expectCertificateError('does not accept', 'path length');
  });

  it('for the key of another leaf, an RSA key, or no key', async () => {
    const leaf = await writeGoodFiles();
    writeLeaf(leaf, (await makeSigningRequest(uri)).keyPem);
    await expectCertificateError('tls.key is not the key of the certificate', 'tls.crt');
    writeLeaf(
      leaf,
      generateKeyPairSync('rsa', { modulusLength: 2_048 })
        .privateKey.export({ type: 'pkcs8', format: 'pem' })
        .toString(),
    );
    await expectCertificateError('is of the type rsa', 'P-256');
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-384' });
    writeLeaf(leaf, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
    await expectCertificateError('ECDSA on the curve P-384', 'P-256');
    writeLeaf(leaf, leaf);
    await expectCertificateError('tls.key holds no private key');
    rmSync(join(certificateDir, 'tls.key'));
    await expectCertificateError('tls.key does not exist', 'STARLING_CERTIFICATE_DIR');
  });

  it.each(unusable)('for a leaf %s, which a TLS library refuses', async (_, spoil) => {
    await writeGoodFiles();
    await spoil();
    await expectCertificateError(`${join(certificateDir, 'tls.crt')} cannot be used`, 'Issue it');
  });

  it('for a file that holds no certificate', async () => {
    const leaf = await writeGoodFiles();
    for (const text of ['', 'hello', signingRequest.keyPem, leaf.replace('MII', 'AAA')]) {
      writeLeaf(text);
      await expectCertificateError('tls.crt contains no valid PEM certificate');
    }
    writeLeaf(leaf + 'x'.repeat(300_000));
    await expectCertificateError('tls.crt is too large');
  });
});

describe('the test of the next start', () => {
  it('gives the error of a start while the files are unusable', async () => {
    await writeGoodFiles();
    const source = await open();
    const [former, next] = [await root.intermediate('former'), await root.intermediate('next')];
    const leaf = await next.sign(signingRequest.signingRequestPem);
    writeLeaf(leaf + former.root);
    await source.refresh();
    expect(source.startError()).toContain('tls.crt does not chain');
    await expect(open()).rejects.toThrow(source.startError() ?? '');
    writeLeaf(leaf + next.root);
    await source.refresh();
    expect(source.startError()).toBeNull();
  });

  it('fails for expired files beside a valid certificate, but not for the expiry of the certificate in use', async () => {
    const leaf = await writeGoodFiles();
    const source = await open();
    await writeGoodFiles({ notAfter: new Date(wallMs - 2_000) });
    await source.refresh();
    expect(source.startError()).toContain('tls.crt expired at');
    writeLeaf(leaf);
    wallMs += 2 * 3_600_000;
    await source.refresh();
    expect(source.startError()).toBeNull();
  });
});

describe('refresh', () => {
  it('keeps the certificates while the files are the same', async () => {
    await writeGoodFiles();
    const source = await open();
    const before = source.current();
    expect(await source.refresh()).toEqual({ type: 'unchanged' });
    expect(source.current()).toBe(before);
  });

  it('notices a renewed leaf by the status of its file', async () => {
    // Files count as settled only some seconds after their last change.
    const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 10_000);
    onTestFinished(() => clock.mockRestore());
    await writeGoodFiles();
    const source = await open();
    expect(await source.refresh()).toEqual({ type: 'unchanged' });
    writeLeaf(await root.sign(signingRequest.signingRequestPem));
    expect(await source.refresh()).toMatchObject({ type: 'changed', leafRenewed: true });
  });

  it('uses a renewed leaf', async () => {
    await writeGoodFiles();
    const source = await open();
    const before = source.current();
    await writeGoodFiles();
    expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: true, trustChanged: false });
    expect(source.current().fingerprint).not.toEqual(before.fingerprint);
    expect(source.current().credential).not.toEqual(before.credential);
  });

  it('adds a root, and removes one that the leaf does not need', async () => {
    await writeGoodFiles();
    const source = await open();
    writeRoot('next.crt', (await createTestAuthority('next')).root);
    expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: false, trustChanged: true });
    expect(source.current().roots.fingerprints).toHaveLength(2);
    rmSync(join(trustDir, 'next.crt'));
    expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: false, trustChanged: true });
    expect(source.current().roots.fingerprints).toHaveLength(1);
  });

  it('reports files that do not fit together, keeps the last good ones, and uses the next good ones', async () => {
    await writeGoodFiles();
    const source = await open();
    const before = source.current();
    const next = await createTestAuthority('next');
    writeRoot('root.crt', next.root);
    expect(await source.refresh()).toMatchObject({
      type: 'failed',
      error: { message: expect.stringContaining('does not chain') },
    });
    expect(source.current()).toBe(before);
    writeLeaf(await next.sign(signingRequest.signingRequestPem));
    expect(await source.refresh()).toEqual({ type: 'changed', leafRenewed: true, trustChanged: true });
    writeLeaf('half a cert');
    expect(await source.refresh()).toMatchObject({
      type: 'failed',
      error: { message: expect.stringContaining('contains no valid PEM certificate') },
    });
    rmSync(certificateDir, { recursive: true });
    expect(await source.refresh()).toMatchObject({
      type: 'failed',
      error: { message: expect.stringContaining('does not exist') },
    });
    expect(source.current().uri).toBe(uri);
  });

  it.each(unusable)('reports a leaf %s and does not use it', async (_, spoil) => {
    await writeGoodFiles();
    const source = await open();
    const before = source.current();
    await spoil();
    expect(await source.refresh()).toMatchObject({
      type: 'failed',
      error: { name: 'CertificateError', message: expect.stringContaining('cannot be used') },
    });
    expect(source.current()).toBe(before);
  });

  it('reports any other exception', async () => {
    await writeGoodFiles();
    let clock = () => wallMs;
    const source = await openFilesSource({
      certificateDir,
      trustDir,
      cluster,
      nodeId,
      wallMs: () => clock(),
      checkQuicCertificates,
    });
    clock = () => {
      throw new Error('no clock');
    };
    expect(await source.refresh()).toMatchObject({
      type: 'failed',
      error: { name: 'CertificateError', message: expect.stringContaining('no clock') },
    });
  });

  it('starts with an expired leaf, takes a renewed one, and does not go back', async () => {
    const expired = { notAfter: new Date(Date.now() - 2_000) };
    await writeGoodFiles(expired);
    const source = await open();
    expect(source.current().notAfterMs).toBeLessThan(wallMs);
    await writeGoodFiles();
    expect(await source.refresh()).toMatchObject({ type: 'changed', leafRenewed: true });
    await writeGoodFiles(expired);
    expect(await source.refresh()).toMatchObject({ type: 'failed' });
    expect(source.current().notAfterMs).toBeGreaterThan(wallMs);
  });

  it('reports that the leaf has expired', async () => {
    await writeGoodFiles();
    const source = await open();
    wallMs += 2 * 3_600_000;
    expect(await source.refresh()).toMatchObject({
      type: 'failed',
      error: { message: expect.stringContaining('expired at') },
    });
  });

  it('never combines a leaf and a key from two versions of a Kubernetes volume', async () => {
    const leaf = await root.sign(signingRequest.signingRequestPem);
    const publish = (version: string, chainPem: string, keyPem: string) => {
      const data = join(certificateDir, version);
      mkdirSync(data);
      writeFileSync(join(data, 'tls.crt'), chainPem);
      writeFileSync(join(data, 'tls.key'), keyPem);
      symlinkSync(version, join(certificateDir, '..data_tmp'));
      const before = version === '..1' ? null : readlinkSync(join(certificateDir, '..data'));
      renameSync(join(certificateDir, '..data_tmp'), join(certificateDir, '..data'));
      if (before !== null) rmSync(join(certificateDir, before), { recursive: true });
    };
    publish('..1', leaf, signingRequest.keyPem);
    for (const name of ['tls.crt', 'tls.key']) symlinkSync(join('..data', name), join(certificateDir, name));
    writeRoot('root.crt', root.root);
    const source = await open();
    for (let version = 2; version < 6; version++) {
      const next = await makeSigningRequest(uri);
      const renewed = await root.sign(next.signingRequestPem);
      const refreshed = source.refresh();
      publish(`..${version}`, renewed, next.keyPem);
      // Either the old set or the new one: never a leaf of one and the key of the other.
      expect(['unchanged', 'changed']).toContain((await refreshed).type);
      await source.refresh();
      expect(source.current().chainPem).toBe(new X509Certificate(renewed).toString());
    }
  });
});
