import { execFileSync } from 'node:child_process';
import { mkdtempSync, openSync, rmSync } from 'node:fs';
import { createServer, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EditorRequest } from '@starling/monitor/api';
import { expect, it, onTestFinished } from 'vitest';
import { askEditor, hasEditor } from './editor-client.ts';

const request: EditorRequest = { edit: '{}', source: 'none', entry: null, received: null };
const noDeadline = new AbortController().signal;

/** Returns the path of a socket that does not exist yet, beside its wake pipe. */
function makeWakePipe(): string {
  const folder = mkdtempSync(join(tmpdir(), 'starling-editor-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execFileSync('mkfifo', [join(folder, 'editor.sock.wake')]);
  return join(folder, 'editor.sock');
}

function readWakePipe(socketPath: string): Socket {
  const pipe = new Socket({ fd: openSync(`${socketPath}.wake`, 'r+'), writable: false });
  onTestFinished(() => void pipe.destroy());
  return pipe.setEncoding('utf8');
}

it('an edit starts the editor and waits for its answer, while the question whether there is an editor starts nothing', async () => {
  const path = makeWakePipe();
  const pipe = readWakePipe(path);
  expect([hasEditor(path), hasEditor(path)]).toEqual([true, true]);
  const answer = askEditor(path, request, noDeadline);
  expect(await new Promise((resolve) => pipe.once('data', resolve))).toBe('\n');
  const editor = createServer((socket) => socket.resume().end('{"ok":true,"entry":"signed"}')).listen(path);
  onTestFinished(() => void editor.close());
  expect(await answer).toEqual({ ok: true, entry: 'signed' });
});

it('an edit fails at its deadline if the editor does not start', async () => {
  const path = makeWakePipe();
  const deadline = new AbortController();
  readWakePipe(path).once('data', () => deadline.abort());
  expect(await askEditor(path, request, deadline.signal)).toMatchObject({ reason: expect.stringContaining('in time') });
});

it('the pipe that a deleted service has left behind is no editor', async () => {
  const path = makeWakePipe();
  expect(hasEditor(path)).toBe(false);
  expect(await askEditor(path, request, noDeadline)).toMatchObject({
    ok: false,
    reason: expect.stringContaining('ENOENT'),
  });
});
