import { spawn, spawnSync } from 'node:child_process';
import { createPublicKey, generateKeyPairSync, verify } from 'node:crypto';
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'vite';
import { afterAll, afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { lockDirectory } from './data-directory.ts';
import { type Identity, openIdentity } from './identity.ts';
import type { IdentityErrorCode } from './identity-error.ts';

let folder: string;
let dataDir: string;
const opened: Identity[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'starling-identity-'));
  dataDir = join(folder, 'starling');
});

afterEach(async () => {
  for (const identity of opened.splice(0)) await identity.release();
  rmSync(folder, { recursive: true, force: true });
});

async function start(): Promise<Identity> {
  const identity = await openIdentity(dataDir);
  opened.push(identity);
  return identity;
}

async function startAndRelease(): Promise<Identity> {
  const identity = await openIdentity(dataDir);
  await identity.release();
  return identity;
}

const keyPath = () => join(dataDir, 'identity.key');
const incarnationPath = () => join(dataDir, 'incarnation');

async function expectIdentityError(code: IdentityErrorCode, ...words: string[]): Promise<void> {
  const error = await openIdentity(dataDir).then(
    () => null,
    (cause: unknown) => cause,
  );
  expect(error).toMatchObject({ name: 'IdentityError', code });
  for (const word of words) expect((error as Error).message).toContain(word);
}

describe('the first start', () => {
  it('creates a key that only the owner can read, and incarnation 1', async () => {
    const identity = await start();
    expect(identity.incarnation).toBe(1);
    expect(statSync(keyPath()).mode & 0o777).toBe(0o600);
    expect(statSync(dataDir).mode & 0o777).toBe(0o700);
    expect(readFileSync(incarnationPath(), 'utf8')).toBe('1\n');
  });

  it('signs with the key whose public half is the node id', async () => {
    const identity = await start();
    const message = Buffer.from('to be signed');
    const x = Buffer.from(identity.nodeId, 'hex').toString('base64url');
    expect(
      verify(
        null,
        message,
        createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' }),
        identity.sign(message),
      ),
    ).toBe(true);
  });
});

describe('a data directory with missing parents', () => {
  it('is created with its parents, accessible to the owner only', async () => {
    dataDir = join(folder, 'a', 'b', 'c');
    await start();
    for (const path of ['a', 'a/b', 'a/b/c']) expect(statSync(join(folder, path)).mode & 0o777).toBe(0o700);
  });
});

describe('a later start', () => {
  it('keeps the node id and increments the incarnation', async () => {
    const first = await startAndRelease();
    const second = await startAndRelease();
    expect(second).toMatchObject({ nodeId: first.nodeId, incarnation: 2 });
    expect(readFileSync(incarnationPath(), 'utf8')).toBe('2\n');
  });

  it('continues after the greatest incarnation that was persisted', async () => {
    const identity = await start();
    await Promise.all([identity.persistIncarnation(9), identity.persistIncarnation(7), identity.persistIncarnation(8)]);
    await identity.persistIncarnation(3);
    await identity.release();
    expect((await startAndRelease()).incarnation).toBe(10);
  });

  it('keeps the old incarnation when the new one cannot be written', async () => {
    const identity = await start();
    mkdirSync(`${incarnationPath()}.new`);
    await expect(identity.persistIncarnation(5)).rejects.toMatchObject({
      code: 'unwritable',
      message: expect.stringContaining(incarnationPath()),
    });
    expect(readFileSync(incarnationPath(), 'utf8')).toBe('1\n');
    rmSync(`${incarnationPath()}.new`, { recursive: true });
    await identity.persistIncarnation(5);
    expect(readFileSync(incarnationPath(), 'utf8')).toBe('5\n');
  });

  it('ignores temporary files of a process that died while writing', async () => {
    const first = await startAndRelease();
    writeFileSync(`${keyPath()}.new`, '-----BEGIN PRIV');
    writeFileSync(`${incarnationPath()}.new`, '');
    expect(await startAndRelease()).toMatchObject({ nodeId: first.nodeId, incarnation: 2 });
    expect(readdirSync(dataDir).sort()).toEqual(['identity.key', 'identity.key.new', 'incarnation']);
  });

  it('creates the key when the first start died after writing the incarnation', async () => {
    mkdirSync(dataDir);
    writeFileSync(incarnationPath(), '1\n');
    expect((await startAndRelease()).incarnation).toBe(2);
    expect(readdirSync(dataDir).sort()).toEqual(['identity.key', 'incarnation']);
  });
});

