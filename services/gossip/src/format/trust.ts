/** Trust records (kind 4): the roots that a node trusts, to observe a rotation (PROTOCOL 4.5). */
import { limits } from '../limits.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';
import { compareBytes } from './bytes.ts';

const fingerprintBytes = 32;

/** Sorts the SHA-256 fingerprints and keeps the first `maxRoots`. */
export function encodeTrust(fingerprints: readonly Uint8Array[]): Uint8Array {
  const sorted = [...fingerprints].sort(compareBytes);
  const roots = sorted
    .filter((root, i) => i === 0 || compareBytes(root, sorted[i - 1] as Uint8Array) !== 0)
    .slice(0, limits.maxRoots);
  const writer = new Writer();
  writer.u8(roots.length);
  for (const root of roots) writer.bytes(root);
  return writer.finish();
}

/** Null for invalid bytes. */
export function decodeTrust(payload: Uint8Array): Uint8Array[] | null {
  const reader = new Reader(payload);
  const count = reader.u8();
  const roots = Array.from({ length: count }, () => reader.bytes(fingerprintBytes));
  const sorted = roots.every((root, i) => i === 0 || compareBytes(roots[i - 1] as Uint8Array, root) < 0);
  return !reader.failed && count <= limits.maxRoots && sorted ? roots : null;
}
