/**
 * Puts every stored file with measurements on the disk once a minute, at the cost of one short write.
 *
 * An atomic replacement of even a tiny file writes about 50 kB, because the file system commits its journal twice. A dozen
 * files each minute would wear out an SD card. So a checkpoint writes only what has changed in each file since that file was
 * last replaced, and all files share one write in place (checkpoint-file.ts). A start applies the changes. A file is replaced
 * once its changes have cost as much as a replacement, and when the node stops.
 */
import { crc32 } from 'node:zlib';
import type { Scheduler, StoredFile, StoredFileOptions } from '@starling/runtime';
import type { BlockStorage } from '../feature/block-storage.ts';
import { type Change, CheckpointFile, maxDeltaBytes } from './checkpoint-file.ts';
import { applyDelta, makeDelta } from './text-delta.ts';

type Storage = (options: StoredFileOptions) => StoredFile;

export const checkpointIntervalMs = 60_000;

/**
 * The changes of a file may take this much in all checkpoints together, plus the file's size, before the file is replaced.
 * That is several times the cost of a replacement, since a checkpoint fills a whole block anyway.
 */
const replacementBytes = 200_000;

interface MeasuredFile {
  readonly name: string;
  readonly file: StoredFile;
  /** Returns the present content. */
  current?: () => string;
  /** The file's content on the disk; null if there is none, or if a failed write has left it unknown. */
  base: Buffer | null;
  /** The newest content that was given to the file or to a checkpoint. */
  text: string | null;
  /** What the changes since the last replacement have taken in all checkpoints. */
  spentBytes: number;
}

export class Checkpoints {
  readonly #checkpoint: CheckpointFile;
  readonly #onError: (error: unknown) => void;
  readonly #files = new Map<string, MeasuredFile>();
  #changes = new Map<string, Change>();
  /** True if `#changes` differs from the last checkpoint. */
  #isUnsaved = false;
  #lastWrite: Promise<unknown> = Promise.resolve();
  #running: Promise<void> | null = null;
  #cancel = (): void => undefined;

  /**
   * Never rejects: without a readable checkpoint, each file has the content of its last replacement.
   * @param onError gets the errors of the functions that return the contents
   */
  static async open(
    blocks: BlockStorage,
    scheduler: Scheduler,
    onError: (error: unknown) => void,
  ): Promise<Checkpoints> {
    const checkpoints = new Checkpoints(new CheckpointFile(blocks), onError);
    checkpoints.#changes = new Map(await checkpoints.#checkpoint.read().catch(() => []));
    const task = scheduler.every(checkpointIntervalMs, () => void checkpoints.#saveUnlessRunning());
    checkpoints.#cancel = (): void => task.cancel();
    return checkpoints;
  }

  private constructor(checkpoint: CheckpointFile, onError: (error: unknown) => void) {
    this.#checkpoint = checkpoint;
    this.#onError = onError;
  }

  /** Returns a storage whose files with measurements take part in the checkpoints. */
  cover(storage: Storage): Storage {
    return (options) => {
      const file = storage(options);
      if (options.hasMeasurements !== true) return file;
      const measured: MeasuredFile = { name: options.name, file, base: null, text: null, spentBytes: 0 };
      this.#files.set(options.name, measured);
      return {
        read: (parse) => file.read((text) => parse(this.#recover(measured, text))),
        write: (text) => this.#replace(measured, text),
        keepSaved: (current) => void (measured.current = current),
        checkpoint: () => this.#saveUnlessRunning(),
        get hasWriteError(): boolean {
          return file.hasWriteError === true;
        },
      };
    };
  }

  /** Replaces each file that has changes, so that a release without checkpoints finds everything. Never rejects. */
  async close(): Promise<void> {
    this.#cancel();
    await this.#running;
    const changed = [...this.#files.values()].filter(({ name }) => this.#changes.has(name));
    await Promise.all(changed.map((measured) => this.#replace(measured, this.#presentText(measured))));
  }

  /** Returns the content of a file with the changes of the last checkpoint. */
  #recover(measured: MeasuredFile, text: string): string {
    const change = this.#changes.get(measured.name);
    const base = baseOf(text);
    const isChanged = change?.baseChecksum === crc32(base);
    measured.base = base;
    measured.text = isChanged ? applyDelta(base, change.delta) : text;
    return measured.text;
  }

  async #replace(measured: MeasuredFile, text: string | null): Promise<void> {
    if (text === null) return;
    measured.text = text;
    await measured.file.write(text);
    measured.base = measured.file.hasWriteError === true ? null : baseOf(text);
    if (measured.base === null) return;
    const outdated = this.#changes.get(measured.name);
    measured.text = text;
    measured.spentBytes = 0;
    this.#isUnsaved = this.#changes.delete(measured.name) || this.#isUnsaved;
    // The file has returned to an earlier content, to which a start would apply the outdated change.
    if (outdated?.baseChecksum === crc32(measured.base)) await this.#writeCheckpoint();
  }

  /** A disk that hangs must not queue one checkpoint after the other. */
  #saveUnlessRunning(): Promise<void> {
    return (this.#running ??= this.#save().finally(() => (this.#running = null)));
  }

  async #save(): Promise<void> {
    const due = [...this.#files.values()].filter((measured) => !this.#noteChange(measured));
    const isSaved = !this.#isUnsaved || (await this.#writeCheckpoint());
    const unsaved = isSaved ? [] : [...this.#files.values()].filter(({ name }) => this.#changes.has(name));
    await Promise.all([...new Set([...due, ...unsaved])].map((measured) => this.#replace(measured, measured.text)));
  }

  /** Notes what has changed in a file. Returns false if the file must be replaced instead. */
  #noteChange(measured: MeasuredFile): boolean {
    const { name, base } = measured;
    const text = this.#presentText(measured);
    if (text === null || text === measured.text) return true;
    measured.text = text;
    if (base === null) return false;
    const delta = makeDelta(base, text);
    measured.spentBytes += delta.length;
    const others = [...this.#changes].filter(([other]) => other !== name);
    const totalBytes = others.reduce((sum, [, change]) => sum + change.delta.length, delta.length);
    if (totalBytes > maxDeltaBytes || measured.spentBytes > replacementBytes + base.length) return false;
    this.#changes.set(name, { baseChecksum: crc32(base), delta });
    this.#isUnsaved = true;
    return true;
  }

  #presentText({ current, text }: MeasuredFile): string | null {
    try {
      return current?.() ?? text;
    } catch (error) {
      this.#onError(error);
      return text;
    }
  }

  /** Resolves to false if the write has failed. */
  #writeCheckpoint(): Promise<boolean> {
    const written = this.#lastWrite.then(async () => {
      this.#isUnsaved = false;
      try {
        await this.#checkpoint.write(this.#changes);
        return true;
      } catch {
        this.#isUnsaved = true;
        return false;
      }
    });
    this.#lastWrite = written;
    return written;
  }
}

/** A file that was saved into its reserved room has line breaks appended, which are no part of its content. */
function baseOf(text: string): Buffer {
  return Buffer.from(text.trimEnd());
}
