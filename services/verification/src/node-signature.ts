/** Ed25519 signatures by the rules of spec/PROTOCOL.md 4.4: strict encodings and the cofactorless equation. */
import { Point } from '@noble/ed25519';
import { isSignatureWellFormed } from '@starling/gossip/format';

/** Never throws. */
export async function isNodeSignature(
  publicKey: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
): Promise<boolean> {
  if (!isSignatureWellFormed(publicKey, signature)) return false;
  const hashed = Uint8Array.from([...signature.subarray(0, 32), ...publicKey, ...message]);
  const hash = new Uint8Array(await crypto.subtle.digest('SHA-512', hashed));
  try {
    const a = Point.fromBytes(publicKey);
    const r = Point.fromBytes(signature.subarray(0, 32));
    const s = littleEndian(signature.subarray(32));
    const k = littleEndian(hash) % Point.CURVE().n;
    // verify() of the library multiplies both sides by the cofactor, and so accepts signatures that nodes refuse.
    return Point.BASE.multiply(s, false).equals(r.add(a.multiply(k, false)));
  } catch {
    // The bytes encode no point of the curve.
    return false;
  }
}

function littleEndian(bytes: Uint8Array): bigint {
  return bytes.reduceRight((value, byte) => (value << 8n) | BigInt(byte), 0n);
}
