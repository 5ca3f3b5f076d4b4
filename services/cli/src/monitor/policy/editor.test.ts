import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { EditorRequest } from '@starling/monitor/api';
import { type Policy, policyKind, readPolicy } from '@starling/monitor/policy';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { verifiedEntries } from '../../signed-entries.ts';
import { signPolicy } from './applying.ts';
import { signedPolicy } from './editing.ts';
import { fileEditor, signingEditor } from './editor.ts';
import { readPolicyInput } from './policy-file.ts';
import { planFile } from './removed-items.ts';

const folder = new OperatorFolder(mkdtempSync(join(tmpdir(), 'starling-editor-')));
beforeAll(() => folder.create('starling', ['web-1:9740']));
afterAll(() => rmSync(folder.path, { recursive: true }));

const mute = { name: 'busy', rule: ['overloaded'], machine: 'db-1', reason: 'builds: "slow" #1' };
const requestOf = (edit: object, fields: Partial<EditorRequest> = {}): EditorRequest => ({
  edit: JSON.stringify(edit),
  source: 'none',
  entry: null,
  received: null,
  ...fields,
});

it('the editor signs a mute and a check on top of the policy in force', async () => {
  const sign = signingEditor(folder);
  const first = await sign(requestOf({ action: 'mute', mute }));
  const check = { action: 'add-check', name: 'db', url: 'https://db-1/health', secret: 'admin' };
  const entry = await sign(requestOf(check, { entry: first, received: 'any' }));
  expect(await signedPolicy({ entry, received: 'any' }, folder)).toMatchObject({
    mutes: [mute],
    checks: [expect.not.objectContaining({ secret: 'admin' })],
  });
  const removed = await sign(requestOf({ action: 'remove-check', name: 'db' }, { entry, received: 'any' }));
  expect(await signedPolicy({ entry: removed, received: 'any' }, folder)).toMatchObject({ mutes: [mute], checks: [] });
});

it('a file keeps what the editor has added, until a file has had the item or the command is forced', async () => {
  const flags = { force: false, 'dry-run': false, dir: folder.path };
  const fileOf = (text: string): Promise<Policy> => readPolicyInput(Readable.from([Buffer.from(text)]));
  const apply = async (text: string, entry: string | null, force = false): Promise<string> => {
    const { policy, additions } = await planFile(await fileOf(text), { entry, text: null }, { ...flags, force });
    return signPolicy(policy, entry, folder, Date.now(), additions);
  };
  const edit = (change: object, entry: string | null): Promise<string | null> =>
    signingEditor(folder)(requestOf(change, { entry, received: entry }));
  const namesIn = async (entry: string): Promise<string[]> => {
    const { checks, mutes, rules } = await signedPolicy({ entry, received: 'any' }, folder);
    return [...checks, ...mutes, ...rules].map(({ name }) => name);
  };
  const queue = { action: 'set-rule', name: 'queue', fields: { metric: 'queue', above: 1, on: { name: ['a'] } } };
  const first = await apply('checks:\n  old: http://old\n', null);
  const edited = await edit(queue, await edit({ action: 'mute', mute }, first));

  const second = await apply('\ufeff{\r\n  "checks": { "new": "http://new" }\r\n}\r\n', edited);
  expect(await namesIn(second)).toEqual(['new', 'busy', 'queue']);
  expect(await namesIn(await apply('{}', second))).toEqual(['busy', 'queue']);
  expect(await namesIn(await apply('{}', second, true))).toEqual([]);
  const takenOver = await apply('rules: { queue: { metric: queue, above: 2 } }', second);
  expect(await namesIn(await apply('{}', takenOver))).toEqual(['busy']);
  // A policy that release 0.6.0 has signed marks no additions, but a low version shows that no file was ever applied.
  const ofRelease = signPolicy(await fileOf('checks: { old: "http://old" }'), null, folder, 0);
  expect(await namesIn(await apply('{}', ofRelease))).toEqual(['old']);
});

it.each([
  ['', /standard input: it is empty/],
  ['#'.repeat(70_000), /larger than/],
])('the standard input %# is rejected', async (text, reason) => {
  await expect(readPolicyInput(Readable.from([Buffer.from(text)]))).rejects.toThrow(reason);
});

it('an edit of an old policy, or of no policy, has a lower version than the policy in force', async () => {
  const policy: Policy = await signedPolicy({ entry: null, received: null }, folder);
  const versionOf = (entry: string | null): number | undefined =>
    verifiedEntries(policyKind, entry ?? '', folder.network())[0]?.version;
  const old = signPolicy(policy, null, folder, 1_000);
  const sign = signingEditor(folder);
  const edit = { action: 'mute', mute };
  expect(versionOf(await sign(requestOf(edit, { entry: old, received: 'any' })))).toBe(1_001);
  expect(versionOf(await sign(requestOf(edit)))).toBe(1);
});

it.each<[object, Partial<EditorRequest>, RegExp]>([
  [{ action: 'add-check', name: 'a', url: { url: 'http://db-1/', secret: 'a' } }, {}, /can only add or remove a mute/],
  [{ action: 'add-check', name: 'a', url: 'gopher://db-1/' }, {}, /Nothing was changed/],
  [{ action: 'set-rule', name: 'cpu-busy', fields: { enabled: false } }, {}, /can only add or remove a mute/],
  [{ action: 'remove-rule', name: 'cpu-busy', seen: 'x' }, {}, /"seen" must be a rule/],
  [{ action: 'set-rule', name: 'cpu-busy', fields: { above: 0.5 }, seen: null }, {}, /Somebody else was faster/],
  [{ action: 'remove-check', name: 'a' }, {}, /has no check a/],
  [{ action: 'mute', mute: { name: 'all', rule: [] } }, {}, /it needs a "rule"/],
  [{ action: 'unmute', name: 'busy' }, {}, /has no mute busy/],
  [{ action: 'mute', mute }, { received: 'unsigned' }, /No key of this folder has signed the policy in force/],
])('the editor does not sign %j with %j', async (edit, fields, reason) => {
  await expect(signingEditor(folder)(requestOf(edit, fields))).rejects.toThrow(reason);
});

it.each([
  ['# ours\nchecks:\n  shop: http://shop # kept\n', '\nmutes:\n'],
  ['{\r\n  "checks": { "shop": "http://shop" } // kept\r\n}\r\n', '"mutes": {'],
])('a mute is added to and removed from the file %j, which keeps its comments', async (text, section) => {
  const path = folder.file('policy');
  writeFileSync(path, text);
  await fileEditor(path)(requestOf({ action: 'mute', mute }));
  expect(readFileSync(path, 'utf8')).toContain(section);
  expect(await readPolicy(readFileSync(path, 'utf8'))).toMatchObject({ value: { mutes: [mute], errors: [] } });
  await expect(fileEditor(path)(requestOf({ action: 'mute', mute }))).rejects.toThrow('busy covers this already');
  await fileEditor(path)(requestOf({ action: 'unmute', name: 'busy' }));
  expect(await readPolicy(readFileSync(path, 'utf8'))).toMatchObject({
    value: { mutes: [], checks: [{ name: 'shop' }], text: expect.stringContaining(' kept') },
  });
});

it('a finding that is no rule cannot be switched off as a rule, and the error names the mute', async () => {
  expect(await readPolicy('rules: { overloaded: false }')).toMatchObject({
    value: { errors: [expect.stringContaining('run "starling mute --rule overloaded"')] },
  });
});
