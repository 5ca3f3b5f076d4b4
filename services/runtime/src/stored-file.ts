/** The interface of a file in the data directory. A test replaces the file by a text in memory. */

export interface StoredFileOptions {
  /** The file's name in the data directory. All later releases must be able to read the file's format. */
  readonly name: string;
  readonly maxBytes: number;
  /** What the file contains, for log messages, such as `history of this machine`. */
  readonly content: string;
  /** True if the content changes with the node's measurements. Such a file has `keepSaved`. */
  readonly hasMeasurements?: boolean;
  /**
   * Overwrites a short content in place, which spares the disk the new directory entry and inode of an atomic replacement.
   * The format must have a checksum, and must tolerate line breaks at its end.
   */
  readonly isOverwritten?: boolean;
  /** Room that is set aside, so that a content of this size can be saved on a full disk. The content gets line breaks appended. */
  readonly reservedBytes?: number;
}

/** A file in the node's data directory. Errors are logged, so the promises never reject. */
export interface StoredFile {
  /**
   * Reads and parses the file; resolves to null if there is none. If `parse` throws, the file is renamed to preserve
   * it.
   */
  read<T>(parse: (text: string) => T): Promise<T | null>;
  /** Replaces the file's content, atomically unless the file `isOverwritten`. */
  write(text: string): Promise<void>;
  /** Names the function that returns the present content, which is then on the disk within a minute. */
  keepSaved?(current: () => string): void;
  /** Puts the content of `keepSaved` on the disk now, which costs much less than `write`. Never rejects. */
  checkpoint?(): Promise<void>;
  /** True if the last completed `write` has failed, as on a full disk. The file then has its previous content. */
  readonly hasWriteError?: boolean;
}
