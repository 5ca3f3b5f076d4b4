/** `replace-root` and the renewal of a gateway, with folders in place of hosts, and calls in place of ssh. */
import { X509Certificate } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Policy, readPolicy } from '@starling/monitor/policy';
import { parseCertificates } from '@starling/runtime/certificates';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { ApiClient } from '../api-client.ts';
import { main } from '../main.ts';
import { signPolicy } from '../monitor/policy/applying.ts';
import { planFile } from '../monitor/policy/removed-items.ts';
import { CommandError } from '../usage.ts';
import { HostFolder } from './host-folder.ts';
import { checkInvitation, installInvitation, prepareKey } from './install.ts';
import { parseInvitation } from './invitation.ts';
import { makeInvitation } from './keyed-invitation.ts';
import { OperatorFolder } from './operator-folder.ts';
import { type HostAccess, knownHostsOf, renewRoot, replaceOnHosts, rootOf } from './root-replacement.ts';
import { applyRootStep, operatorKeysOf, parseRootStep, shortFingerprintOf } from './root-steps.ts';

const names = ['web-1', 'web-2'];
const dayMs = 86_400_000;
let scratch = '';
let folder: OperatorFolder;
/** The policy of each node. */
let policies: Map<string, { text: string; entry: string; lapsedSince?: string }>;

const hostOf = (name: string): HostFolder => new HostFolder(join(scratch, name));
const rootsOf = (name: string): X509Certificate[] => parseCertificates(hostOf(name).roots()) ?? [];
const leafOf = (name: string, kind = 'certificate'): X509Certificate =>
  new X509Certificate(readFileSync(hostOf(name).file(kind, 'tls.crt')));

function install(name: string, text: string, newRoot?: string): void {
  const invitation = checkInvitation(hostOf(name), parseInvitation(text, 'it'), Date.now(), newRoot);
  installInvitation(hostOf(name), invitation, { group: null, defaults: {} });
}

async function starling(...args: string[]): Promise<{ code: number; output: string }> {
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockReturnValue(true));
  const code = await main([...args, '--dir', folder.path]);
  const output = spies.flatMap((spy) => spy.mock.calls.map(([text]) => String(text))).join('');
  for (const spy of spies) spy.mockRestore();
  return { code, output };
}

const access: HostAccess = {
  async sendStep(name, step) {
    const ask = async (route: string, query?: { entry: string }): Promise<object> => {
      if (route === 'applyPolicy') policies.set(name, { text: policies.get(name)!.text, entry: query!.entry });
      if (route === 'listNodes') return { nodes: [name, 'db-1'].map((one) => ({ name: one, state: 'alive' })) };
      return { source: 'signed', ...policies.get(name) };
    };
    return JSON.stringify(await applyRootStep(hostOf(name), parseRootStep(step), { ask } as unknown as ApiClient));
  },
  requestKeys: async (name, hasPage) =>
    (hasPage ? (['node', 'gateway'] as const) : (['node'] as const)).map((program) =>
      Buffer.from(prepareKey(hostOf(name), program), 'base64'),
    ),
  async join(name, invitation) {
    install(name, invitation);
    // No host may ever have a certificate that another host does not trust.
    for (const [holder, peer] of [names, names.toReversed()])
      expect(rootsOf(peer!).some((root) => leafOf(holder!).checkIssued(root))).toBe(true);
  },
  waitForTrust: async () => undefined,
};

function expectOnlyRootOf(operator: OperatorFolder): void {
  for (const name of names) {
    expect(rootsOf(name).map(String)).toEqual([String(rootOf(operator))]);
    expect(leafOf(name).checkIssued(rootOf(operator))).toBe(true);
  }
  expect(leafOf('web-1', 'page').checkIssued(rootOf(operator))).toBe(true);
}

/** Makes a folder that knows nothing of the first one, and replaces the root with it. */
async function replaceLostFolder(): Promise<{
  next: OperatorFolder;
  result: Awaited<ReturnType<typeof replaceOnHosts>>;
}> {
  const next = new OperatorFolder(join(scratch, 'next'));
  await next.create('starling', ['web-1:9740']);
  const hosts = names.map((name) => ({ name, destination: name, hasPage: undefined, isSender: false, days: Infinity }));
  return { next, result: await replaceOnHosts(next, hosts, access) };
}

beforeEach(async () => {
  scratch = mkdtempSync(join(tmpdir(), 'starling-root-'));
  folder = new OperatorFolder(join(scratch, 'operator'));
  await folder.create('starling', ['web-1:9740']);
  const text = 'checks: { shop: { url: "http://shop.example/" } }\n';
  const policy = ((await readPolicy(text)) as { value: Policy }).value;
  const entry = signPolicy(policy, null, folder, Date.now(), [{ noun: 'check', name: 'shop' }]);
  policies = new Map(names.map((name) => [name, { text, entry }]));
  for (const name of names) {
    const order = { name, labels: 'zone=a', days: Infinity, notify: 'http://chat.example/' };
    install(name, await makeInvitation(folder, order, name === 'web-1'));
  }
});

afterEach(() => {
  vi.useRealTimers();
  rmSync(scratch, { recursive: true });
});

const hostsOverSsh = () => knownHostsOf(folder, Date.now()).map((host) => ({ ...host, destination: host.name }));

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

it('after the loss of the folder, the new operator key signs the policy before the old keys go', async () => {
  const { next, result } = await replaceLostFolder();
  expect(result).toMatchObject({ problems: [], isPolicyCarried: true });
  expectOnlyRootOf(next);
  for (const name of names) expect(operatorKeysOf(hostOf(name))).toEqual(next.network().operatorKeys);
  const empty = ((await readPolicy('{}')) as { value: Policy }).value;
  const planned = await planFile(empty, policies.get('web-1')!, { force: false, 'dry-run': false, dir: next.path });
  expect(planned.keptNotice).toContain('keeps the check shop');
});

it('a policy that only one host has is not signed, and the hosts keep the keys that their policies need', async () => {
  policies.set('web-1', { ...policies.get('web-1')!, text: 'checks: {}\n' });
  const { result } = await replaceLostFolder();
  expect(result).toMatchObject({ isPolicyCarried: false, problems: [{ name: 'web-1' }, { name: 'web-2' }] });
  expect(operatorKeysOf(hostOf('web-2'))).toEqual(expect.arrayContaining([...folder.network().operatorKeys]));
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

it('a policy whose key the owner has removed is not signed again', async () => {
  const thief = new OperatorFolder(join(scratch, 'thief'));
  await thief.create('starling', ['web-1:9740']);
  const text = 'checks: {}\n';
  const entry = signPolicy(((await readPolicy(text)) as { value: Policy }).value, null, thief, Date.now());
  policies = new Map(names.map((name) => [name, { text, entry, lapsedSince: new Date().toISOString() }]));
  await renewRoot(folder, Date.now());
  expect(await replaceOnHosts(folder, hostsOverSsh(), access)).toMatchObject({ isPolicyCarried: false, problems: [] });
  expect(policies.get('web-1')?.entry).toBe(entry);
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
