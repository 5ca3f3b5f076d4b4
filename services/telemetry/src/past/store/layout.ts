/**
 * The format of the files `series-0` to `series-9`, which every later release must read.
 *
 *     file  = 200 entries of 512 bytes | 1,500 rows of minutes | 1,520 rows of half hours | 400 rows of days
 *             | a block of 512 bytes for each row (coverage-block.ts)
 *     entry = u32 CRC-32 | u32 first sequence | u8 flags | text name | text unit | text source | u8 count | labels
 *     row   = u32 CRC-32 | u32 sequence | u32 interval | u32 seconds | 8 zero bytes | 200 cells
 *     cell  = 20 bits mean | 20 bits maximum (value-code.ts)
 *
 * A mean covers only the time in which its series existed.
 * A cell without a mean, but with a maximum, marks a series that existed in the interval and had no value.
 * Entry n names the series of cell n. The file has no header, and each entry and each row has its own checksum, so damage
 * costs only the damaged part. A row holds one interval of all series, so a minute changes one kilobyte of the file.
 */
import { crc32 } from 'node:zlib';
import { Reader, truncateText, Writer } from '@starling/gossip/format';
import { missingCode } from './value-code.ts';

export const slotsPerFile = 200;
export const entryBytes = 512;
export const rowBytes = 1_024;
export const coverageBlockBytes = 512;
const rowHeaderBytes = 24;
const cellBytes = 5;
const entryHeaderBytes = 8;
const maxSourceBytes = 64;

export const minuteMs = 60_000;
/** A shorter first minute of a new store joins the second minute, because it would lack the series of the slower sources. */
export const minFirstRowMs = 45_000;
/** The resolutions, finest first. Each ring has spare rows for restarts and for steps of the clock. */
export const tiers = [
  { stepMs: minuteMs, rows: 1_500 },
  { stepMs: 30 * minuteMs, rows: 1_520 },
  { stepMs: 1_440 * minuteMs, rows: 400 },
] as const;

export function positionOfTier(level: number): number {
  return tiers.slice(0, level).reduce((position, { rows }) => position + rows * rowBytes, slotsPerFile * entryBytes);
}

export function positionOfCoverages(level: number): number {
  const blocks = tiers.slice(0, level).reduce((sum, { rows }) => sum + rows, 0);
  return positionOfTier(tiers.length) + blocks * coverageBlockBytes;
}

export const fileBytes = positionOfCoverages(tiers.length);

export interface SeriesDefinition {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly unit: string;
  readonly source: string;
}

export interface Entry extends SeriesDefinition {
  /** Rows with a lower sequence hold the values of an earlier series in this slot. */
  readonly firstSequence: number;
}

export interface RowHeader {
  /** Counts the rows of minutes from 1. A coarser row has the sequence of its last minute. No clock orders the rows. */
  readonly sequence: number;
  /** The start of the row as a Unix time, divided by the step of its tier. */
  readonly interval: number;
  /** How long the node was measuring in the interval. */
  readonly seconds: number;
}

export const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

/** A chart reads thousands of headers, for which views would take longer than the checksums. */
export function u32At(bytes: Uint8Array, at: number): number {
  return Buffer.prototype.readUInt32BE.call(bytes, at);
}

export function seal(block: Uint8Array): Uint8Array {
  viewOf(block).setUint32(0, crc32(block.subarray(4)));
  return block;
}

export function isIntact(block: Uint8Array): boolean {
  return u32At(block, 0) === crc32(block.subarray(4));
}

/** Returns true if the entry or the row at this offset has a checksum or a sequence. */
export function isWritten(bytes: Uint8Array, offset: number): boolean {
  return viewOf(bytes).getBigUint64(offset) !== 0n;
}

/** Returns the name under which a source is stored. */
export function storedSourceOf(source: string): string {
  return truncateText(source, maxSourceBytes);
}

/** Returns null if the name and the labels do not fit. */
export function encodeEntry({ firstSequence, name, unit, source, attributes }: Entry): Uint8Array | null {
  const labels = Object.entries(attributes);
  const writer = new Writer().u8(0).text(name).text(unit).text(source).u8(labels.length);
  for (const [key, value] of labels) writer.text(key).text(value);
  if (writer.length > entryBytes - entryHeaderBytes) return null;
  const block = new Uint8Array(entryBytes);
  viewOf(block).setUint32(4, firstSequence);
  block.set(writer.finish(), entryHeaderBytes);
  return seal(block);
}

/** Returns null for an unused or a damaged entry. */
export function decodeEntry(block: Uint8Array): Entry | null {
  if (!isIntact(block)) return null;
  const reader = new Reader(block, entryHeaderBytes);
  const text = (): string => reader.text(entryBytes);
  // The series files have a byte of flags here, which has no use any more.
  reader.u8();
  const head = { name: text(), unit: text(), source: text() };
  const attributes = Object.fromEntries(Array.from({ length: reader.u8() }, () => [text(), text()] as const));
  return reader.failed ? null : { ...head, attributes, firstSequence: viewOf(block).getUint32(4) };
}

/** @param codesOf returns the codes of a slot's mean and maximum, or null if the slot has no value */
export function encodeRow(header: RowHeader, codesOf: (slot: number) => readonly [number, number] | null): Uint8Array {
  const row = new Uint8Array(rowBytes);
  const view = viewOf(row);
  view.setUint32(4, header.sequence);
  view.setUint32(8, header.interval);
  view.setUint32(12, header.seconds);
  for (let slot = 0; slot < slotsPerFile; slot++) {
    const codes = codesOf(slot);
    if (codes === null) continue;
    const at = rowHeaderBytes + slot * cellBytes;
    view.setUint32(at, (codes[0] << 12) | (codes[1] >> 8));
    view.setUint8(at + 4, codes[1]);
  }
  return seal(row);
}

/** Returns null for an unused or a damaged row. */
export function decodeRowHeader(row: Uint8Array): RowHeader | null {
  const sequence = u32At(row, 4);
  return sequence > 0 && isIntact(row) ? { sequence, interval: u32At(row, 8), seconds: u32At(row, 12) } : null;
}

export function meanCodeAt(row: Uint8Array, slot: number): number {
  const at = rowHeaderBytes + slot * cellBytes;
  return ((row[at] as number) << 12) | ((row[at + 1] as number) << 4) | ((row[at + 2] as number) >> 4);
}

export function maximumCodeAt(row: Uint8Array, slot: number): number {
  const at = rowHeaderBytes + slot * cellBytes;
  return (((row[at + 2] as number) & 15) << 16) | ((row[at + 3] as number) << 8) | (row[at + 4] as number);
}

export const unknownCell = [missingCode, 1] as const;

/** Returns true if the series that the slot holds at present existed in the row, but had no value. */
export function isUnknown(
  row: Uint8Array,
  { sequence }: RowHeader,
  series: Entry & { readonly slot: number },
): boolean {
  const { slot, firstSequence } = series;
  return sequence >= firstSequence && meanCodeAt(row, slot) === missingCode && maximumCodeAt(row, slot) !== missingCode;
}

/** Returns true if the row has a value of the series that the slot holds at present. */
export function hasValue(row: Uint8Array, { sequence }: RowHeader, series: Entry & { readonly slot: number }): boolean {
  return sequence >= series.firstSequence && meanCodeAt(row, series.slot) !== missingCode;
}
