/**
 * The rows of one resolution in one file. A new row replaces the row that was written longest ago, whatever time it states.
 * So a wrong clock adds rows with wrong times, and selects no row to overwrite.
 */
import type { BlockFile, BlockWrite } from '../../feature/block-storage.ts';
import { decodeCoverageBlock, encodeCoverageBlock } from './coverage-block.ts';
import {
  coverageBlockBytes,
  decodeRowHeader,
  isWritten,
  positionOfCoverages,
  positionOfTier,
  rowBytes,
  tiers,
} from './layout.ts';
import type { Row } from './open-interval.ts';

export type RowVisitor = (row: Row) => void;

const rowsPerRead = 384;
/** While the disk rejects writes, this many rows wait in memory. That is four hours of minutes. */
const maxUnsavedRows = 240;

export class Ring {
  readonly stepMs: number;
  /** The highest sequence of all rows. */
  sequence = 0;
  hasDamagedRow = false;
  readonly #file: BlockFile;
  readonly #position: number;
  readonly #coveragesPosition: number;
  /** The interval of each row, or 0, so that a read can skip most of the file. */
  readonly #intervals: Uint32Array;
  /** The rows that are not on the disk yet, by index, oldest first. */
  readonly #unsaved = new Map<number, Row>();
  #next = 0;

  constructor(file: BlockFile, level: 0 | 1 | 2) {
    this.stepMs = tiers[level].stepMs;
    this.#file = file;
    this.#position = positionOfTier(level);
    this.#coveragesPosition = positionOfCoverages(level);
    this.#intervals = new Uint32Array(tiers[level].rows);
  }

  /**
   * Visits all intact rows, finds the place of the next row, and resolves to the newest row. The bytes of a visited row
   * are valid only during the visit.
   */
  async load(visit: RowVisitor): Promise<Row | null> {
    let newest: Row | null = null;
    await this.#scan(
      () => true,
      (row, index) => {
        const { header } = row;
        this.#intervals[index] = header.interval;
        if (header.sequence > this.sequence) {
          this.sequence = header.sequence;
          this.#next = (index + 1) % this.#intervals.length;
          newest = { ...row, bytes: row.bytes.slice() };
        }
        visit(row);
      },
    );
    return newest;
  }

  has(interval: number): boolean {
    return this.#intervals.includes(interval);
  }

  hasRowBefore(unixMs: number): boolean {
    return this.#intervals.some((interval) => interval > 0 && interval * this.stepMs < unixMs);
  }

  append(row: Row): void {
    const { sequence, interval } = row.header;
    this.#intervals[this.#next] = interval;
    this.#unsaved.set(this.#next, row);
    this.#next = (this.#next + 1) % this.#intervals.length;
    this.sequence = sequence;
    if (this.#unsaved.size > maxUnsavedRows) this.#unsaved.delete(this.#unsaved.keys().next().value as number);
  }

  /** Returns the unsaved rows, and the function to call once they are on the disk. */
  takeWrites(): { readonly writes: BlockWrite[]; readonly onSaved: () => void } {
    const rows = [...this.#unsaved];
    const coverages = rows.flatMap(([index, { header, partial }]) => {
      const position = this.#coveragesPosition + index * coverageBlockBytes;
      return partial.size === 0 ? [] : { position, bytes: encodeCoverageBlock(header.sequence, partial) };
    });
    return {
      writes: [
        ...rows.map(([index, { bytes }]) => ({ position: this.#position + index * rowBytes, bytes })),
        ...coverages,
      ],
      onSaved: () => rows.forEach(([index]) => this.#unsaved.delete(index)),
    };
  }

  /** Visits the rows that begin between two Unix times, in no particular order. Rows that are appended meanwhile are left out. */
  read(fromMs: number, toMs: number, visit: RowVisitor): Promise<void> {
    const { sequence, stepMs } = this;
    const isInRange = (interval: number): boolean => interval * stepMs >= fromMs && interval * stepMs < toMs;
    return this.#scan(
      isInRange,
      (row) => row.header.sequence <= sequence && isInRange(row.header.interval) && visit(row),
    );
  }

  async #scan(isWanted: (interval: number) => boolean, visit: (row: Row, index: number) => unknown): Promise<void> {
    const unsaved = new Map(this.#unsaved);
    const buffer = new Uint8Array(rowsPerRead * rowBytes);
    const blocks = new Uint8Array(rowsPerRead * coverageBlockBytes);
    for (let start = 0; start < this.#intervals.length; start += rowsPerRead) {
      const intervals = this.#intervals.subarray(start, start + rowsPerRead);
      const skipped = intervals.findIndex(isWanted);
      if (skipped === -1) continue;
      const first = start + skipped;
      const count = intervals.findLastIndex(isWanted) + 1 - skipped;
      const blocksPosition = this.#coveragesPosition + first * coverageBlockBytes;
      // On a busy machine, each step of a read waits for a thread, so the two reads wait together.
      await Promise.all([
        this.#file.read(this.#position + first * rowBytes, buffer.subarray(0, count * rowBytes)),
        this.#file.read(blocksPosition, blocks.subarray(0, count * coverageBlockBytes)),
      ]);
      for (let offset = 0; offset < count; offset++) {
        const row = unsaved.get(first + offset) ?? rowAt(buffer, blocks, offset);
        if (row !== null) visit(row, first + offset);
        else this.hasDamagedRow ||= isWritten(buffer, offset * rowBytes);
      }
    }
  }
}

function rowAt(rows: Uint8Array, blocks: Uint8Array, index: number): Row | null {
  const bytes = rows.subarray(index * rowBytes, (index + 1) * rowBytes);
  const header = decodeRowHeader(bytes);
  if (header === null) return null;
  const block = blocks.subarray(index * coverageBlockBytes, (index + 1) * coverageBlockBytes);
  return { bytes, header, partial: decodeCoverageBlock(block, header.sequence) };
}
