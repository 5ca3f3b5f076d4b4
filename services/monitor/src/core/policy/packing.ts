/** Compresses the policy's text, including its comments, for distribution by gossip (PROTOCOL 4.21). */
import { createHash } from 'node:crypto';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';

/**
 * Maximum size of a policy's text. The limit also applies to decompression, so that a small message cannot fill the
 * memory.
 */
export const maxPolicyBytes = 65_536;
const brotliFormat = 1;

export function packPolicy(text: string): Uint8Array {
  return Uint8Array.of(brotliFormat, ...brotliCompressSync(text));
}

/** Decompresses a policy. Returns null if the data is damaged, too large, or in the format of a later release. */
export function unpackPolicy(value: Uint8Array): string | null {
  if (value[0] !== brotliFormat) return null;
  try {
    return brotliDecompressSync(value.subarray(1), { maxOutputLength: maxPolicyBytes }).toString();
  } catch {
    return null;
  }
}

/**
 * Returns a policy's version, which is a hash of its text. The same text has the same version, whether signed or in a
 * file.
 */
export function policyVersionOf(text: string | Uint8Array): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}
