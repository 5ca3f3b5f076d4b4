/**
 * Keeps room for a small state file on a full disk. Two files of a fixed size are set aside in advance. When the disk is full, a
 * new content is written over one of them, which then changes places with the state file. The state file is therefore
 * complete at every moment, and the room is never given back to the programs that have filled the disk.
 */
import { link, rename, stat } from 'node:fs/promises';
import { overwrite, writeDurably } from '../identity/durable-file.ts';

export class Reserve {
  readonly #path: string;
  readonly #bytes: number;
  readonly #spares: readonly [first: string, second: string];

  constructor(path: string, bytes: number) {
    this.#path = path;
    this.#bytes = bytes;
    this.#spares = [`${path}.spare-1`, `${path}.spare-2`];
  }

  /** Creates the spare files that are missing. Never rejects. */
  async setAside(): Promise<void> {
    for (const spare of this.#spares) {
      const size = (await stat(spare).catch(() => null))?.size;
      if (size !== this.#bytes) await writeDurably(spare, '\n'.repeat(this.#bytes)).catch(() => undefined);
    }
  }

  /** Replaces the state file without any new block. Resolves to false if the text does not fit, or the write fails. */
  async write(text: string): Promise<boolean> {
    const [first, second] = this.#spares;
    const content = Buffer.alloc(this.#bytes, '\n');
    // After a crash between the two renames below, the first spare file is missing.
    if ((await stat(first).catch(() => null)) === null) await rename(second, first).catch(() => undefined);
    if (content.write(text) < Buffer.byteLength(text) || !(await overwrite(first, content))) return false;
    try {
      // This fails while the second spare file is unused. Later, the state file is a former spare file, and is kept as one.
      await link(this.#path, second).catch(() => undefined);
      await rename(first, this.#path);
      await rename(second, first).catch(() => undefined);
      return true;
    } catch {
      return false;
    }
  }
}
