/**
 * The file `checkpoint`, which every later release must read. It has two slots of 64 KiB that are overwritten in turns, so
 * a power cut during a write leaves the previous slot intact.
 *
 *     slot  = u32 CRC-32 of the rest | u32 length | varint sequence | entries
 *     entry = text file name | varint CRC-32 of that file's content | blob delta (text-delta.ts)
 */
import { crc32 } from 'node:zlib';
import { Reader, Writer } from '@starling/gossip/format';
import type { BlockFile, BlockStorage } from '../feature/block-storage.ts';

const slotBytes = 65_536;
const headerBytes = 8;
const sectorBytes = 512;
const maxNameBytes = 64;
export const checkpointFile = { name: 'checkpoint', maxBytes: 2 * slotBytes, content: 'newest measurements' } as const;

/** What has changed since a stored file was last written. */
export interface Change {
  /** Identifies the content to which the delta applies. */
  readonly baseChecksum: number;
  readonly delta: Uint8Array;
}

/** By the name of the stored file. */
export type Changes = ReadonlyMap<string, Change>;

/** The deltas of one slot may take this much, which leaves room for the names of 50 files. */
export const maxDeltaBytes = slotBytes - 4_096;

export class CheckpointFile {
  readonly #storage: BlockStorage;
  #file: BlockFile | null = null;
  #sequence = 0;

  constructor(storage: BlockStorage) {
    this.#storage = storage;
  }

  /** Returns the changes of the newest intact slot. Rejects if the file cannot be read. */
  async read(): Promise<Changes> {
    const bytes = Buffer.alloc(checkpointFile.maxBytes);
    const file = await this.#storage.open(checkpointFile.name, checkpointFile.maxBytes);
    await file?.read(0, bytes);
    const slots = [bytes.subarray(0, slotBytes), bytes.subarray(slotBytes)].flatMap((slot) => decodeSlot(slot) ?? []);
    const [newest] = slots.sort((a, b) => b.sequence - a.sequence);
    this.#file = file;
    this.#sequence = newest?.sequence ?? 0;
    return newest?.changes ?? new Map();
  }

  /** Resolves when the changes are on the disk, and rejects with the error of the file system. Calls must not overlap. */
  async write(changes: Changes): Promise<void> {
    this.#file ??= await this.#storage.create(checkpointFile.name, checkpointFile.maxBytes);
    const sequence = this.#sequence + 1;
    await this.#file.write([{ position: (sequence % 2) * slotBytes, bytes: encodeSlot(sequence, changes) }]);
    this.#sequence = sequence;
  }
}

function encodeSlot(sequence: number, changes: Changes): Uint8Array {
  const writer = new Writer().varint(sequence);
  for (const [name, { baseChecksum, delta }] of changes) writer.text(name).varint(baseChecksum).blob(delta);
  const slot = Buffer.alloc(sectorBytes * Math.ceil((headerBytes + writer.length) / sectorBytes));
  slot.writeUInt32BE(writer.length, 4);
  slot.set(writer.finish(), headerBytes);
  slot.writeUInt32BE(crc32(slot.subarray(4, headerBytes + writer.length)), 0);
  return slot;
}

/** Returns null for an unused or a damaged slot. */
function decodeSlot(slot: Buffer): { readonly sequence: number; readonly changes: Changes } | null {
  const end = headerBytes + slot.readUInt32BE(4);
  if (slot.readUInt32BE(0) !== crc32(slot.subarray(4, end))) return null;
  const reader = new Reader(slot.subarray(headerBytes, end));
  const sequence = reader.varint();
  const changes = new Map<string, Change>();
  while (reader.remaining > 0 && !reader.failed)
    changes.set(reader.text(maxNameBytes), {
      baseChecksum: reader.varint(),
      delta: Uint8Array.from(reader.blob(slotBytes)),
    });
  return reader.failed ? null : { sequence, changes };
}
