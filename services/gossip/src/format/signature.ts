/**
 * What is signed, and which Ed25519 signatures are well-formed (PROTOCOL 4.4). Libraries differ in the encodings that they
 * accept ("Taming the many EdDSAs", Chalkias et al. 2020); checking these rules first makes all verifiers agree.
 */
import { type ByteAllocator, fromHex } from './bytes.ts';

type SignatureDomain =
  | 'starling/bundle/1'
  | 'starling/credential/1'
  | 'starling/proof/1'
  | 'starling/entry/1'
  | 'starling/question/1'
  | 'starling/label/1';

/** The domain, a zero byte and the body: a signature of one domain is invalid in the others. */
export function signingInput(domain: SignatureDomain, body: Uint8Array, allocator?: ByteAllocator): Uint8Array {
  const length = domain.length + 1 + body.length;
  const message = allocator === undefined ? new Uint8Array(length) : allocator.allocate(length);
  for (let i = 0; i < domain.length; i++) message[i] = domain.charCodeAt(i);
  message[domain.length] = 0;
  message.set(body, domain.length + 1);
  return message;
}

/** Group order L, little-endian. */
const order = bytesOf('edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010');
/** Field prime p = 2^255 - 19, little-endian. */
const prime = bytesOf('edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f');

/** The y coordinates of the eight points of small order, canonical, little-endian, without the sign bit. */
const smallOrderY = [
  '0000000000000000000000000000000000000000000000000000000000000000',
  '0100000000000000000000000000000000000000000000000000000000000000',
  '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05',
  'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a',
  'ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
].map(bytesOf);

/** Whether the lengths are right, S < L, and the points A and R are canonical and not of small order. */
export function isSignatureWellFormed(publicKey: Uint8Array, signature: Uint8Array): boolean {
  if (publicKey.length !== 32 || signature.length !== 64) return false;
  return compare(signature, 32, order, 0xff) < 0 && isPointWellFormed(publicKey) && isPointWellFormed(signature);
}

/** The point is in the first 32 bytes. Their highest bit is the sign of x, and no part of y. */
function isPointWellFormed(bytes: Uint8Array): boolean {
  for (const small of smallOrderY) if (compare(bytes, 0, small, 0x7f) === 0) return false;
  return compare(bytes, 0, prime, 0x7f) < 0;
}

/** Compares 32 bytes of `a` from `offset` with `b`, little-endian. Of the highest byte of `a`, only the bits of `highMask` count. */
function compare(a: Uint8Array, offset: number, b: Uint8Array, highMask: number): number {
  let difference = ((a[offset + 31] as number) & highMask) - (b[31] as number);
  for (let i = 30; i >= 0 && difference === 0; i--) difference = (a[offset + i] as number) - (b[i] as number);
  return difference;
}

function bytesOf(hex: string): Uint8Array {
  return fromHex(hex) ?? new Uint8Array(0);
}
