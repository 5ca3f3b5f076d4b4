/**
 * Watches the writes to all files of the data directory. Repeats a write that has failed, and reports the files whose writes
 * fail or hang as a metric for the rule `state-unsaved`.
 */
import type { BlockFile, BlockStorage, Reading } from '@starling/telemetry/feature';
import type { MetricDefinition } from '@starling/gossip';
import { type Scheduler, type StoredFile, type StoredFileOptions, withDeadline } from '@starling/runtime';

type Storage = (options: StoredFileOptions) => StoredFile;
type WatchedFile = Pick<StoredFile, 'hasWriteError'>;

interface Write {
  readonly name: string;
  /** Writes after all earlier writes of the file, and sets its `hasWriteError`. Never rejects. */
  readonly run: () => Promise<void>;
}

const retryIntervalMs = 60_000;
/**
 * A measurement waits at most this long for a retry, so that a hanging disk cannot stop the other metrics. The wait comes
 * after the wait for exporters, so the slow metrics may be published with a later sample.
 */
const confirmationTimeoutMs = 2_000;
/**
 * A write hangs once this many checks have found it running, which takes 60 to 90 s. Checks are counted instead of time, so
 * that the sleep of a machine is no hang.
 */
const hang = { checks: 3, checkIntervalMs: 30_000 } as const;

/** A person's request waits at most this long for the disk, which is less than the timeouts of all clients. */
const requestTimeoutMs = 8_000;

const metric: MetricDefinition = {
  name: 'starling.state.unsaved',
  attributes: {},
  unit: '',
  type: 'gauge',
  exponent: 0,
};

export class UnsavedFiles {
  readonly #files = new Map<string, WatchedFile>();
  /** The last write of each file whose last write has failed. */
  readonly #unsaved = new Map<WatchedFile, Write>();
  /** The newest write of each file that is being written. */
  readonly #latest = new Map<WatchedFile, object>();
  readonly #running = new Set<{ readonly name: string; readonly work: Promise<unknown>; checks: number }>();
  readonly #scheduler: Scheduler;
  readonly #otherUnsavedNames: () => readonly string[];
  #hasFailed = false;
  /** True if the previous reading has named files whose writes had failed. */
  #isReported = false;
  /** True if the previous reading has stopped waiting for its retry. */
  #wasRetrySlow = false;

  /** @param otherUnsavedNames returns the unsaved files that repeat their writes by themselves */
  constructor(scheduler: Scheduler, otherUnsavedNames: () => readonly string[] = () => []) {
    this.#scheduler = scheduler;
    this.#otherUnsavedNames = otherUnsavedNames;
    scheduler.every(retryIntervalMs, () => this.#retry());
    scheduler.every(hang.checkIntervalMs, () => {
      for (const write of this.#running) write.checks += 1;
    });
  }

  /** Returns a storage whose writes are watched. */
  watch(storage: Storage): Storage {
    return (options) => {
      const file = storage(options);
      this.#files.set(options.name, file);
      return {
        read: (parse) => file.read(parse),
        write: (text) => this.#write(file, { name: options.name, run: () => file.write(text) }),
        get hasWriteError(): boolean {
          return file.hasWriteError === true;
        },
      };
    };
  }

  /** Returns a storage of block files whose writes are watched. A file for which the disk has no room is only a gap. */
  watchBlocks(storage: BlockStorage): BlockStorage {
    return {
      open: async (name, bytes) => {
        const file = await storage.open(name, bytes);
        return file && this.#watchBlockFile(name, file);
      },
      create: async (name, bytes) =>
        this.#watchBlockFile(name, await this.#whileRunning(name, storage.create(name, bytes))),
      freeBytes: () => storage.freeBytes(),
    };
  }

  /**
   * Returns the number of unsaved files, or no reading if no write has ever failed. Call this method after the disks have
   * been measured. A failed write is repeated before its first report, because the disk may have been freed since.
   */
  async readings(): Promise<Reading[]> {
    const isRetrySlow = this.#unsaved.size > 0 && !this.#isReported && !(await this.#retryInTime());
    // A slow retry may still succeed, so its result is left to the next reading. A second slow retry counts as failed.
    const failed = isRetrySlow && !this.#wasRetrySlow ? [] : this.#failedNames();
    this.#wasRetrySlow = isRetrySlow;
    this.#isReported = failed.length > 0;
    const hanging = [...this.#running].flatMap(({ name, checks }) => (checks >= hang.checks ? name : []));
    const names = [...new Set([...failed, ...hanging, ...this.#otherUnsavedNames()])].sort();
    this.#hasFailed ||= names.length > 0;
    const reason = `${names.join(', ')}${hanging.length > 0 ? ' (a write has lasted over a minute)' : ''}`;
    return this.#hasFailed ? [{ metric, value: names.length, reason }] : [];
  }

  /** Waits for the writes of these files that have begun, repeats a failed write, and returns the files that are not saved. */
  async among(names: readonly string[]): Promise<string[]> {
    const isSaved = async (name: string): Promise<boolean> => {
      for (const [file, write] of this.#unsaved) if (write.name === name) void this.#write(file, { ...write });
      const writes = [...this.#running].flatMap((running) => (running.name === name ? running.work : []));
      await Promise.allSettled(writes);
      return this.#files.get(name)?.hasWriteError !== true;
    };
    const results = await Promise.all(
      names.map((name) => withDeadline(this.#scheduler, requestTimeoutMs, isSaved(name))),
    );
    return names.filter((_, index) => results[index] !== true);
  }

  #watchBlockFile(name: string, file: BlockFile): BlockFile {
    const watched = { hasWriteError: false };
    let lastWrite = Promise.resolve();
    return {
      read: (position, target) => file.read(position, target),
      write: async (blocks) => {
        let result = Promise.resolve();
        // One write at a time, so that a retry cannot overwrite newer blocks.
        const run = (): Promise<void> => {
          result = lastWrite.then(() => file.write(blocks));
          lastWrite = result.then(
            () => void (watched.hasWriteError = false),
            () => void (watched.hasWriteError = true),
          );
          return lastWrite;
        };
        await this.#write(watched, { name, run });
        return result;
      },
    };
  }

  /** Checks `hasWriteError` again, because a saved file stays in the map while a newer write of that file is running. */
  #failedNames(): string[] {
    return [...this.#unsaved].flatMap(([file, { name }]) => (file.hasWriteError === true ? name : []));
  }

  /** Resolves to false if the retry is still running at the timeout. */
  async #retryInTime(): Promise<boolean> {
    const hasEnded = this.#retry().then(() => true);
    return (await withDeadline(this.#scheduler, confirmationTimeoutMs, hasEnded)) ?? false;
  }

  async #retry(): Promise<void> {
    await Promise.all([...this.#unsaved].map(([file, write]) => this.#write(file, { ...write })));
  }

  async #write(file: WatchedFile, write: Write): Promise<void> {
    this.#latest.set(file, write);
    // A retry during this write must not bring an older content back.
    if (this.#unsaved.has(file)) this.#unsaved.set(file, write);
    await this.#whileRunning(write.name, write.run());
    if (this.#latest.get(file) !== write) return;
    this.#latest.delete(file);
    if (file.hasWriteError !== true) return void this.#unsaved.delete(file);
    this.#hasFailed = true;
    this.#unsaved.set(file, write);
  }

  async #whileRunning<Result>(name: string, work: Promise<Result>): Promise<Result> {
    const running = { name, work, checks: 0 };
    this.#running.add(running);
    try {
      return await work;
    } finally {
      this.#running.delete(running);
    }
  }
}
