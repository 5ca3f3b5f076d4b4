/** The real operating system. This is the only place where collectors and features touch the machine. */
import { execFile } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import * as fs from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import * as os from 'node:os';
import { join, relative } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { BoundedMap } from '@starling/gossip';
import { loadTextFile } from '@starling/runtime';
import { NoAnswerError } from './errors.ts';
import type { Host, PathStatus, ReadOptions } from './host.ts';
import { askMounts, programEnvironment } from './statfs.ts';

/** Without O_NONBLOCK, opening a named pipe would wait for a writer. */
const withoutWaiting = fs.constants.O_RDONLY | fs.constants.O_NONBLOCK;
const buffer = Buffer.allocUnsafe(65_536);
const maxBytes = 4 * 1_024 * 1_024;
const maxEngineBytes = 16 * 1_024 * 1_024;
const maxMissingPaths = 64;
const programTimeoutMs = 8_000;
/** A process in uninterruptible sleep does not exit even when it is killed, so the wait has its own deadline. */
const programDeadlineMs = 10_000;

export function openSystemHost(): Host {
  const isInContainer = fs.existsSync('/.dockerenv') || fs.existsSync('/run/.containerenv');
  return {
    system: {
      type: os.type(),
      release: os.release(),
      architecture: os.machine(),
      container: 'KUBERNETES_SERVICE_HOST' in process.env ? 'pod' : isInContainer ? 'container' : null,
    },
    read,
    readAsync: (path) => fs.promises.readFile(path, 'utf8'),
    loadText: loadTextFile,
    list: (path) => unlessStillMissing(path, listNames),
    listAsync: (path) => fs.promises.readdir(path),
    openFile,
    listDirectories: (path) =>
      fs.readdirSync(path, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? entry.name : [])),
    readLink: (path) => fs.readlinkSync(path),
    stat: (path) => fs.statSync(path),
    statAsync: (path) => fs.promises.stat(path),
    inspect,
    statfs: askMounts,
    watch: (path, onChange) =>
      void fs.watch(path, { persistent: false }, (_event, name) => onChange(name ?? '')).on('error', () => undefined),
    run,
    watchOwnConnections,
    askEngine,
    interfaces: os.networkInterfaces,
    uptimeMs: () => 1_000 * os.uptime(),
    monotonicMs: () => Number(process.hrtime.bigint() / 1_000_000n),
  };
}

/** The errors of the paths that were missing at their last use. */
const missingPaths = new BoundedMap<string, Error>(maxMissingPaths);

/**
 * Each measurement looks for drivers that the machine lacks. A new error costs several times as much as the system call,
 * so a path that is still missing throws its previous error.
 */
function unlessStillMissing<Value>(path: string, use: (path: string) => Value): Value {
  const previous = missingPaths.get(path);
  if (previous !== undefined) {
    if (fs.statSync(path, { throwIfNoEntry: false }) === undefined) throw previous;
    missingPaths.delete(path);
  }
  try {
    return use(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') missingPaths.set(path, error as Error);
    throw error;
  }
}

function listNames(path: string): string[] {
  return fs.readdirSync(path);
}

function openWithoutWaiting(path: string): number {
  return fs.openSync(path, withoutWaiting);
}

function read(path: string, { encoding, start, isEnough }: ReadOptions = {}): string {
  const file = unlessStillMissing(path, openWithoutWaiting);
  try {
    const decoder = new StringDecoder(encoding ?? 'utf8');
    let text = '';
    for (let total = 0; total <= maxBytes;) {
      const count = fs.readSync(file, buffer, 0, buffer.length, start === undefined ? null : start + total);
      if (count === 0) return text;
      const chunk = decoder.write(buffer.subarray(0, count));
      text += chunk;
      total += count;
      if (isEnough?.(chunk) === true) return text;
    }
    throw new Error('it is larger than 4 MiB');
  } finally {
    fs.closeSync(file);
  }
}

async function inspect(path: string): Promise<PathStatus> {
  const status = await fs.promises.lstat(path);
  const { ctimeMs, mtimeMs, size } = status;
  if (status.isSymbolicLink())
    return { type: 'link', ctimeMs, mtimeMs, size, target: await fs.promises.readlink(path) };
  return { type: status.isDirectory() ? 'folder' : 'file', ctimeMs, mtimeMs, size };
}

async function openFile(path: string, trustedFolder?: string): Promise<fs.promises.FileHandle> {
  if (trustedFolder === undefined) return fs.promises.open(path, withoutWaiting);
  const direct = join(await fs.promises.realpath(trustedFolder), relative(trustedFolder, path));
  const file = await fs.promises.open(direct, withoutWaiting | fs.constants.O_NOFOLLOW);
  // O_NOFOLLOW covers only the last part of a path. The kernel tells the true path of what was opened, without a race.
  if ((await fs.promises.readlink(`/proc/self/fd/${file.fd}`).catch(() => '')) === direct) return file;
  await file.close();
  throw Object.assign(new Error('the path leads through a link'), { code: 'ELOOP' });
}

function run(program: string, args: readonly string[], keptBytes?: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const timeout = new NoAnswerError(`${program} gave no answer within ${programTimeoutMs / 1_000} s`);
    const deadline = setTimeout(() => reject(timeout), programDeadlineMs).unref();
    const options = { env: programEnvironment(), timeout: programTimeoutMs, maxBuffer: keptBytes ?? maxBytes };
    execFile(program, args, options, (error, output, errors) => {
      clearTimeout(deadline);
      const isCut = error?.killed === true || error?.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER';
      if (error === null) resolve(output);
      else if (isCut && keptBytes !== undefined && output !== '') resolve(output.trimEnd());
      else if (error.killed === true) reject(timeout);
      else reject(errors === '' ? error : new Error(errors.trim().split('\n')[0]));
    });
  });
}

async function askEngine(address: string, path: string, onLine?: (line: string) => void): Promise<Buffer> {
  const options = {
    agent: false,
    ...(address.startsWith('unix://') && { socketPath: address.slice('unix://'.length) }),
    ...(onLine === undefined && { signal: AbortSignal.timeout(programTimeoutMs) }),
  };
  const origin = options.socketPath === undefined ? address.replace(/^tcp/, 'http') : 'http://docker';
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    // The endless stream of events must not keep a stopping node alive.
    get(new URL(path, origin), options, resolve)
      .on('socket', (socket) => onLine && socket.unref())
      .on('error', reject);
  });
  let chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    if (response.statusCode !== 200) break;
    chunks.push(chunk);
    length += chunk.length;
    if (length > maxEngineBytes) throw new Error('the answer is larger than 16 MiB');
    if (onLine === undefined) continue;
    let rest = Buffer.concat(chunks);
    for (let end; (end = rest.indexOf('\n')) >= 0; rest = rest.subarray(end + 1)) onLine(rest.toString('utf8', 0, end));
    chunks = [rest];
    length = rest.length;
  }
  if (response.statusCode !== 200) throw new Error(`HTTP status ${response.statusCode} for ${path.split('?')[0]}`);
  return Buffer.concat(chunks);
}

function watchOwnConnections(
  onAttempt: (address: string, port: number) => void,
  onRefusal: (address: string, port: number) => void,
): void {
  subscribe('net.client.socket', (message) => {
    const { socket } = message as { socket: Socket };
    socket.on('connectionAttempt', onAttempt);
    socket.on('connectionAttemptFailed', (address: string, port: number) => onRefusal(address, port));
  });
}
