import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { paths } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import { monitorPaths, monitorSchemas } from '@starling/monitor/api';
import { revocationsIn, revocationsKind } from '@starling/telemetry/kinds';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { serveForTest } from '../../../../test/support/receiver-imitations.ts';
import { makeLeafKey, publicKeyInfoOf } from '../hosts/keys.ts';
import { OperatorFolder } from '../hosts/operator-folder.ts';
import { main } from '../main.ts';
import { exampleOf } from '../../../../test/support/schema-example.ts';

const [answering, stolen] = ['ab'.repeat(32), 'cd'.repeat(32)];
const time = '2026-12-23T14:00:00.000Z';
const asOf = { node: answering, name: 'web-1', time };
const silence = {
  ...{ id: '5f0c2a91', node: null, label: null, rule: 'missing', reason: '', by: 'web-3', signer: stolen },
  ...{ since: time, until: time, findings: [] },
};

/** An operator's folder, and a gateway that answers with `answers`, by path. */
async function setUp() {
  const folder = new OperatorFolder(mkdtempSync(join(tmpdir(), 'starling-revoke-')));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  await folder.create('starling', ['web-1:9740']);
  const entries = new Map<string, ReplicatedEntry>();
  const answers = new Map<string, unknown>();
  const list = (...ids: string[]) => {
    const node = exampleOf(monitorSchemas.nodesResponse.properties.nodes.items) as object;
    const nodes = ids.map((id) => ({ ...node, id, name: 'web-3' }));
    answers.set(paths.nodes, { ...(exampleOf(monitorSchemas.nodesResponse) as object), nodes });
  };
  const mute = (...silences: object[]) => answers.set(monitorPaths.silences, { asOf, silences });
  list();
  mute();
  const url = await serveForTest((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://gateway');
    for (const entry of revocationsKind.decode(Buffer.from(searchParams.get('entry') ?? '', 'base64url')) ?? [])
      entries.set(entry.key, entry);
    const encoded = Buffer.from(revocationsKind.encode([...entries.values()])).toString('base64url');
    answers.set(paths.revocations, { asOf, revocations: [], entries: encoded, appliedBy: 1, pending: [] });
    response.writeHead(answers.has(pathname) ? 200 : 500).end(JSON.stringify(answers.get(pathname)));
  });
  return {
    ...{ folder, answers, list, mute },
    url,
    /** What the present operator key has signed. */
    signed: () => revocationsIn([...entries.values()].filter(({ signer }) => signer === folder.signer().id)),
    invite: async (): Promise<string> => {
      const known = folder.invitations().map(({ key }) => key);
      await folder.invite({
        name: 'web-3',
        labels: '',
        days: 1,
        nodeKey: publicKeyInfoOf(makeLeafKey()),
        pageKey: null,
      });
      return folder.invitations().find(({ key }) => !known.includes(key))!.key;
    },
    revoke: async (...args: string[]) => {
      let output = '';
      const spies = [process.stdout, process.stderr].map((stream) =>
        vi.spyOn(stream, 'write').mockImplementation((text) => Boolean((output += String(text)))),
      );
      try {
        return { code: await main(['revoke', ...args, '--url', url, '--dir', folder.path]), output };
      } finally {
        for (const spy of spies) spy.mockRestore();
      }
    },
  };
}

describe('A host that has returned under its revoked name', () => {
  it('stays when the spare key signs the list again', async () => {
    const { folder, invite, revoke, signed } = await setUp();
    const old = await invite();
    await revoke('web-3');
    await invite();
    renameSync(folder.file('spare-operator.key'), folder.file('operator.key'));
    expect(await revoke('web-3')).toEqual({ code: 1, output: expect.stringContaining(`revoke ${old.slice(0, 16)}`) });
    expect(signed()).toEqual([]);
    expect((await revoke(old.slice(0, 16))).code).toBe(0);
    expect(signed().map(({ key }) => key)).toEqual([old]);
  });

  it('is revoked by --all, after which the name can be repeated', async () => {
    const { invite, revoke, signed } = await setUp();
    const keys = [await invite()];
    await revoke('web-3');
    keys.push(await invite(), await invite());
    expect((await revoke('web-3', '--all')).code).toBe(0);
    expect(new Set(signed().map(({ key }) => key))).toEqual(new Set(keys));
    expect((await revoke('web-3')).code).toBe(0);
  });
});

