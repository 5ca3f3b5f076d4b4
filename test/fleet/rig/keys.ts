/** Ed25519 keys that follow from the seed of a fleet, so that a run can be repeated. */
import { createPublicKey, sign } from 'node:crypto';
import type { Random } from '@starling/gossip';
import type { ToyKey } from '../../protocol/simulator/src/toy-crypto.ts';
import { keyOfSeed } from '../../support/seeded-key.ts';

export interface Key extends ToyKey {
  readonly sign: (message: Uint8Array) => Uint8Array;
}

export function createKey(random: Random): Key {
  const bytes = (): Uint8Array => Uint8Array.from({ length: 32 }, () => Math.floor(256 * random()));
  const key = keyOfSeed(bytes());
  const publicKey = createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(-32);
  return { id: publicKey.toString('hex'), publicKey, leaf: bytes(), sign: (message) => sign(null, message, key) };
}
