/**
 * Asks file systems for their space. A request to a dead server or disk may never return. In this process it would hold one
 * of the four threads of Node.js for ever and prevent the exit, so the program `stat` makes the requests. Only the common
 * local file systems, which answer from the kernel's memory, are asked without starting a process.
 */
import { spawn } from 'node:child_process';
import { readFileSync, type StatsFs, statfsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { NoAnswerError, reasonOf, Unmeasurable } from './errors.ts';
import type { ByteString, SpaceAnswer } from './host.ts';
import { type Mount, parseMounts } from './mount-table.ts';

const typesAnsweringFromMemory =
  /^(?:ext[234]|xfs|btrfs|f2fs|vfat|squashfs|erofs|overlay|tmpfs|devtmpfs|ramfs|rootfs)$/;
/** These types take no lock that a write may hold, so the request needs no thread either. */
const typesWithoutLocks = /^(?:ext[234]|tmpfs|devtmpfs)$/;
/** A shell exits with 126 or 127 if it cannot run a program. */
const firstShellErrorCode = 126;

export function programEnvironment(): NodeJS.ProcessEnv {
  return { PATH: `${process.env['PATH'] ?? '/usr/bin'}:/usr/bin:/bin:/usr/sbin:/sbin`, LC_ALL: 'C' };
}

/** Resolves when the process has ended, which a kernel may delay even after SIGKILL. */
export async function askMounts(paths: readonly ByteString[], cancelled: AbortSignal): Promise<readonly SpaceAnswer[]> {
  // The collectors that count processes and open files run first, so that they do not count this request's.
  await setImmediate();
  cancelled.throwIfAborted();
  if (process.platform !== 'linux') return askInThisProcess(paths);
  const types = typesOfSafeMounts(readOwnMounts());
  const answers = new Map<string, SpaceAnswer | undefined>();
  for (const path of paths) {
    const type = types.get(asDirectory(path));
    if (type === undefined) continue;
    if (typesWithoutLocks.test(type)) answers.set(path, askAtOnce(path));
    // While a request is pending, as it might be on a dying disk, no further thread is put at risk.
    else if (waitingPaths.size === 0) answers.set(path, await askOne(path));
  }
  const others = paths.filter((path) => !answers.has(path));
  cancelled.throwIfAborted();
  const otherAnswers = others.length === 0 ? [] : await askInChildProcess(others, cancelled);
  others.forEach((path, i) => answers.set(path, otherAnswers[i]));
  return paths.map((path) => answers.get(path) ?? null);
}

/**
 * Returns the type of each mount whose path crosses no file system that may hang, such as NFS, FUSE or an automount. The
 * keys are the mount points, with a slash at the end. A mount with project quotas is left out, because the kernel may
 * have to read the quota from the disk.
 */
export function typesOfSafeMounts(mounts: readonly Mount[]): ReadonlyMap<string, string> {
  const risky = mounts.flatMap(({ type, mountpoint }) =>
    typesAnsweringFromMemory.test(type) ? [] : asDirectory(mountpoint),
  );
  const isSafe = (directory: string): boolean => !risky.some((parent) => directory.startsWith(parent));
  const withQuotas = mounts.flatMap(({ options, mountpoint }) =>
    /\b(?:prjquota|pqnoenforce)\b/.test(options) ? asDirectory(mountpoint) : [],
  );
  const types = mounts.map(({ mountpoint, type }) => [asDirectory(mountpoint), type] as const);
  return new Map(types.filter(([directory]) => isSafe(directory) && !withQuotas.includes(directory)));
}

function readOwnMounts(): readonly Mount[] {
  try {
    return parseMounts(readFileSync('/proc/self/mountinfo', 'latin1'));
  } catch {
    return [];
  }
}

/** With a slash at the end of its path, a mounted file is an error. */
function asDirectory(path: string): string {
  return path.endsWith('/') ? path : `${path}/`;
}

function askInChildProcess(paths: readonly string[], cancelled: AbortSignal): Promise<readonly SpaceAnswer[]> {
  const directories = paths.map(asDirectory);
  return new Promise((resolve, reject) => {
    // Node.js encodes arguments as UTF-8, so a shell reads the paths as bytes, and then becomes `stat`.
    const child = spawn('/bin/sh', { env: programEnvironment() });
    child.on('error', () => resolve(askInThisProcess(paths)));
    if (child.pid === undefined) return;
    const words = directories.map((path) => `'${path.replaceAll("'", String.raw`'\''`)}'`);
    child.stdin.on('error', () => undefined);
    child.stdin.end(`exec stat -f -c '%S %b %f %a %c %d %n' -- ${words.join(' ')}\n`, 'latin1');
    let [output, errors] = ['', ''];
    child.stdout.setEncoding('latin1').on('data', (text: string) => (output += text));
    child.stderr.setEncoding('latin1').on('data', (text: string) => (errors += text));
    cancelled.addEventListener('abort', () => child.kill('SIGKILL'));
    child.on('close', (code, signal) => {
      if (signal !== null) reject(new Error(`stat ended with ${signal}`));
      else
        resolve(
          code !== null && code >= firstShellErrorCode
            ? askInThisProcess(paths)
            : parseStat(directories, output, errors),
        );
    });
  });
}

/** `stat` writes one line for each path, in order: either to its output or to its errors. */
export function parseStat(paths: readonly string[], output: string, errors: string): readonly SpaceAnswer[] {
  const messages = errors.split(/^stat: /m).slice(1);
  const numbers = /(?:-?\d+ ){6}/y;
  let position = 0;
  return paths.map((path) => {
    numbers.lastIndex = position;
    const [fields] = numbers.exec(output) ?? [];
    if (fields === undefined || !output.startsWith(`${path}\n`, numbers.lastIndex))
      return answerOfError(messages.shift()?.trim().split(': ').at(-1) ?? 'stat gave no answer');
    position = numbers.lastIndex + path.length + 1;
    const [blockBytes = 0, blocks = 0, free = 0, available = 0, inodes = 0, freeInodes = 0] = fields
      .split(' ')
      .map(Number);
    return { blockBytes, blocks, free, available: Math.max(0, available), inodes, freeInodes };
  });
}

function answerOfError(message: string): SpaceAnswer {
  const reason = message.toLowerCase();
  if (reason.includes('not a directory')) return null;
  if (/permission denied|not permitted/.test(reason))
    return new Unmeasurable(
      'permission denied: this user may not enter a directory on its path; for a volume on Kubernetes, set node.mountHelper.runAsRoot',
    );
  if (reason.includes('no such file')) return new Unmeasurable('its mount point is not visible to this process');
  return /not (?:implemented|supported)/.test(reason)
    ? new Unmeasurable('it does not tell its size')
    : new Error(reason);
}

/** Requests of this process that have not returned. Two may hang: other work needs the remaining threads. */
const waitingPaths = new Set<string>();

/** For systems without `stat -f`, and for moments in which no process can be started. */
async function askInThisProcess(paths: readonly string[]): Promise<readonly SpaceAnswer[]> {
  const answers: SpaceAnswer[] = [];
  for (const path of paths) answers.push(await askOne(path));
  return answers;
}

function askOne(path: string): Promise<SpaceAnswer> {
  return askPath(asDirectory(path));
}

/** Asks in this process for the space of the file system of a directory or a file. */
export async function askPath(path: ByteString): Promise<SpaceAnswer> {
  if (waitingPaths.has(path)) return new NoAnswerError('it does not answer');
  if (waitingPaths.size >= 2) return new Error('other mounts do not answer, and the program stat cannot be started');
  waitingPaths.add(path);
  try {
    return spaceOf(await statfs(Buffer.from(path, 'latin1')));
  } catch (error) {
    return answerOfError(reasonOf(error));
  } finally {
    waitingPaths.delete(path);
  }
}

function askAtOnce(path: string): SpaceAnswer {
  try {
    return spaceOf(statfsSync(Buffer.from(asDirectory(path), 'latin1')));
  } catch (error) {
    return answerOfError(reasonOf(error));
  }
}

function spaceOf({ bsize, blocks, bfree, bavail, files, ffree }: StatsFs): SpaceAnswer {
  return { blockBytes: bsize, blocks, free: bfree, available: bavail, inodes: files, freeInodes: ffree };
}