describe('openIdentity refuses, and does not change,', () => {
  const pem = (type: 'ed25519' | 'x25519' = 'ed25519') =>
    generateKeyPairSync(type as 'ed25519')
      .privateKey.export({ type: 'pkcs8', format: 'pem' })
      .toString();

  it.each([
    ['an empty key', '', 'damaged'],
    ['a truncated key', pem().slice(0, 60), 'damaged'],
    ['a text that is not a key', 'hello', 'damaged'],
    ['a key of another type', pem('x25519'), 'x25519'],
    [
      'a public key',
      createPublicKey(pem()).export({ type: 'spki', format: 'pem' }).toString(),
      'damaged or not a private key',
    ],
  ])('%s', async (_, text, word) => {
    await startAndRelease();
    writeFileSync(keyPath(), text);
    await expectIdentityError('not-a-key', keyPath(), word, 'Restore it');
    expect(readFileSync(keyPath(), 'utf8')).toBe(text);
  });

  it.each(['', '\0\0\0'])('the incarnation %j, as a power cut leaves it, is replaced by the time', async (text) => {
    const { nodeId } = await startAndRelease();
    writeFileSync(incarnationPath(), text);
    const beforeMs = Date.now();
    const identity = await start();
    expect(identity.nodeId).toBe(nodeId);
    expect(identity.incarnation).toBeGreaterThan(beforeMs);
    expect(readFileSync(incarnationPath(), 'utf8')).toBe(`${identity.incarnation}\n`);
  });

  it.each([
    ['12', 'the beginning of a number'],
    ['-1\n', 'negative'],
    ['9007199254740991\n', 'without a successor'],
    ['\0\0\0\n', 'zeroes'],
  ])('incarnation %j (%s)', async (text) => {
    await startAndRelease();
    writeFileSync(incarnationPath(), text);
    await expectIdentityError('corrupt-incarnation', incarnationPath(), 'Write a number');
    expect(readFileSync(incarnationPath(), 'utf8')).toBe(text);
  });

  it('a key without an incarnation', async () => {
    await startAndRelease();
    rmSync(incarnationPath());
    await expectIdentityError('missing-incarnation', incarnationPath(), 'Restore it');
    expect(existsSync(incarnationPath())).toBe(false);
  });

  it.each([0o640, 0o604, 0o660])('a key of mode %o', async (mode) => {
    await startAndRelease();
    chmodSync(keyPath(), mode);
    await expectIdentityError('exposed', keyPath(), 'chmod 600', mode.toString(8));
  });

  it('a directory or a large file in place of the key', async () => {
    await startAndRelease();
    rmSync(keyPath());
    mkdirSync(keyPath());
    await expectIdentityError('unreadable', keyPath());
    rmSync(keyPath(), { recursive: true });
    writeFileSync(keyPath(), 'x'.repeat(20_000), { mode: 0o600 });
    await expectIdentityError('unreadable', keyPath(), '20000 bytes');
  });

  it('a file in place of the directory', async () => {
    writeFileSync(dataDir, '');
    await expectIdentityError('unwritable', dataDir, 'a part of the path is a file', 'STARLING_DATA_DIR');
  });

  it('a broken link in place of the directory, or above it', async () => {
    const link = join(folder, 'link');
    symlinkSync(join(folder, 'gone', 'starling'), link);
    for (dataDir of [link, join(link, 'starling')])
      await expectIdentityError('unwritable', dataDir, 'a broken link', 'STARLING_DATA_DIR');
  });

  it.runIf(process.getuid?.() === 0)('a key of another user', async () => {
    await startAndRelease();
    chownSync(keyPath(), 65_534, 65_534);
    await expectIdentityError('foreign-owner', keyPath(), 'user 65534', 'chown');
  });
});

