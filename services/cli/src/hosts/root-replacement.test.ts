/** `replace-root` and the renewal of a gateway. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { main } from '../main.ts';
import { CommandError } from '../usage.ts';
import {
  access,
  expectOnlyRootOf,
  folder,
  hostOf,
  hostsOverSsh,
  install,
  leafOf,
  names,
  rootsOf,
  useHosts,
} from './root-replacement.fixture.ts';
import { type HostAccess, renewRoot, replaceOnHosts, rootOf } from './root-replacement.ts';
import { operatorKeysOf, shortFingerprintOf } from './root-steps.ts';

const dayMs = 86_400_000;

useHosts();

async function starling(...args: string[]): Promise<{ code: number; output: string }> {
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockReturnValue(true));
  const code = await main([...args, '--dir', folder.path]);
  const output = spies.flatMap((spy) => spy.mock.calls.map(([text]) => String(text))).join('');
  for (const spy of spies) spy.mockRestore();
  return { code, output };
}

it('a root that ends is replaced on all hosts, which keep their settings and the operator keys', async () => {
  const before = names.map((name) => hostOf(name).variables('node'));
  await renewRoot(folder, Date.now());
  const result = await replaceOnHosts(folder, hostsOverSsh(), access);
  expect(result).toEqual({ replaced: names, invited: [], problems: [], running: ['db-1'], isPolicyCarried: false });
  expectOnlyRootOf(folder);
  expect(names.map((name) => hostOf(name).variables('node'))).toEqual(before);
  expect(folder.admittedHosts(Date.now()).map(({ isSender }) => isSender)).toEqual([true, true]);
});

it('all hosts keep the old root while one of them has no new certificate', async () => {
  await renewRoot(folder, Date.now());
  const join: HostAccess['join'] = (name, text) =>
    name === 'web-2' ? Promise.reject(new CommandError('The disk is full.')) : access.join(name, text);
  const { problems } = await replaceOnHosts(folder, hostsOverSsh(), { ...access, join });
  expect(problems).toEqual([
    { name: 'web-2', reason: 'The disk is full.' },
    { name: 'web-1', reason: expect.stringContaining('still trusts the old root') },
  ]);
  expect(rootsOf('web-1').some((root) => leafOf('web-2').checkIssued(root))).toBe(true);
});

it('a root that has ended is replaced through files, which a host takes only with the fingerprint', async () => {
  await starling('invite', 'guest', '--days', '1');
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_651 * dayMs });
  expect(await starling('invite', 'web-1')).toMatchObject({ code: 1, output: expect.stringContaining('replace-root') });
  const { code, output } = await starling('replace-root');
  const fingerprint = shortFingerprintOf(rootOf(folder));
  expect([code, output]).toEqual([3, expect.stringContaining(`--new-root ${fingerprint}`)]);
  expect(existsSync(folder.file('pending', 'guest.invitation'))).toBe(false);
  for (const name of names) {
    const text = readFileSync(folder.file('pending', `${name}.invitation`), 'utf8');
    expect(() => install(name, text)).toThrow(/^(?!.*leave).*--new-root/);
    for (const wrong of ['', fingerprint.slice(0, 8), '0'.repeat(32)])
      expect(() => install(name, text, wrong)).toThrow('does not have the fingerprint');
    install(name, text, rootOf(folder).fingerprint256);
  }
  expectOnlyRootOf(folder);
});

it('a host that takes the root of a new folder from a file keeps the keys that signed its policy', async () => {
  const { operatorKeys } = folder.network();
  rmSync(folder.path, { recursive: true });
  expect(await starling('replace-root')).toMatchObject({ code: 2, output: expect.stringContaining('--hosts') });
  expect(await starling('replace-root', '--hosts', 'web-2', '--seeds', 'web-1')).toMatchObject({ code: 3 });
  const text = readFileSync(folder.file('pending', 'web-2.invitation'), 'utf8');
  install('web-2', text, shortFingerprintOf(rootOf(folder)));
  expect(operatorKeysOf(hostOf('web-2'))).toEqual([...folder.network().operatorKeys, ...operatorKeys]);
});

it('a new invitation renews the gateway of a host, but brings no removed gateway back', async () => {
  const before = leafOf('web-1', 'page').fingerprint256;
  install('web-1', (await starling('invite', 'web-1')).output);
  expect(leafOf('web-1', 'page').fingerprint256).not.toBe(before);
  expect(hostOf('web-1').settings('node')['STARLING_PAGE_CERTIFICATE']).toBe(hostOf('web-1').file('page', 'tls.crt'));
  rmSync(hostOf('web-1').settingsFile('gateway'));
  install('web-1', (await starling('invite', 'web-1')).output);
  expect(hostOf('web-1').has('gateway')).toBe(false);
});

it('a gateway that the folder does not know is named, because it keeps the old certificate', async () => {
  await renewRoot(folder, Date.now());
  const hosts = hostsOverSsh().map((host) => ({ ...host, hasPage: false }));
  const { problems } = await replaceOnHosts(folder, hosts, access);
  expect(problems).toEqual([{ name: 'web-1', reason: expect.stringContaining('--page') }]);
});

it('the command for a lost folder can be repeated, but changes neither the seeds nor the network', async () => {
  rmSync(folder.path, { recursive: true });
  const codeWith = async (...flags: string[]): Promise<number> =>
    (await starling('replace-root', '--hosts', 'web-2', ...flags)).code;
  expect(await codeWith('--seeds', 'web-1', '--cluster', 'shop')).toBe(3);
  expect(await codeWith('--seeds', 'web-1', '--cluster', 'shop')).toBe(3);
  expect([await codeWith('--seeds', 'web-9'), await codeWith('--cluster', 'blog')]).toEqual([2, 2]);
});

it('a renamed host takes the invitation of the name in its certificate, and keeps its new name', async () => {
  const file = hostOf('web-2').settingsFile('node');
  writeFileSync(file, readFileSync(file, 'utf8').replace('STARLING_NAME=web-2', 'STARLING_NAME=db-1'));
  await renewRoot(folder, Date.now());
  expect(await replaceOnHosts(folder, hostsOverSsh(), access)).toMatchObject({ replaced: names, problems: [] });
  const { output } = await starling('replace-root');
  expect(output).toContain('No node answers, so only the folder is known');
  const invitationOf = (name: string): string => readFileSync(folder.file('pending', `${name}.invitation`), 'utf8');
  const fingerprint = shortFingerprintOf(rootOf(folder));
  expect(() => install('web-2', invitationOf('web-1'), fingerprint)).toThrow('is for web-1, but this host is db-1');
  install('web-2', invitationOf('web-2'), fingerprint);
  expect(hostOf('web-2').variables('node')['STARLING_NAME']).toBe('db-1');
});
