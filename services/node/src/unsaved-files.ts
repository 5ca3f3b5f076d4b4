/** Repeats the writes of state files that have failed, and reports these files as a metric for the rule `state-unsaved`. */
import {
  type Reading,
  type Scheduler,
  type StoredFile,
  type StoredFileOptions,
  withDeadline,
} from '@starling/features/node';
import type { MetricDefinition } from '@starling/gossip';

type Storage = (options: StoredFileOptions) => StoredFile;

const retryIntervalMs = 60_000;
/**
 * A measurement waits at most this long for a retry, so that a hanging disk cannot stop the other metrics. The wait comes
 * after the wait for exporters, so the slow metrics may be published with a later sample.
 */
const confirmationTimeoutMs = 2_000;

const metric: MetricDefinition = {
  name: 'starling.state.unsaved',
  attributes: {},
  unit: '',
  type: 'gauge',
  exponent: 0,
};

export class UnsavedFiles {
  /** The last text of each file whose last write has failed. */
  readonly #unsaved = new Map<StoredFile, { readonly name: string; readonly text: string }>();
  /** The newest write of each file that is being written. */
  readonly #latest = new Map<StoredFile, object>();
  readonly #scheduler: Scheduler;
  #hasFailed = false;
  /** True if the previous reading has named unsaved files. */
  #isReported = false;
  /** True if the previous reading has stopped waiting for its retry. */
  #wasRetrySlow = false;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
    scheduler.every(retryIntervalMs, () => this.#retry());
  }

  /** Returns a storage whose failed writes are remembered. */
  watch(storage: Storage): Storage {
    return (options) => {
      const file = storage(options);
      return {
        read: (parse) => file.read(parse),
        write: (text) => this.#write(file, options.name, text),
        get hasWriteError(): boolean {
          return file.hasWriteError === true;
        },
      };
    };
  }

  /**
   * Returns the number of unsaved files, or no reading if no write has ever failed. Call this method after the disks have
   * been measured. A failed write is repeated before its first report, because the disk may have been freed since.
   */
  async readings(): Promise<Reading[]> {
    const isRetrySlow = this.#unsaved.size > 0 && !this.#isReported && !(await this.#retryInTime());
    // A slow retry may still succeed, so its result is left to the next reading. A second slow retry counts as failed.
    const names = isRetrySlow && !this.#wasRetrySlow ? [] : this.#failedNames();
    this.#wasRetrySlow = isRetrySlow;
    this.#isReported = names.length > 0;
    return this.#hasFailed ? [{ metric, value: names.length, reason: names.sort().join(', ') }] : [];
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
    await Promise.all([...this.#unsaved].map(([file, { name, text }]) => this.#write(file, name, text)));
  }

  async #write(file: StoredFile, name: string, text: string): Promise<void> {
    const write = { name, text };
    this.#latest.set(file, write);
    // A retry during this write must not bring an older text back.
    if (this.#unsaved.has(file)) this.#unsaved.set(file, write);
    await file.write(text);
    if (this.#latest.get(file) !== write) return;
    this.#latest.delete(file);
    if (file.hasWriteError !== true) return void this.#unsaved.delete(file);
    this.#hasFailed = true;
    this.#unsaved.set(file, write);
  }
}
