import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createTestAuthority, type IssuedLeaf, type TestAuthority } from '../../../../test/support/authority.ts';
import { checkCertificates } from './certificates.ts';
import { type CertificatePaths, readCertificateFiles, readRoots } from './certificate-files.ts';

let root: TestAuthority;
let leaf: IssuedLeaf;
let folder: string;
let places: CertificatePaths;

beforeAll(async () => {
  root = await createTestAuthority('root');
  leaf = await root.issue(['spiffe://starling/gateway/g']);
});

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'starling-files-'));
  places = { certificateDir: join(folder, 'certificate'), trustDir: join(folder, 'trust') };
  mkdirSync(places.certificateDir);
  mkdirSync(places.trustDir);
  put('certificate/tls.crt', leaf.cert);
  put('certificate/tls.key', leaf.key);
  put('trust/ca.crt', root.root);
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

function put(name: string, text: string): void {
  writeFileSync(join(folder, name), text);
}

describe('certificates as people save them', () => {
  const load = async (paths = places) => {
    const files = await readCertificateFiles(paths);
    const { chainPem, keyPem, rootsPem } = checkCertificates(files.leaf, files.roots, {
      cluster: 'starling',
      nodeId: null,
    });
    return { chainPem, keyPem, rootsPem };
  };

  it.each([
    ['a byte order mark and CRLF', (pem: string) => Buffer.from(`\ufeff${pem.replaceAll('\n', '\r\n')}`)],
    ['UTF-16', (pem: string) => Buffer.from(`\ufeff${pem}`, 'utf16le')],
    ['indented and empty lines', (pem: string) => Buffer.from(pem.replaceAll(/^/gm, '\n  '))],
  ])('are the same with %s', async (_what, save) => {
    const clean = await load();
    writeFileSync(join(places.certificateDir, 'tls.crt'), save(leaf.cert));
    writeFileSync(join(places.certificateDir, 'tls.key'), save(leaf.key));
    writeFileSync(join(places.trustDir, 'ca.crt'), save(root.root));
    expect(await load()).toEqual(clean);
  });

  it('are the same in any order, and in one directory with the root', async () => {
    const upper = await root.intermediate('upper');
    const lower = await upper.intermediate('lower');
    const { cert, key } = await lower.issue(['spiffe://starling/gateway/g']);
    put('certificate/tls.key', key);
    put('certificate/tls.crt', cert + lower.root + upper.root);
    const clean = await load();
    expect(clean.chainPem.match(/BEGIN/g)).toHaveLength(3);
    put('certificate/tls.crt', root.root + upper.root + cert + lower.root + lower.root);
    expect(await load()).toEqual(clean);
    const together = { ...places, trustDir: places.certificateDir };
    await expect(load(together)).rejects.toThrow('holds tls.crt, but no root');
    put('certificate/ca.crt', root.root);
    put('certificate/key.pem', key);
    expect(await load(together)).toEqual(clean);
  });
});

describe('readCertificateFiles and readRoots', () => {
  it('return the files unchanged, and each root once', async () => {
    put('trust/again.pem', root.root);
    put('trust/.hidden.pem', 'not read');
    const files = await readCertificateFiles(places);
    expect(files.leaf).toMatchObject({ leafPem: leaf.cert, keyPem: leaf.key });
    expect(files.roots.certificates).toHaveLength(1);
    expect((await readRoots(places.trustDir)).certificates).toHaveLength(1);
  });

  it.each<readonly [string, () => unknown, string]>([
    ['a pipe without a writer', () => spawnSync('mkfifo', [join(places.trustDir, 'old.pem')]), 'old.pem is not a file'],
    ['a directory', () => mkdirSync(join(places.trustDir, 'dir.pem')), 'dir.pem is not a file'],
    ['a file that is too large', () => put('trust/long.pem', 'x'.repeat(300_000)), 'long.pem is too large'],
    [
      'more than 64 files',
      () => Array.from({ length: 65 }, (_, i) => put(`trust/${i}.pem`, root.root)),
      'more than 64',
    ],
  ])('reject %s at once', async (_, spoil, word) => {
    spoil();
    await expect(readCertificateFiles(places)).rejects.toMatchObject({
      name: 'CertificateError',
      message: expect.stringContaining(word),
    });
  });

  it('reject roots that are leaves, no certificates, or missing', async () => {
    const expectCertificateError = (text: string) => expect(readRoots(places.trustDir)).rejects.toThrow(text);
    put('trust/leaf.pem', leaf.cert);
    await expectCertificateError('leaf.pem contains a certificate that is not a CA (CA:TRUE is missing)');
    put('trust/leaf.pem', leaf.key);
    await expectCertificateError('leaf.pem contains no valid PEM certificate');
    rmSync(places.trustDir, { recursive: true });
    await expectCertificateError('does not exist. Create it, or correct STARLING_TRUST_DIR');
    mkdirSync(places.trustDir);
    put('trust/root.txt', root.root);
    await expectCertificateError('holds no *.crt and no *.pem');
  });

  it('reject more roots than a trust record can hold', async () => {
    const many = await Promise.all(Array.from({ length: 17 }, (_, i) => createTestAuthority(`root ${i}`)));
    put(
      'trust/ca.crt',
      many
        .slice(1)
        .map((one) => one.root)
        .join(''),
    );
    expect((await readRoots(places.trustDir)).certificates).toHaveLength(16);
    put('trust/ca.crt', many.map((one) => one.root).join(''));
    await expect(readRoots(places.trustDir)).rejects.toThrow('17 certificates, more than 16');
  });
});
