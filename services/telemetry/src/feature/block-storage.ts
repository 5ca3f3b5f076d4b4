/** Files of a fixed size in the data directory, which a feature reads and overwrites in parts. */

export interface BlockWrite {
  readonly position: number;
  readonly bytes: Uint8Array;
}

/** All methods reject with the error of the file system. */
export interface BlockFile {
  /** Fills `target`. A part that is missing, or that lies on a bad sector, reads as zeros. */
  read(position: number, target: Uint8Array): Promise<void>;
  /** Resolves when the bytes are on the disk. A power cut before that may leave any part of them. */
  write(writes: readonly BlockWrite[]): Promise<void>;
}

export interface BlockStorage {
  /** Resolves to null if there is no such file. A file that was cut short gets its size back. */
  open(name: string, bytes: number): Promise<BlockFile | null>;
  /** Fills a new file with zeros, so that later writes need no free space. */
  create(name: string, bytes: number): Promise<BlockFile>;
  freeBytes(): Promise<number>;
}

/** Files that last only as long as the process. The kernel gives memory only to the pages that are written. */
export const blocksInMemory: BlockStorage = {
  open: async () => null,
  create: async (_name, size) => {
    const content = new Uint8Array(size);
    return {
      read: async (position, target) => target.set(content.subarray(position, position + target.length)),
      write: async (writes) => writes.forEach(({ position, bytes }) => content.set(bytes, position)),
    };
  },
  freeBytes: async () => Number.POSITIVE_INFINITY,
};
