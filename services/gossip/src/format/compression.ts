/**
 * Compressed messages (PROTOCOL 7.1). A record is always published whole, and the long lists of an outage repeat the
 * same names and results in every entry.
 */
import { limits } from '../limits.ts';
import { codes } from './codec.ts';
import { Writer } from './writer.ts';

/** Raw DEFLATE (RFC 1951), which the driver supplies. */
export interface Compression {
  deflate(bytes: Uint8Array): Uint8Array;
  /** Returns null if the bytes are invalid, or if they expand to more than `maxBytes`. Must not throw. */
  inflate(bytes: Uint8Array, maxBytes: number): Uint8Array | null;
}

const compressedCode = 17;

/** Returns the message unchanged if it would not get shorter, or if the receiver would refuse to expand it. */
export function compressMessage(message: Uint8Array, compression: Compression): Uint8Array {
  const compressed = new Writer().u8(compressedCode).bytes(compression.deflate(message)).finish();
  return compressed.length < message.length && message.length <= maxExpandedBytes(compressed) ? compressed : message;
}

/** Among 1,024 random bytes, about 251 values occur. Text has fewer than 100. */
const probe = { bytes: 1_024, randomValues: 240 } as const;

/** Returns true if the bytes are mostly random, encrypted or compressed. DEFLATE would take 20 times as long to find that out. */
export function looksIncompressible(bytes: Uint8Array): boolean {
  const isSeen = new Uint8Array(256);
  for (let i = 0; i < probe.bytes; i++) isSeen[bytes[Math.floor((i * bytes.length) / probe.bytes)] ?? 0] = 1;
  return isSeen.reduce((sum, one) => sum + one, 0) >= probe.randomValues;
}

/** Returns the push inside a compressed message, any other message unchanged, and null for invalid bytes. */
export function expandMessage(message: Uint8Array, compression: Compression | undefined): Uint8Array | null {
  if (message[0] !== compressedCode || compression === undefined) return message;
  const expanded = compression.inflate(message.subarray(1), maxExpandedBytes(message));
  return expanded?.[0] === codes.push ? expanded : null;
}

function maxExpandedBytes(compressed: Uint8Array): number {
  return Math.min(limits.maxMessageBytes, limits.maxCompressionRatio * compressed.length);
}
