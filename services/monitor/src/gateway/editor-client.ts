/**
 * Talks to the policy editor through its Unix socket. An editor may run only on demand, as in compose.yaml: a shell then
 * reads the named pipe `SOCKET.wake`, and starts the editor for a short time when something is written to that pipe.
 */
import { closeSync, constants, existsSync, openSync, writeSync } from 'node:fs';
import { createConnection } from 'node:net';
import { text as readAll } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import type { EditorRequest, EditorResponse } from '@starling/monitor/api';

const retryMs = 100;

export function hasEditor(socketPath: string | null | undefined): socketPath is string {
  return typeof socketPath === 'string' && (existsSync(socketPath) || writeToWakePipe(socketPath, ''));
}

/** An editor that runs on demand only signs, and stores nothing, so a request to that editor may be repeated. */
export async function askEditor(
  socketPath: string,
  request: EditorRequest,
  deadline: AbortSignal,
): Promise<EditorResponse> {
  let isStarting = false;
  for (;;) {
    try {
      const socket = createConnection({ path: socketPath, signal: deadline }).end(JSON.stringify(request));
      return JSON.parse(await readAll(socket)) as EditorResponse;
    } catch (error) {
      isStarting ||= writeToWakePipe(socketPath, '\n');
      if (!isStarting) return { ok: false, reason: `The policy editor does not answer (${(error as Error).message}).` };
    }
    await setTimeout(retryMs);
    if (deadline.aborted)
      return {
        ok: false,
        reason: 'The policy editor did not answer in time. Try again, or read the log of the editor.',
      };
  }
}

/** Returns false if the pipe does not exist, or if no process reads the pipe. */
function writeToWakePipe(socketPath: string, text: string): boolean {
  let pipe: number | undefined;
  try {
    pipe = openSync(`${socketPath}.wake`, constants.O_WRONLY | constants.O_NONBLOCK);
    writeSync(pipe, text);
    return true;
  } catch {
    return false;
  } finally {
    if (pipe !== undefined) closeSync(pipe);
  }
}
