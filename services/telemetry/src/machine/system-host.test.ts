import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isLinux, linuxSkipReason } from '../../../../test/support/linux-only.ts';
import { openSystemHost } from './system-host.ts';

it.runIf(isLinux)(`a file below a trusted folder is opened only without a link${linuxSkipReason}`, async () => {
  const root = mkdtempSync(join(tmpdir(), 'starling-links-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'disk/shop'), { recursive: true });
  writeFileSync(join(root, 'disk/shop/a.log'), '');
  symlinkSync('disk', join(root, 'log'));
  symlinkSync('shop', join(root, 'disk/other'));
  symlinkSync('a.log', join(root, 'disk/shop/b.log'));
  const open = (path: string): Promise<unknown> =>
    openSystemHost()
      .openFile(join(root, 'log', path), join(root, 'log'))
      .then(
        (file) => file.close(),
        (error: NodeJS.ErrnoException) => error.code,
      );
  expect(await Promise.all(['shop/a.log', 'shop/b.log', 'other/a.log'].map(open))).toEqual([
    undefined,
    'ELOOP',
    'ELOOP',
  ]);
});

it('a missing file or folder is found as soon as it appears', () => {
  const root = mkdtempSync(join(tmpdir(), 'starling-missing-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const host = openSystemHost();
  const folder = join(root, 'zfs');
  const file = join(folder, 'state');
  for (let attempt = 0; attempt < 2; attempt++) {
    expect(() => host.list(folder)).toThrow(expect.objectContaining({ code: 'ENOENT', path: folder }));
    expect(() => host.read(file)).toThrow(expect.objectContaining({ code: 'ENOENT', path: file }));
  }
  mkdirSync(folder);
  writeFileSync(file, 'ONLINE');
  expect([host.list(folder), host.read(file)]).toEqual([['state'], 'ONLINE']);
});

it('a program that writes too much keeps the start of its output, if the caller asks for that', async () => {
  expect(await openSystemHost().run('seq', ['100000'], 8)).toBe('1\n2\n3\n4');
});
