import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { main } from '../main.ts';
import { HostFolder } from './host-folder.ts';
import { checkInvitation, installInvitation } from './install.ts';
import { makeLeafKey, publicKeyInfoOf } from './keys.ts';
import { OperatorFolder } from './operator-folder.ts';

async function init(folder: OperatorFolder, ...args: string[]): Promise<number> {
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockReturnValue(true));
  try {
    return await main(['init', '--dir', folder.path, ...args]);
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

async function admit(host: HostFolder, folder: OperatorFolder): Promise<void> {
  const key = makeLeafKey();
  const order = { name: 'web-1', labels: '', days: 1, nodeKey: publicKeyInfoOf(key), pageKey: null };
  const signed = await folder.invite(order);
  const invitation = checkInvitation(host, { ...signed, node: { ...signed.node, key } }, Date.now());
  installInvitation(host, invitation, { group: null, defaults: {} });
}

/** The host has joined from `old`, and trusts the root of `next` too. */
async function setUp(argsOfNext: (old: OperatorFolder) => string[], cluster = 'prod') {
  const scratch = mkdtempSync(join(tmpdir(), 'starling-install-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));
  const [old, next] = [new OperatorFolder(join(scratch, 'old')), new OperatorFolder(join(scratch, 'next'))];
  const [host, added] = [new HostFolder(join(scratch, 'host')), new HostFolder(join(scratch, 'added'))];
  await init(old, '--seeds', 'web-1', '--cluster', cluster);
  expect(await init(next, ...argsOfNext(old))).toBe(0);
  await admit(host, old);
  copyFileSync(next.file('ca.crt'), old.file('trust', 'new.crt'));
  await admit(host, old);
  return { old, next, host, added };
}

const replacing = (old: OperatorFolder) => ['--replaces', old.path];
const keysOf = (host: HostFolder) => host.variables('node')['STARLING_OPERATOR_KEYS']?.split(',');
const filesOf = (host: HostFolder) => [host.clientCertificate(), readFileSync(host.settingsFile('node'), 'utf8')];

describe('A host whose authority is replaced', () => {
  it('keeps the old operator keys as long as the old root, and so does a host that is added meanwhile', async () => {
    const { old, next, host, added } = await setUp(replacing);
    for (const one of [host, host, added]) {
      await admit(one, next);
      expect(one.variables('node')).toMatchObject({ STARLING_CLUSTER: 'prod', STARLING_SEEDS: 'web-1:9740' });
      expect(keysOf(one)).toEqual([...next.network().operatorKeys, ...old.network().operatorKeys]);
    }
    rmSync(next.file('trust', 'old.crt'));
    await admit(host, next);
    expect(keysOf(host)).toEqual(next.network().operatorKeys);
    expect(host.roots().trim()).toBe(readFileSync(next.file('ca.crt'), 'utf8').trim());
  });

  it('rejects an invitation with the old root but without the old operator keys', async () => {
    const { old, next, host } = await setUp(() => ['--seeds', 'web-1', '--cluster', 'prod']);
    copyFileSync(old.file('ca.crt'), next.file('trust', 'old.crt'));
    const before = filesOf(host);
    await expect(admit(host, next)).rejects.toThrow(/revoked hosts could return.*init --replaces/);
    expect(filesOf(host)).toEqual(before);
  });

  it('does not drop the old operator keys while it has another copy of the old root', async () => {
    const { old, next, host } = await setUp(replacing);
    await admit(host, next);
    copyFileSync(old.file('ca.crt'), host.file('trust', 'copy.pem'));
    rmSync(next.file('trust', 'old.crt'));
    await expect(admit(host, next)).rejects.toThrow(/revoked hosts could return.*delete that root/);
  });

  it.each(['prod', 'starling'])('rejects an invitation with another network name than %s', async (cluster) => {
    const { next, host } = await setUp(() => ['--seeds', 'web-1', '--cluster', 'other'], cluster);
    const file = host.settingsFile('node');
    writeFileSync(file, readFileSync(file, 'utf8').replace('STARLING_CLUSTER=starling\n', ''));
    const before = filesOf(host);
    await expect(admit(host, next)).rejects.toThrow(`for the network other, but this host is in ${cluster}`);
    expect(filesOf(host)).toEqual(before);
  });
});

it('A host drops an operator key that its own authority has removed, also beside a second root', async () => {
  const { old, host } = await setUp(replacing);
  const operatorKeys = old.network().operatorKeys.slice(1);
  old.saveNetwork({ ...old.network(), operatorKeys });
  await admit(host, old);
  expect(keysOf(host)).toEqual(operatorKeys);
});

it('init --replaces takes over other roots, and rejects a used folder, another name and a second replacement', async () => {
  const { old, next } = await setUp(replacing);
  const third = new OperatorFolder(join(old.path, 'third'));
  expect(await init(old, ...replacing(old))).toBe(1);
  expect(await init(third, ...replacing(old), '--cluster', 'other')).toBe(1);
  expect(await init(third, ...replacing(next))).toBe(1);
  expect(existsSync(third.path)).toBe(false);
  expect(await init(third, ...replacing(old))).toBe(0);
  expect(existsSync(third.file('trust', 'new.crt'))).toBe(true);
});
