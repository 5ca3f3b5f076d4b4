/** The unit in which benchmarks state CPU time: one Ed25519 verification by node:crypto, with warm caches. */
import { generateKeyPairSync, sign, verify } from 'node:crypto';
import { signingInput } from '@starling/gossip';

const signatureBytes = 64;

/** Returns the mean CPU time of `count` checks, in milliseconds. `bundleBytes` includes the signature. */
export function checkMs(bundleBytes, count) {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const message = signingInput('starling/bundle/1', new Uint8Array(bundleBytes - signatureBytes).fill(1));
  const signature = sign(null, message, privateKey);
  for (let i = 0; i < count / 10; i++) verify(null, message, publicKey, signature);
  const before = process.cpuUsage();
  for (let i = 0; i < count; i++) verify(null, message, publicKey, signature);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000 / count;
}
