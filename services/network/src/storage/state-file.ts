/** A file that a node can lose: the history of its machine, or the records of others. */
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import type { StoredFile, StoredFileOptions } from '@starling/runtime';
import { overwrite, readWhole, writeDurably } from '../identity/durable-file.ts';
import { Reserve } from './reserve.ts';
import { WriteSlots } from './write-slots.ts';

export interface StateFileOptions extends StoredFileOptions {
  readonly dataDir: string;
  readonly log: { warn(fields: object, text: string): void };
}

const blockBytes = 4_096;
/** All files of the process share the threads that write. */
const writeSlots = new WriteSlots();

export class StateFile implements StoredFile {
  readonly #path: string;
  readonly #maxBytes: number;
  readonly #content: string;
  readonly #isOverwritten: boolean;
  readonly #log: StateFileOptions['log'];
  readonly #reserve: Reserve | null;
  #lastWrite: Promise<void> = Promise.resolve();
  #hasWriteError = false;

  constructor({ dataDir, name, maxBytes, content, isOverwritten = false, reservedBytes, log }: StateFileOptions) {
    this.#path = join(dataDir, name);
    this.#maxBytes = maxBytes;
    this.#content = content;
    this.#isOverwritten = isOverwritten;
    this.#log = log;
    this.#reserve = reservedBytes === undefined ? null : new Reserve(this.#path, Math.min(maxBytes, reservedBytes));
  }

  /**
   * Null if there is no file. A file that cannot be read, or for which `parse` throws, is renamed, so that nothing
   * overwrites it. Never rejects.
   */
  async read<T>(parse: (text: string) => T): Promise<T | null> {
    const path = this.#path;
    await this.#reserve?.setAside();
    try {
      const file = await readWhole(path, this.#maxBytes);
      return file === null ? null : parse(file.text);
    } catch (error) {
      const reason = (error as Error).message;
      const damaged = `${path}.damaged`;
      const result = await rename(path, damaged).then(
        () =>
          `It was renamed to ${damaged}, and a new file will be created. Check the disk, then delete the damaged file.`,
        () => `Move ${path} away: it will be overwritten.`,
      );
      this.#log.warn({ reason }, `The saved ${this.#content} cannot be read. ${result}`);
      return null;
    }
  }

  get hasWriteError(): boolean {
    return this.#hasWriteError;
  }

  /** Replaces the content. An error is logged once until a write succeeds. Never rejects. */
  write(text: string): Promise<void> {
    // One at a time, since two writes would share the temporary file.
    this.#lastWrite = this.#lastWrite.then(() => writeSlots.run(() => this.#write(text)));
    return this.#lastWrite;
  }

  async #write(text: string): Promise<void> {
    try {
      const isOneBlock = this.#isOverwritten && text.length <= blockBytes;
      const content = isOneBlock ? text.padEnd(blockBytes, '\n') : text;
      if (!isOneBlock || !(await overwrite(this.#path, Buffer.from(content)))) await writeDurably(this.#path, content);
      this.#hasWriteError = false;
      await this.#reserve?.setAside();
    } catch (error) {
      if ((await this.#reserve?.write(text)) === true) return void (this.#hasWriteError = false);
      const reason = (error as Error).message;
      if (!this.#hasWriteError)
        this.#log.warn({ reason }, `The ${this.#content} cannot be saved; a restart would lose it`);
      this.#hasWriteError = true;
    }
  }
}
