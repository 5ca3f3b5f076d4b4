/** Files of a fixed size in memory, for tests and for the virtual fleet. Only the written parts take memory. */
import type { BlockFile, BlockStorage } from './block-storage.ts';

const blockBytes = 512;

export class MemoryBlocks implements BlockStorage {
  /** The written blocks of each file, by position. */
  readonly files = new Map<string, Map<number, Uint8Array>>();
  diskBytes = 1e12;
  /** Returns the code of the error with which a write fails now, or null. */
  writeError: () => string | null = () => null;
  /** The number of writes that have waited for the disk. */
  syncs = 0;
  #fileBytes = 0;

  async open(name: string, bytes: number): Promise<BlockFile | null> {
    this.#fileBytes = bytes;
    const blocks = this.files.get(name);
    return blocks === undefined ? null : this.#fileOf(blocks);
  }

  async create(name: string): Promise<BlockFile> {
    this.#checkWrite();
    const blocks = new Map<number, Uint8Array>();
    this.files.set(name, blocks);
    return this.#fileOf(blocks);
  }

  async freeBytes(): Promise<number> {
    return this.diskBytes - this.files.size * this.#fileBytes;
  }

  #checkWrite(): void {
    const code = this.writeError();
    if (code !== null) throw Object.assign(new Error(code), { code });
  }

  #fileOf(blocks: Map<number, Uint8Array>): BlockFile {
    return {
      read: async (position, target) => {
        target.fill(0);
        for (let offset = 0; offset < target.length; offset += blockBytes) {
          const block = blocks.get(position + offset);
          if (block !== undefined) target.set(block, offset);
        }
      },
      write: async (writes) => {
        this.#checkWrite();
        this.syncs += 1;
        for (const { position, bytes } of writes)
          for (let offset = 0; offset < bytes.length; offset += blockBytes)
            blocks.set(position + offset, bytes.slice(offset, offset + blockBytes));
      },
    };
  }
}
