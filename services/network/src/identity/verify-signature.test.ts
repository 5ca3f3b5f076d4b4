import { generateKeyPairSync, sign } from 'node:crypto';
import { expect, it } from 'vitest';
import { createSignatureVerifier } from './verify-signature.ts';

const message = new TextEncoder().encode('a bundle');

function signer() {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const name = new Uint8Array(Buffer.from(publicKey.export({ format: 'jwk' }).x ?? '', 'base64url'));
  return { name, signature: new Uint8Array(sign(null, message, privateKey)) };
}

function flipped(bytes: Uint8Array, at: number): Uint8Array {
  const copy = bytes.slice();
  copy[at] = (copy[at] as number) ^ 1;
  return copy;
}

it('accepts a signature of the key and rejects everything else', async () => {
  const verifySignature = createSignatureVerifier();
  const { name, signature } = signer();
  expect(await verifySignature(name, message, signature)).toBe(true);
  expect(await verifySignature(name, flipped(message, 0), signature)).toBe(false);
  expect(await verifySignature(name, message, flipped(signature, 0))).toBe(false);
  expect(await verifySignature(name, message, flipped(signature, 40))).toBe(false);
  expect(await verifySignature(signer().name, message, signature)).toBe(false);
});

it('rejects malformed keys and signatures', async () => {
  const verifySignature = createSignatureVerifier();
  const { name, signature } = signer();
  expect(await verifySignature(name.subarray(1), message, signature)).toBe(false);
  expect(await verifySignature(name, message, signature.subarray(1))).toBe(false);
  expect(await verifySignature(new Uint8Array(32), message, signature)).toBe(false);
  // A y coordinate below the prime that no point of the curve has.
  expect(await verifySignature(new Uint8Array(32).fill(2), message, signature)).toBe(false);
});

it('rejects a key of small order, for which OpenSSL accepts one signature for any message', async () => {
  const point = new Uint8Array(32).fill(0);
  point[0] = 1;
  const signature = new Uint8Array(64);
  signature.set(point);
  expect(await createSignatureVerifier()(point, message, signature)).toBe(false);
});

it('verifies signatures of more keys than it caches', async () => {
  const verifySignature = createSignatureVerifier(2);
  const signers = Array.from({ length: 5 }, signer);
  for (let round = 0; round < 2; round++) {
    for (const { name, signature } of signers) expect(await verifySignature(name, message, signature)).toBe(true);
  }
});

it('verifies many signatures in one turn of the event loop, most of them on threads', async () => {
  const verifySignature = createSignatureVerifier();
  const { name, signature } = signer();
  const verifications = Array.from({ length: 100 }, (_, i) =>
    verifySignature(name, i % 3 === 0 ? flipped(message, 0) : message, signature),
  );
  expect(await Promise.all(verifications)).toEqual(verifications.map((_, i) => i % 3 !== 0));
});
