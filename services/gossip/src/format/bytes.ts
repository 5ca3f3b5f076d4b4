/** Node ids, hexadecimal text, and comparison of bytes. */

/** The Ed25519 public key of a node as 64 lowercase hexadecimal digits (PROTOCOL 1.2). */
export type NodeId = string;

export const nodeIdBytes = 32;

export function toHex(bytes: Uint8Array): string {
  return bytes.toHex();
}

/** Null unless `text` is an even number of lowercase hexadecimal digits. */
export function fromHex(text: string): Uint8Array | null {
  return text.length % 2 === 0 && /^[0-9a-f]*$/.test(text) ? Uint8Array.fromHex(text) : null;
}

export function isNodeId(text: string): text is NodeId {
  return /^[0-9a-f]{64}$/.test(text);
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Whether `bytes` has `part` at `offset`. */
export function equalBytesAt(bytes: Uint8Array, offset: number, part: Uint8Array): boolean {
  if (bytes.length - offset < part.length) return false;
  for (let i = 0; i < part.length; i++) if (bytes[offset + i] !== part[i]) return false;
  return true;
}

/** Lexicographic order: negative, zero or positive. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

/** A signed 32-bit integer, big-endian. */
export function readInt32BE(bytes: Uint8Array, offset: number): number {
  return (
    ((bytes[offset] as number) << 24) |
    ((bytes[offset + 1] as number) << 16) |
    ((bytes[offset + 2] as number) << 8) |
    (bytes[offset + 3] as number)
  );
}

export interface ByteAllocator {
  /** Returns zeroed bytes that are not used elsewhere, for a message. */
  allocate(count: number): Uint8Array;
}