describe('The command revoke', () => {
  it('lists every key of a name in its question, and signs nothing if the person says no', async () => {
    const { folder, invite, revoke, signed } = await setUp();
    const keys = [await invite(), await invite()];
    const keyboard = Object.assign(new PassThrough().end('n\n'), { isTTY: true });
    const input = vi.spyOn(process, 'stdin', 'get').mockReturnValue(keyboard as never);
    const { isTTY } = process.stderr;
    process.stderr.isTTY = true;
    onTestFinished(() => {
      input.mockRestore();
      process.stderr.isTTY = isTTY;
    });
    const { code, output } = await revoke('web-3');
    expect(code).toBe(1);
    for (const key of keys) expect(output).toContain(`web-3, key ${key.slice(0, 16)}`);
    expect([signed(), folder.revocations()]).toEqual([[], []]);
  });

  it('names the silence of a forgotten node, and takes the id of that node', async () => {
    const { invite, revoke, signed, mute } = await setUp();
    await invite();
    mute(silence);
    expect((await revoke('web-3')).output).toMatch(
      new RegExp(`5f0c2a91 by web-3 may still count.* revoke ${stolen}\n`),
    );
    expect(await revoke(stolen)).toEqual({
      code: 0,
      output: `Revoked ${stolen.slice(0, 16)}: node ${stolen.slice(0, 16)}, but no key, because the node is not listed\napplied by 1 of 1\n`,
    });
    expect(signed().map(({ node }) => node)).toContain(stolen);
  });

  it('does not name the silence of a node whose key it knows', async () => {
    const { invite, revoke, mute, list } = await setUp();
    await invite();
    mute(silence);
    list(stolen);
    expect((await revoke('web-3')).output).not.toMatch(/silence/i);
  });

  it('revokes the key, and reports silences that it cannot read', async () => {
    const { invite, revoke, signed, list, answers } = await setUp();
    const key = await invite();
    list(stolen);
    answers.delete(monitorPaths.silences);
    const { output } = await revoke('web-3');
    expect(output).toContain('Cannot read the silences');
    expect(signed()).toMatchObject([{ node: null, key }]);
  });
});

it('The spare key signs a revocation that a copy of the folder has made only with --adopt', async () => {
  const { folder, revoke, signed } = await setUp();
  const honest = 'ef'.repeat(32);
  await revoke(honest);
  // The thief's copy of the folder has the same key, and its own record.
  folder.saveRevocations([]);
  await revoke(stolen);
  expect(folder.revocations().map(({ node }) => node)).toEqual([stolen]);
  renameSync(folder.file('spare-operator.key'), folder.file('operator.key'));
  expect((await revoke(stolen)).output).toMatch(/did not make these revocations.*\n {2}efefefef/);
  expect(signed().map(({ node }) => node)).toEqual([stolen]);
  await revoke(stolen, '--adopt');
  expect(new Set(signed().map(({ node }) => node))).toEqual(new Set([stolen, honest]));
});

it('the list of invitations names the senders of notifications that have not joined', async () => {
  const { folder, url } = await setUp();
  const nodeKey = publicKeyInfoOf(makeLeafKey());
  await folder.invite({ name: 'web-4', labels: '', days: 1, notify: 'https://ntfy.sh/a', nodeKey, pageKey: null });
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await main(['invitations', '--url', url, '--dir', folder.path]);
  expect(write).toHaveBeenCalledWith(expect.stringContaining('but have not joined: web-4.'));
});

it('takes the keys from the list of nodes, without a request for each node', async () => {
  const { answers, list, revoke, signed } = await setUp();
  const key = 'ef'.repeat(16);
  list(stolen);
  answers.set(paths.nodes, { ...(answers.get(paths.nodes) as object), keys: { [stolen]: key } });
  await revoke(stolen);
  expect(signed()).toMatchObject([{ node: stolen, key }]);
});
