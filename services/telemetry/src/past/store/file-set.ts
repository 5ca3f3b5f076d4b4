/** Opens the files of a store, and adds a file while the limit and the disk allow it. */
import type { BlockStorage } from '../../feature/block-storage.ts';
import { fileBytes, minuteMs, slotsPerFile } from './layout.ts';
import { SeriesFile } from './series-file.ts';

/** All files together take at most this share of the room that they and the free space make up. */
const maxDiskShare = 1 / 3;
/** The wait after a failed search for room. */
export const retryMs = 10 * minuteMs;

export class FileSet {
  /** The error of the last failed attempt to open or create a file. */
  error: string | null = null;
  readonly #storage: BlockStorage;
  readonly #maxFiles: number;
  readonly #onAdded: (file: SeriesFile, isFirstOfStore: boolean) => void;
  readonly #files = new Map<number, SeriesFile>();
  #addAtMs = 0;

  /** @param onAdded is called with each opened or created file */
  constructor(storage: BlockStorage, maxFiles: number, onAdded: (file: SeriesFile, isFirstOfStore: boolean) => void) {
    this.#storage = storage;
    this.#maxFiles = maxFiles;
    this.#onAdded = onAdded;
  }

  get byIndex(): ReadonlyMap<number, SeriesFile> {
    return this.#files;
  }

  /** Why a series gets no slot if all files are full. */
  get refusal(): 'no-room' | 'limit' {
    return this.#files.size < this.#maxFiles ? 'no-room' : 'limit';
  }

  /** Returns the slots of the files that may be added at present, if the disk has room. */
  addableSlots(nowMs: number): number {
    return nowMs < this.#addAtMs ? 0 : (this.#maxFiles - this.#files.size) * slotsPerFile;
  }

  /** Opens the existing files, or creates the first file. Never rejects. */
  async open(): Promise<void> {
    for (let index = 0; index < this.#maxFiles; index++) await this.#open(index);
    if (this.#files.size === 0) await this.add(Number.NEGATIVE_INFINITY);
  }

  /** Opens a file that could not be read before, or creates a file. Never rejects. */
  async add(nowMs: number): Promise<void> {
    const before = this.#files.size;
    this.error = null;
    for (let index = 0; index < this.#maxFiles && this.#files.size === before; index++) {
      if (this.#files.has(index) || (await this.#open(index)) !== 'absent') continue;
      await this.#create(index).catch((error: unknown) => (this.error = codeOf(error)));
      break;
    }
    if (this.#files.size === before) this.#addAtMs = nowMs + retryMs;
  }

  async #open(index: number): Promise<'opened' | 'absent' | 'unreadable'> {
    try {
      const blocks = await this.#storage.open(`series-${index}`, fileBytes);
      if (blocks === null) return 'absent';
      const file = new SeriesFile(blocks);
      await file.load();
      this.#files.set(index, file);
      this.#onAdded(file, false);
      return 'opened';
    } catch (error) {
      this.error = `series-${index}: ${codeOf(error)}`;
      return 'unreadable';
    }
  }

  async #create(index: number): Promise<void> {
    const usedBytes = this.#files.size * fileBytes;
    if (usedBytes + fileBytes > maxDiskShare * (usedBytes + (await this.#storage.freeBytes()))) return;
    const file = await SeriesFile.begin(await this.#storage.create(`series-${index}`, fileBytes));
    this.#files.set(index, file);
    this.#onAdded(file, index === 0);
  }
}

/** The message of an error has a path, which the list of gaps must not publish. */
export function codeOf(error: unknown): string {
  return (error as { readonly code?: string }).code ?? 'an unknown error';
}
