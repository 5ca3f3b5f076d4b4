/**
 * Asks file systems for their space. A request to a dead server or disk may never return. In this process it would hold one
 * of the four threads of Node.js for ever and prevent the exit, so the program `stat` makes the requests.
 */
import { spawn } from 'node:child_process';
import { stat, statfs } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import type { FileSystem } from './mounts.js';
import { type Outcome, outcomeOfError, Poller, reasonOf, type TimeLimits, Unmeasurable } from './source.js';

export interface Space {
  readonly blockBytes: number;
  readonly blocks: number;
  readonly free: number;
  /** Free blocks that are not reserved for root. */
  readonly available: number;
  readonly inodes: number;
  readonly freeInodes: number;
}

/** Null for a mount that is no directory. */
type Answer = Space | null | Error;
export type AskMounts = (paths: readonly string[], cancelled: AbortSignal) => Promise<readonly Answer[]>;

const mountLimits: TimeLimits = { waitMs: 1_000, deadlineMs: 10_000 };
/** Bounds the processes that wait for single mounts. */
const maxWaiting = 64;
const noAnswer = { state: 'failed', reason: 'it does not answer' } as const;

/** Asks all mounts with one request. If that takes long, it asks each alone, until the mount answers in time again. */
export class MountProber {
  readonly #root: string;
  readonly #closing: AbortSignal;
  readonly #ask: AskMounts;
  readonly #limits: TimeLimits;
  /** By mount point. */
  readonly #suspects = new Map<string, Poller<Space | null>>();

  constructor(root: string, closing: AbortSignal, ask: AskMounts = askMounts, limits: TimeLimits = mountLimits) {
    this.#root = root;
    this.#closing = closing;
    this.#ask = ask;
    this.#limits = limits;
  }

  /** By mount point. */
  async probe(fileSystems: readonly FileSystem[]): Promise<ReadonlyMap<string, Outcome<Space | null>>> {
    // The collectors that count processes and open files run first, so that they do not count those of this request.
    await setImmediate();
    const mountpoints = new Set(fileSystems.flatMap(({ mounts }) => mounts.map(({ mountpoint }) => mountpoint)));
    for (const mountpoint of this.#suspects.keys()) if (!mountpoints.has(mountpoint)) this.#suspects.delete(mountpoint);
    const outcomes = await this.#askTogether([...mountpoints].filter((mountpoint) => !this.#suspects.has(mountpoint)));
    const requests: Promise<unknown>[] = [];
    for (const mountpoint of [...mountpoints].filter((one) => !outcomes.has(one))) {
      requests.push(this.#askAlone(mountpoint).then((outcome) => outcomes.set(mountpoint, outcome)));
      // Starting a process blocks for a moment, and earlier ones end meanwhile.
      await setImmediate();
    }
    await Promise.all(requests);
    return outcomes;
  }

  /** Empty if the request fails or takes long. */
  async #askTogether(mountpoints: readonly string[]): Promise<Map<string, Outcome<Space | null>>> {
    if (mountpoints.length === 0) return new Map();
    const { waitMs } = this.#limits;
    const paths = mountpoints.map((mountpoint) => this.#root + mountpoint);
    const request = new Poller((cancelled) => this.#ask(paths, cancelled), { waitMs, deadlineMs: waitMs });
    const { value: answers = [], durationMs = 0 } = await request.poll(this.#closing);
    return new Map(
      answers.map((answer, i): [string, Outcome<Space | null>] => [
        mountpoints[i] ?? '',
        answer instanceof Error ? outcomeOfError(answer, durationMs) : { state: 'ok', value: answer, durationMs },
      ]),
    );
  }

  async #askAlone(mountpoint: string): Promise<Outcome<Space | null>> {
    const poller =
      this.#suspects.get(mountpoint) ??
      new Poller(async (cancelled) => {
        const [answer = null] = await this.#ask([this.#root + mountpoint], cancelled);
        if (answer instanceof Error) throw answer;
        return answer;
      }, this.#limits);
    this.#suspects.set(mountpoint, poller);
    const waiting = [...this.#suspects.values()].filter(({ isRunning }) => isRunning).length;
    if (waiting >= maxWaiting && !poller.isRunning)
      return { state: 'failed', reason: `it was not asked, because ${maxWaiting} other mounts do not answer` };
    const outcome = await poller.poll(this.#closing);
    const { state, durationMs = Number.POSITIVE_INFINITY } = outcome;
    if (!poller.isRunning && durationMs < this.#limits.waitMs) this.#suspects.delete(mountpoint);
    const isSilent = state === 'pending' || outcome.reason?.startsWith('no answer') === true;
    return isSilent ? noAnswer : outcome;
  }
}

/** Resolves when the process has ended, which a kernel may delay even after SIGKILL. */
function askMounts(paths: readonly string[], cancelled: AbortSignal): Promise<readonly Answer[]> {
  if (process.platform !== 'linux') return askInThisProcess(paths);
  // With a slash at the end, a mounted file is an error.
  const directories = paths.map((path) => path.replace(/\/?$/, '/'));
  return new Promise((resolve, reject) => {
    const child = spawn('stat', ['-f', '-c', '%S %b %f %a %c %d %n', '--', ...directories], {
      env: { PATH: `${process.env['PATH'] ?? '/usr/bin'}:/usr/bin:/bin`, LC_ALL: 'C' },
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
export function parseStat(paths: readonly string[], output: string, errors: string): readonly Answer[] {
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

function answerOfError(message: string): Answer {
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
async function askInThisProcess(paths: readonly string[]): Promise<readonly Answer[]> {
  const answers: Answer[] = [];
  for (const path of paths) answers.push(await askOne(path));
  return answers;
}

async function askOne(path: string): Promise<Answer> {
  if (waitingPaths.has(path)) return new Error(noAnswer.reason);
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
