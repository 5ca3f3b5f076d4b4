import { randomInt } from 'node:crypto';
import { writeDurably } from './durable-file.ts';
import { IdentityError } from './identity-error.ts';

/** How soon a failed write is repeated, milliseconds. */
const retryMs = 10_000;

/**
 * Minimum gap between the stored incarnation and an incarnation that could not be saved. Later starts count up from the
 * stored incarnation, and learn the greater incarnation from the network before they reach it.
 */
const minDistance = 1_000;

/** Called with an error when the disk cannot be written, and with null when it can be written again. */
export type DiskErrorListener = (error: IdentityError | null) => void;

/** Ensures that no later start uses an incarnation again, even if the disk is full. */
export class IncarnationFile {
  readonly #path: string;
  readonly #onDiskError: DiskErrorListener;
  #stored: number;
  #hasError = false;
  #isClosed = false;
  #retry: NodeJS.Timeout | null = null;
  #lastWrite: Promise<void> = Promise.resolve();

  constructor(path: string, stored: number, onDiskError: DiskErrorListener) {
    this.#path = path;
    this.#stored = stored;
    this.#onDiskError = onDiskError;
  }

  /** Returns the incarnation of this start: the next one or, if the disk cannot be written, the time in milliseconds. */
  async next(): Promise<number> {
    const next = this.#stored + 1;
    try {
      await this.persist(next);
      return next;
    } catch (error) {
      if (!isDiskError(error)) throw error;
      // The random number serves if the clock was set back.
      const unused = Math.max(Date.now(), next + minDistance + randomInt(1_000_000));
      await this.persist(unused);
      return unused;
    }
  }

  /**
   * Resolves when the incarnation, or a greater one, is on disk. If the disk cannot be written, it resolves as well, unless a
   * later start could reach the incarnation, and the write is repeated until it succeeds.
   * @throws IdentityError
   */
  persist(incarnation: number): Promise<void> {
    // One at a time, since two writes would share the temporary file. A failed write does not stop the next one.
    this.#lastWrite = this.#lastWrite.catch(() => undefined).then(() => this.#write(incarnation));
    return this.#lastWrite;
  }

  /** After it resolves, the file belongs to the next process. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#lastWrite.catch(() => undefined);
    if (this.#retry !== null) clearTimeout(this.#retry);
  }

  async #write(incarnation: number): Promise<void> {
    if (incarnation <= this.#stored) return;
    try {
      await writeDurably(this.#path, `${incarnation}\n`);
      this.#stored = incarnation;
      if (this.#hasError) this.#onDiskError(null);
      this.#hasError = false;
    } catch (error) {
      if (!isDiskError(error) || incarnation < this.#stored + minDistance) throw error;
      if (!this.#hasError) this.#onDiskError(error);
      this.#hasError = true;
      if (this.#retry !== null) clearTimeout(this.#retry);
      if (this.#isClosed) return;
      this.#retry = setTimeout(() => void this.persist(incarnation).catch(() => undefined), retryMs).unref();
    }
  }
}

function isDiskError(error: unknown): error is IdentityError {
  return error instanceof IdentityError && error.code === 'disk-error';
}
