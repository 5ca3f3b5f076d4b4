/**
 * Verifies signatures of nodes (spec/PROTOCOL.md 4.4). The first ones in each turn of the event loop are verified on the main
 * thread, because handing one to a thread costs up to half as much as verifying it. The others go to the thread pool, so that
 * a burst does not block the event loop.
 */
import { createPublicKey, type KeyObject, verify } from 'node:crypto';
import { BoundedMap, isSignatureWellFormed, limits } from '@starling/gossip';

/**
 * Imported keys that are cached; each takes under a kilobyte and saves a tenth of a verification. Nodes publish in turn,
 * so a cache that is smaller than the network would never have the next key.
 */
const maxKeys = limits.maxOrigins;

/** Each takes about a tenth of a millisecond. */
const maxSyncChecksPerTurn = 32;

/** Never throws or rejects: a signature that cannot be verified is not valid. */
export type VerifySignature = (
  publicKey: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
  /** Chooses the thread, however many signatures this turn has had. */
  thread?: 'main' | 'pool',
) => boolean | Promise<boolean>;

export function createSignatureVerifier(capacity: number = maxKeys): VerifySignature {
  const keys = new BoundedMap<string, KeyObject>(capacity);
  let recentChecks = 0;
  return (publicKey, message, signature, thread) => {
    // Reject non-canonical encodings and small-order points, on which libraries disagree.
    // For the rest, OpenSSL verifies the same (cofactorless) equation as all others.
    if (!isSignatureWellFormed(publicKey, signature)) return false;
    const key = keyOf(keys, publicKey);
    if (key === null) return false;
    recentChecks += 1;
    // Resetting the count after every check would give each lone bundle a further turn of the event loop.
    if (recentChecks === maxSyncChecksPerTurn / 2) setImmediate(() => (recentChecks = 0));
    const isOnMainThread = thread === undefined ? recentChecks <= maxSyncChecksPerTurn : thread === 'main';
    if (isOnMainThread) return verifySync(message, key, signature);
    return new Promise((resolve) =>
      verify(null, message, key, signature, (error, valid) => resolve(error === null && valid)),
    );
  };
}

function verifySync(message: Uint8Array, key: KeyObject, signature: Uint8Array): boolean {
  try {
    return verify(null, message, key, signature);
  } catch {
    return false;
  }
}

/** Returns the key from the cache, which evicts the oldest key. Null for an invalid key. */
function keyOf(keys: BoundedMap<string, KeyObject>, publicKey: Uint8Array): KeyObject | null {
  const name = Buffer.from(publicKey.buffer, publicKey.byteOffset, publicKey.length).toString('latin1');
  const known = keys.get(name);
  if (known !== undefined) return known;
  const key = importKey(publicKey);
  if (key !== null) keys.set(name, key);
  return key;
}

function importKey(publicKey: Uint8Array): KeyObject | null {
  try {
    return createPublicKey({
      key: { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(publicKey).toString('base64url') },
      format: 'jwk',
    });
  } catch {
    return null;
  }
}
