/** The value of the signed entry: the text of the policy with its comments, compressed (PROTOCOL 4.21). */
import { createHash } from 'node:crypto';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';

/** Maximum size of the text. The limit also applies after decompression, so a small entry cannot fill the memory. */
export const maxPolicyBytes = 65_536;
const brotliFormat = 1;

export function packPolicy(text: string): Uint8Array {
  return Uint8Array.of(brotliFormat, ...brotliCompressSync(text));
}

/** Returns null for a value that is damaged, too large, or in the format of a later release. */
export function unpackPolicy(value: Uint8Array): string | null {
  if (value[0] !== brotliFormat) return null;
  try {
    return brotliDecompressSync(value.subarray(1), { maxOutputLength: maxPolicyBytes }).toString();
  } catch {
    return null;
  }
}

/**
 * The version of a policy is a digest of its text, so a signed policy and a file with the same text have one version.
 */
export function policyVersionOf(text: string | Uint8Array): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}