describe('two processes with one data directory', () => {
  it('do not start until the first releases it', async () => {
    const first = await start();
    await expectIdentityError('in-use', dataDir, 'STARLING_DATA_DIR');
    expect(readFileSync(incarnationPath(), 'utf8')).toBe('1\n');
    await first.release();
    expect((await startAndRelease()).incarnation).toBe(2);
    expect(readdirSync(dataDir).sort()).toEqual(['identity.key', 'incarnation']);
  });

  it('do not both continue when they start at the same time', async () => {
    const starts = await Promise.allSettled(Array.from({ length: 8 }, () => start()));
    const refused = starts
      .filter((one) => one.status === 'rejected')
      .map((one) => (one.reason as { code: IdentityErrorCode }).code);
    expect(starts.length - refused.length).toBeLessThanOrEqual(1);
    expect(refused.every((code) => code === 'in-use')).toBe(true);
  });

  it.runIf(process.getuid?.() === 0)('are detected where no socket can be created', async (context) => {
    mkdirSync(dataDir);
    // An immutable directory refuses sockets with the same error as exFAT.
    if (spawnSync('chattr', ['+i', dataDir]).status !== 0)
      context.skip('this file system has no immutable directories');
    try {
      const release = await lockDirectory(dataDir);
      await expect(lockDirectory(dataDir)).rejects.toMatchObject({ code: 'in-use' });
      await release();
      await (
        await lockDirectory(dataDir)
      )();
    } finally {
      spawnSync('chattr', ['-i', dataDir]);
    }
  });

  it('are detected even if the path is long', async () => {
    dataDir = join(folder, 'd'.repeat(150));
    await start();
    await expectIdentityError('in-use');
  });
});

describe('a process that is killed at any moment', () => {
  const built = mkdtempSync(join(tmpdir(), 'starling-identity-built-'));
  afterAll(() => rmSync(built, { recursive: true, force: true }));

  it('neither damages its identity, nor reuses an incarnation, nor blocks the next process', async () => {
    await build({
      configFile: false,
      logLevel: 'silent',
      ssr: { noExternal: true },
      build: {
        ssr: join(import.meta.dirname, 'identity.ts'),
        outDir: built,
        emptyOutDir: false,
        rollupOptions: { output: { entryFileNames: 'identity.mjs' } },
      },
    });
    // Prints each incarnation once it is persisted.
    const program = `import { openIdentity } from ${JSON.stringify(join(built, 'identity.mjs'))};
      process.stdout.write('.');
      const identity = await openIdentity(process.argv[1]);
      for (let n = identity.incarnation; ; n++) { await identity.persistIncarnation(n); process.stdout.write(identity.nodeId + ' ' + n + '\\n'); }`;
    let last = 0;
    const names = new Set<string>();
    for (let round = 0; round < 12; round++) {
      const child = spawn(process.execPath, ['--input-type=module', '-e', program, dataDir], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      let output = '';
      child.stdout.on('data', (bytes: Buffer) => {
        output += bytes.toString();
        // Each round is killed after a different amount of output, so at a different point of a write.
        if (output.length > round * 40) child.kill('SIGKILL');
      });
      await new Promise((resolve) => child.once('close', resolve));
      const used = [...output.matchAll(/^\.?([0-9a-f]{64}) (\d+)$/gm)];
      for (const [, name = '', incarnation] of used) {
        names.add(name);
        expect(Number(incarnation)).toBeGreaterThan(last);
        last = Number(incarnation);
      }
    }
    expect(names.size).toBeLessThanOrEqual(1);
    const after = await start();
    expect(after.incarnation).toBeGreaterThan(last);
    expect([...names, after.nodeId].every((name) => name === after.nodeId)).toBe(true);
    // The claims of the killed processes are removed.
    expect(readdirSync(dataDir).filter((name) => name.startsWith('claim'))).toHaveLength(1);
  });
});

describe('the test of the next start', () => {
  it.each<readonly [string, () => void, string]>([
    ['a key that others may read', () => chmodSync(join(dataDir, 'identity.key'), 0o644), 'chmod 600'],
    ['a missing incarnation', () => rmSync(join(dataDir, 'incarnation')), 'incarnation is missing'],
    ['a missing data directory', () => rmSync(dataDir, { recursive: true }), 'identity.key is missing'],
  ])('finds %s, and changes no file', async (_, spoil, words) => {
    const { testStart } = await start();
    // Files of this age are read again only after a change.
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 60_000 });
    onTestFinished(() => void vi.useRealTimers());
    await testStart?.();
    expect(readFileSync(join(dataDir, 'incarnation'), 'utf8')).toBe('1\n');
    spoil();
    await expect(testStart?.()).rejects.toThrow(words);
  });
});
