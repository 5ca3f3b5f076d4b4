import { generateKeyPairSync, sign } from 'node:crypto';
import type { EntrySigner } from '@starling/gossip/format';
import { replicatedKind } from './entries.ts';

export const hourMs = 3_600_000;
export const notesKind = replicatedKind({
  name: 'notes',
  number: 40,
  summary: '',
  maxLifetimeMs: 24 * hourMs,
  priority: 'normal',
  maxBytes: 500,
});

export function createSigner(): EntrySigner {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const id = publicKey.export({ format: 'der', type: 'spki' }).subarray(-32).toString('hex');
  return { id, sign: (message) => new Uint8Array(sign(null, message, privateKey)) };
}
