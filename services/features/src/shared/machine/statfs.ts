/**
 * Asks file systems for their space. A request to a dead server or disk may never return. In this process it would hold one
 * of the four threads of Node.js for ever and prevent the exit, so the program `stat` makes the requests.
 */
import { spawn } from 'node:child_process';
import { stat, statfs } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { reasonOf, Unmeasurable } from './errors.js';
import type { SpaceAnswer } from './host.js';

export function programEnvironment(): NodeJS.ProcessEnv {
  return { PATH: `${process.env['PATH'] ?? '/usr/bin'}:/usr/bin:/bin:/usr/sbin:/sbin`, LC_ALL: 'C' };
}

/** Resolves when the process has ended, which a kernel may delay even after SIGKILL. */
export async function askMounts(paths: readonly string[], cancelled: AbortSignal): Promise<readonly SpaceAnswer[]> {
  // The collectors that count processes and open files run first, so that they do not count this request's.
  await setImmediate();
  cancelled.throwIfAborted();
  if (process.platform !== 'linux') return askInThisProcess(paths);
  // With a slash at the end, a mounted file is an error.
  const directories = paths.map((path) => path.replace(/\/?$/, '/'));
  return new Promise((resolve, reject) => {
    const child = spawn('stat', ['-f', '-c', '%S %b %f %a %c %d %n', '--', ...directories], {
      env: programEnvironment(),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    child.on('error', () => resolve(askInThisProcess(paths)));
    if (child.pid === undefined) return;
    let [output, errors] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text));
    cancelled.addEventListener('abort', () => child.kill('SIGKILL'));
    child.on('close', (_code, signal) =>
      signal === null
        ? resolve(parseStat(directories, output, errors))
        : reject(new Error(`stat ended with ${signal}`)),
    );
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

async function askOne(path: string): Promise<SpaceAnswer> {
  if (waitingPaths.has(path)) return new Error('it does not answer');
  if (waitingPaths.size >= 2) return new Error('other mounts do not answer, and the program stat cannot be started');
  waitingPaths.add(path);
  try {
    if (!(await stat(path)).isDirectory()) return null;
    const { bsize, blocks, bfree, bavail, files, ffree } = await statfs(path);
    return { blockBytes: bsize, blocks, free: bfree, available: bavail, inodes: files, freeInodes: ffree };
  } catch (error) {
    return answerOfError(reasonOf(error));
  } finally {
    waitingPaths.delete(path);
  }
}
