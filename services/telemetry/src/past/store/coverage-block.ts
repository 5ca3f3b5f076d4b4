/**
 * The block that says for which part of a row each series existed. Only a row with such a series gets a block.
 *
 *     block    = u32 CRC-32 | u32 sequence of the row | 200 × u8 number of the slot's coverage, or 0 | coverages
 *     coverage = u8 count | count × (u16 from | u16 to)
 *
 * The series of one source begin and end together, so they share a coverage.
 */
import { type Coverage, type CoveredSpan, shareOf } from '../query/coverage.ts';
import { coverageBlockBytes, isIntact, seal, slotsPerFile, u32At, viewOf } from './layout.ts';

/** The coverages of the series that existed for only a part of a row, by slot. */
export type PartialSlots = ReadonlyMap<number, Coverage>;

export const noPartialSlots: PartialSlots = new Map();
const headerBytes = 8;
const spanBytes = 4;

/** When the block is full, a further coverage is replaced by the stored coverage of the nearest share. */
export function encodeCoverageBlock(sequence: number, partial: PartialSlots): Uint8Array {
  const block = new Uint8Array(coverageBlockBytes);
  const view = viewOf(block);
  view.setUint32(4, sequence);
  const stored: { readonly key: string; readonly share: number }[] = [];
  let at = headerBytes + slotsPerFile;
  for (const [slot, coverage] of partial) {
    const key = coverage.join();
    const share = shareOf(coverage);
    if (!stored.some((other) => other.key === key) && at + 1 + spanBytes * coverage.length <= block.length) {
      stored.push({ key, share });
      view.setUint8(at, coverage.length);
      coverage.flat().forEach((units, i) => view.setUint16(at + 1 + 2 * i, units));
      at += 1 + spanBytes * coverage.length;
    }
    const distances = stored.map((other) => (other.key === key ? -1 : Math.abs(other.share - share)));
    block[headerBytes + slot] = 1 + distances.indexOf(Math.min(...distances));
  }
  return seal(block);
}

/** A block that is unused, damaged, or left over from an earlier row has no partial slots. */
export function decodeCoverageBlock(block: Uint8Array, sequence: number): PartialSlots {
  if (u32At(block, 4) !== sequence || !isIntact(block)) return noPartialSlots;
  const view = viewOf(block);
  const coverages: Coverage[] = [];
  for (let at = headerBytes + slotsPerFile; (block[at] ?? 0) > 0; at += 1 + spanBytes * (block[at] as number)) {
    const spanAt = (start: number): CoveredSpan => [view.getUint16(start), view.getUint16(start + 2)];
    coverages.push(Array.from({ length: block[at] as number }, (_, i) => spanAt(at + 1 + spanBytes * i)));
  }
  const partial = new Map<number, Coverage>();
  for (let slot = 0; slot < slotsPerFile; slot++) {
    const coverage = coverages[(block[headerBytes + slot] as number) - 1];
    if (coverage !== undefined) partial.set(slot, coverage);
  }
  return partial;
}
