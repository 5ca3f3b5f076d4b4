/**
 * The difference between two versions of a text. Each segment of the new version is deflated with the matching part of the
 * old version as its dictionary, so an unchanged segment takes about 100 bytes.
 *
 *     delta = ( varint length | raw deflate of one segment ) ...
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { Reader, Writer } from '@starling/gossip/format';

const segmentBytes = 16_384;
/** Text that has moved by up to this distance is still found. A dictionary has at most 32 KiB. */
const marginBytes = 8_192;

function dictionaryOf(base: Buffer, start: number): { readonly dictionary?: Buffer } {
  const dictionary = base.subarray(Math.max(0, start - marginBytes), start + segmentBytes + marginBytes);
  return dictionary.length === 0 ? {} : { dictionary };
}

export function makeDelta(base: Buffer, text: string): Uint8Array {
  const bytes = Buffer.from(text);
  const writer = new Writer();
  for (let start = 0; start < bytes.length; start += segmentBytes)
    writer.blob(deflateRawSync(bytes.subarray(start, start + segmentBytes), dictionaryOf(base, start)));
  return writer.finish();
}

/** @throws Error if the delta is damaged */
export function applyDelta(base: Buffer, delta: Uint8Array): string {
  const reader = new Reader(delta);
  const segments: Buffer[] = [];
  while (reader.remaining > 0) {
    const options = { ...dictionaryOf(base, segments.length * segmentBytes), maxOutputLength: segmentBytes };
    segments.push(inflateRawSync(reader.blob(delta.length), options));
  }
  return Buffer.concat(segments).toString();
}
