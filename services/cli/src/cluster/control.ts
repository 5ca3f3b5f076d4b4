/**
 * The control socket, by which commands in other terminals reach the running cluster. Request and response are one line of
 * JSON each. Only the owner of the cluster can open the socket.
 */
import { chmodSync, closeSync, openSync, rmSync } from 'node:fs';
import { createConnection, createServer, type Socket } from 'node:net';
import { basename, dirname } from 'node:path';
import { commandName } from '../installation.ts';
import { CommandError } from '../usage.ts';

export interface ControlRequest {
  readonly command: string;
  readonly node: string | null;
}

export type ControlResponse =
  { readonly ok: true; readonly text: string; readonly url: string } | { readonly ok: false; readonly text: string };

const maxLineBytes = 4_096;
const timeoutMs = 15_000;

/**
 * Answers requests until the returned function is called. When `act` rejects, the message of the error is the answer.
 * @throws CommandError when a cluster is already running, or the socket cannot be created
 */
export async function serveControl(
  path: string,
  act: (request: ControlRequest) => Promise<ControlResponse>,
): Promise<() => Promise<void>> {
  await requireNoCluster(path);
  const shortPath = openShortPath(path);
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)));
    answerRequests(socket, act);
  });
  try {
    rmSync(path, { force: true });
    await new Promise<void>((resolve, reject) => server.once('error', reject).listen(shortPath.path, resolve));
    chmodSync(shortPath.path, 0o600);
  } catch (error) {
    server.close();
    shortPath.close();
    const hint = shortPath.path === path || process.platform === 'linux' ? '' : ' Move this folder to a shorter path.';
    throw new CommandError(`Cannot create the control socket ${path}: ${reasonOf(error)}.${hint}`);
  }
  return async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise<void>((resolve) => server.close(() => resolve()));
    shortPath.close();
    rmSync(path, { force: true });
  };
}

/** @throws CommandError when a cluster is running in this folder */
export async function requireNoCluster(path: string): Promise<void> {
  if (await isClusterRunning(path))
    throw new CommandError('A cluster is already running in this folder. Stop it with Ctrl+C in its terminal first.');
}

/** Also true for a suspended cluster, and for a cluster that this user may not access. */
export async function isClusterRunning(path: string): Promise<boolean> {
  try {
    (await connect(path)).destroy();
    return true;
  } catch (error) {
    return !isNotListening(error);
  }
}

/** @throws CommandError when no cluster is running in this folder, or it does not answer */
export async function sendControlRequest(
  path: string,
  request: ControlRequest,
  deadlineMs = timeoutMs,
): Promise<ControlResponse> {
  const socket = await connect(path).catch((error: unknown) => {
    if (isNotListening(error))
      throw new CommandError(`No cluster is running in this folder. Start one with \`${commandName()} demo\`.`);
    throw new CommandError(`Cannot access the control socket ${path}: ${reasonOf(error)}.`);
  });
  return new Promise((resolve, reject) => {
    let text = '';
    const fail = (why: string) => {
      socket.destroy();
      reject(new CommandError(`The cluster in this folder ${why}`));
    };
    socket.setEncoding('utf8');
    socket.setTimeout(deadlineMs, () =>
      fail(
        `does not answer within ${deadlineMs / 1_000} s. Is it suspended (Ctrl+Z)? Continue it with fg in its terminal.`,
      ),
    );
    socket.on('data', (part: string) => (text += part));
    socket.on('error', (error) => fail(`closed the connection: ${error.message}.`));
    socket.on('end', () => {
      try {
        resolve(JSON.parse(text) as ControlResponse);
      } catch {
        fail('closed the connection without an answer.');
      }
    });
    socket.write(`${JSON.stringify(request)}\n`);
  });
}

function answerRequests(socket: Socket, act: (request: ControlRequest) => Promise<ControlResponse>): void {
  let line = '';
  socket.setEncoding('utf8');
  socket.setTimeout(timeoutMs, () => socket.destroy());
  socket.on('error', () => socket.destroy());
  socket.on('data', (text: string) => {
    line += text;
    if (line.length > maxLineBytes) socket.destroy();
    if (!line.includes('\n')) return;
    void answer(line, act).then((reply) => socket.end(`${JSON.stringify(reply)}\n`));
    line = '';
  });
}

async function answer(
  line: string,
  act: (request: ControlRequest) => Promise<ControlResponse>,
): Promise<ControlResponse> {
  try {
    const { command, node } = JSON.parse(line) as { command?: unknown; node?: unknown };
    return await act({ command: String(command), node: typeof node === 'string' ? node : null });
  } catch (error) {
    return { ok: false, text: (error as Error).message };
  }
}

interface ShortPath {
  readonly path: string;
  readonly close: () => void;
}

/** The longest path that every system accepts for a socket, bytes. */
const maxSocketPathBytes = 103;

/** On Linux, longer paths fit through a file descriptor of the directory. */
function openShortPath(path: string): ShortPath {
  if (Buffer.byteLength(path) <= maxSocketPathBytes) return { path, close: () => undefined };
  const directory = openSync(dirname(path), 'r');
  return { path: `/proc/self/fd/${directory}/${basename(path)}`, close: () => closeSync(directory) };
}

async function connect(path: string): Promise<Socket> {
  const shortPath = openShortPath(path);
  try {
    return await new Promise<Socket>((resolve, reject) => {
      const socket = createConnection(shortPath.path, () => resolve(socket)).once('error', reject);
    });
  } finally {
    shortPath.close();
  }
}

/** The code, because the message contains the short path. */
function reasonOf(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? (error as Error).message;
}

/** There is no socket, or its process has ended. */
function isNotListening(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' || code === 'ECONNREFUSED';
}
