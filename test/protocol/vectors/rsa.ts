/** RSA with a well-known prime as modulus, so that no vector needs a key file. For tests only: anybody can compute the secret. */
import { createHash, createPublicKey, getDiffieHellman } from 'node:crypto';
import { power } from './p256.ts';

/** Safe primes of RFC 3526, by their length in bits. */
const groups = { 2_048: 'modp14', 4_096: 'modp16', 6_144: 'modp17' } as const;
/** DER of the algorithm and length that precede a SHA-256 hash (RFC 8017, 9.2). */
const hashPrefix = Buffer.from('3031300d060960864801650304020105000420', 'hex');

export interface RsaKey {
  readonly modulus: Buffer;
  readonly exponent: bigint;
  /** SubjectPublicKeyInfo, DER. */
  readonly spki: Uint8Array;
}

export function rsaKeyOf(bits: keyof typeof groups, exponent = 65_537n): RsaKey {
  const modulus = getDiffieHellman(groups[bits]).getPrime();
  const digits = exponent.toString(16);
  const exponentBytes = Buffer.from(digits.padStart(digits.length + (digits.length % 2), '0'), 'hex');
  const key = createPublicKey({
    key: { kty: 'RSA', n: modulus.toString('base64url'), e: exponentBytes.toString('base64url') },
    format: 'jwk',
  });
  return { modulus, exponent, spki: key.export({ type: 'spki', format: 'der' }) };
}

/** PKCS #1 v1.5 with SHA-256. */
export function signRsa({ modulus, exponent }: RsaKey, message: Uint8Array): Uint8Array {
  const hash = createHash('sha256').update(message).digest();
  const padding = Buffer.alloc(modulus.length - hashPrefix.length - hash.length - 3, 0xff);
  const padded = Buffer.concat([Buffer.of(0, 1), padding, Buffer.of(0), hashPrefix, hash]);
  const prime = BigInt(`0x${modulus.toString('hex')}`);
  // The order of the group is 2 * half, and half is prime. The secret is odd, as every inverse modulo an even number.
  const half = (prime - 1n) / 2n;
  const inverse = power(exponent, half - 2n, half);
  const secret = inverse % 2n === 1n ? inverse : inverse + half;
  const signature = power(BigInt(`0x${padded.toString('hex')}`), secret, prime);
  return Buffer.from(signature.toString(16).padStart(2 * modulus.length, '0'), 'hex');
}
