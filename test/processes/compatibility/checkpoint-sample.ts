/** The sample of the file `checkpoint`. The fixture has the one written sector in hexadecimal digits, without its final zeros. */
import { crc32 } from 'node:zlib';
import type { StoredFile } from '@starling/runtime';
import { MemoryBlocks } from '../../../services/telemetry/src/feature/block-storage.fixture.ts';
import { CheckpointFile } from '../../../services/telemetry/src/saving/checkpoint-file.ts';
import { applyDelta } from '../../../services/telemetry/src/saving/text-delta.ts';

const position = 65_536;
const base = Buffer.from('{"resource":"memory","share":0.5}');
/** The bytes are given, since versions of zlib compress the same text differently. */
const delta = Buffer.from('09abc6afc0dcb4960b00', 'hex');

async function write(file: StoredFile): Promise<void> {
  const blocks = new MemoryBlocks();
  await new CheckpointFile(blocks).write(new Map([['peaks.json', { baseChecksum: crc32(base), delta }]]));
  const hex = Buffer.from(blocks.files.get('checkpoint')?.get(position) ?? []).toString('hex');
  await file.write(`${hex.replace(/(?:00)+$/, '')}\n`);
}

async function read(file: StoredFile): Promise<unknown> {
  const blocks = new MemoryBlocks();
  const sector = await file.read((text) => Buffer.from(text.trim(), 'hex'));
  blocks.files.set('checkpoint', new Map([[position, sector ?? Buffer.alloc(0)]]));
  const changes = [...(await new CheckpointFile(blocks).read())];
  return changes.map(([name, change]) => [name, change.baseChecksum === crc32(base), applyDelta(base, change.delta)]);
}

export const checkpointSample = {
  write,
  read,
  expected: [['peaks.json', true, '{"resource":"memory","share":0.75}\n']],
};
