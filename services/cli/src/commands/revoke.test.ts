import { renameSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { paths } from '@starling/contract';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { setUp, stolen } from './revoke.fixture.ts';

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

it('takes the keys from the list of nodes, without a request for each node', async () => {
  const { answers, list, revoke, signed } = await setUp();
  const key = 'ef'.repeat(16);
  list(stolen);
  answers.set(paths.nodes, { ...(answers.get(paths.nodes) as object), keys: { [stolen]: key } });
  await revoke(stolen);
  expect(signed()).toMatchObject([{ node: stolen, key }]);
});
