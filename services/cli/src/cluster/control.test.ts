import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { isLinux } from '../../../../test/support/linux-only.ts';
import { sendControlRequest, isClusterRunning, serveControl } from './control.ts';

const request = { command: 'where', node: null };
let folder: string;
let path: string;
const undo: (() => Promise<void> | void)[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'starling-control-'));
  path = join(folder, 'control.sock');
  undo.push(() => rmSync(folder, { recursive: true, force: true }));
});

afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

/** Opens the socket without answering, like a suspended cluster. */
async function hold(): Promise<void> {
  const server = createServer((socket) => undo.push(() => void socket.destroy()));
  await new Promise<void>((resolve) => server.listen(path, resolve));
  undo.push(() => new Promise((resolve) => server.close(() => resolve())));
}

describe('the control socket', () => {
  it('answers requests, works with long paths on Linux, and is removed on close', async () => {
    // Only /proc offers a short path to a deep folder.
    const deep = join(folder, 'd'.repeat(isLinux ? 200 : 1));
    mkdirSync(deep);
    path = join(deep, 'control.sock');
    const close = await serveControl(path, async ({ command }) => ({ ok: true, text: command, url: 'u' }));
    undo.push(close);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(await sendControlRequest(path, request)).toEqual({ ok: true, text: 'where', url: 'u' });
    await close();
    undo.pop();
    expect(existsSync(path)).toBe(false);
  });

  it('can be replaced when its process was killed', async () => {
    spawnSync(process.execPath, [
      '-e',
      `require('node:net').createServer().listen(${JSON.stringify(path)}, () => process.kill(process.pid, 'SIGKILL'))`,
    ]);
    expect(existsSync(path)).toBe(true);
    expect(await isClusterRunning(path)).toBe(false);
    await expect(sendControlRequest(path, request)).rejects.toThrow('No cluster is running in this folder');
    undo.push(await serveControl(path, async () => ({ ok: true, text: '', url: 'u' })));
    expect(await isClusterRunning(path)).toBe(true);
  });

  it('is not replaced while its process does not answer, and requests time out', async () => {
    await hold();
    expect(await isClusterRunning(path)).toBe(true);
    await expect(serveControl(path, async () => ({ ok: true, text: '', url: 'u' }))).rejects.toThrow(
      'A cluster is already running',
    );
    await expect(sendControlRequest(path, request, 20)).rejects.toMatchObject({
      name: 'CommandError',
      message: expect.stringContaining('does not answer within 0.02 s. Is it suspended') as string,
    });
  });

  it('is not considered free when it cannot be accessed', async () => {
    writeFileSync(join(folder, 'file'), '');
    const inFile = join(folder, 'file', 'control.sock');
    expect(await isClusterRunning(inFile)).toBe(true);
    await expect(sendControlRequest(inFile, request)).rejects.toThrow('Cannot access the control socket');
    await expect(sendControlRequest(join(folder, 'none', 'control.sock'), request)).rejects.toThrow(
      'No cluster is running',
    );
  });

  it('answers with the message of an error', async () => {
    undo.push(await serveControl(path, () => Promise.reject(new Error('it broke'))));
    expect(await sendControlRequest(path, request)).toEqual({ ok: false, text: 'it broke' });
  });
});
