/**
 * The text file of one job. Jobs often run as root, and other users may write to the folder, so no operation here follows a
 * link in the folder.
 */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../usage.ts';
import { formatJobState, type JobState, parseJobState } from './job-state.ts';

const maxFileBytes = 16_384;
const lockRetryMs = 20;
/** A lock that lasts longer was left by a killed process. */
const maxLockWaitMs = 2_000;

export class JobFile {
  readonly path: string;
  readonly #name: string;

  /** @throws UsageError if the name is invalid */
  constructor(folder: string, name: string) {
    if (!/^[a-zA-Z0-9][\w.-]{0,62}$/.test(name))
      throw new UsageError(`"${name}" cannot be a name: use 1 to 63 letters, digits, dots, hyphens and underscores.`);
    this.path = join(folder, `starling-job-${name}.prom`);
    this.#name = name;
  }

  /** Replaces the file atomically. Two runs of a job may overlap, so the unfinished file also serves as a lock. */
  async update(change: (state: JobState) => JobState): Promise<void> {
    const unfinished = `${this.path}.new`;
    const descriptor = await createExclusively(unfinished);
    try {
      fs.writeFileSync(descriptor, formatJobState(this.#name, change(parseJobState(this.#read()))));
      // The node runs as another user, whatever the umask of the job is.
      fs.fchmodSync(descriptor, 0o644);
      fs.fsyncSync(descriptor);
      fs.renameSync(unfinished, this.path);
    } catch (error) {
      fs.unlinkSync(unfinished);
      throw error;
    } finally {
      fs.closeSync(descriptor);
    }
  }

  #read(): string {
    let descriptor: number | undefined;
    try {
      // Without O_NONBLOCK, opening a named pipe would wait for a writer.
      descriptor = fs.openSync(this.path, fs.constants.O_RDONLY | fs.constants.O_NOFOLLOW | fs.constants.O_NONBLOCK);
      const bytes = Buffer.alloc(maxFileBytes);
      return bytes.toString('utf8', 0, fs.readSync(descriptor, bytes));
    } catch {
      return '';
    } finally {
      if (descriptor !== undefined) fs.closeSync(descriptor);
    }
  }
}

async function createExclusively(path: string): Promise<number> {
  for (let waitedMs = 0; waitedMs < maxLockWaitMs; waitedMs += lockRetryMs) {
    try {
      return fs.openSync(path, 'wx');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    await sleep(lockRetryMs);
  }
  fs.unlinkSync(path);
  return fs.openSync(path, 'wx');
}
