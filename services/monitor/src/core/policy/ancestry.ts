/**
 * A signed policy names the policies from which it was edited (PROTOCOL 4.21). Of two edits on the two sides of a partition,
 * only the later edit stays, and its ancestors show that its author never saw the earlier edit.
 */
import { brotliDecompressSync } from 'node:zlib';
import { fromHex, Reader, type ReplicatedEntry, toHex, Writer } from '@starling/gossip/format';
import { maxPolicyBytes, packPolicy, policyVersionOf, unpackPolicy } from './packing.ts';
import { maxPackedPolicyBytes } from './record.ts';

interface Ancestor {
  /** The version of the ancestor's entry. */
  readonly version: number;
  /** The hash of the ancestor's text (`policyVersionOf`). */
  readonly digest: string;
}

interface Trailer {
  readonly ancestors: readonly Ancestor[];
  /** The bits that additions.ts reads. */
  readonly additions: Uint8Array;
}

const noTrailer: Trailer = { ancestors: [], additions: new Uint8Array() };
const maxAncestors = 32;
const digestBytes = 4;
/** The record has room for this many bytes beyond the largest policy, which is enough for one ancestor. */
const spareBytes = 13;
/** The first policy of a network names this ancestor. */
const noPolicy: Ancestor = { version: 0, digest: '00000000' };

/** Returns the value of the entry that replaces `previous`. The ancestors follow the compressed text. */
export function packSuccessor(
  text: string,
  previous: ReplicatedEntry | undefined,
  additions: Uint8Array = new Uint8Array(),
): Uint8Array {
  const packed = packPolicy(text);
  const ancestors = previous === undefined ? [noPolicy] : [asAncestor(previous), ...ancestorsOf(previous)];
  let count = Math.min(ancestors.length, maxAncestors);
  const encode = (): Uint8Array => {
    const writer = new Writer().bytes(packed).u8(count);
    for (const { version, digest } of ancestors.slice(0, count))
      writer.varint(version).bytes(fromHex(digest) ?? new Uint8Array(digestBytes));
    return writer.bytes(additions).finish();
  };
  while (count > 1 && encode().length > maxPackedPolicyBytes + spareBytes) count -= 1;
  return encode();
}

/**
 * Returns true if `next` certainly does not descend from `replaced`. The answer is false if the ancestors do not reach
 * back to the time of `replaced`, as with a stored policy without ancestors, or on a node that has missed many edits.
 */
export function hasCrossed(replaced: ReplicatedEntry, next: ReplicatedEntry): boolean {
  const ancestors = ancestorsOf(next);
  const { version, digest } = asAncestor(replaced);
  // A later entry with the same text also counts, because a new operator key signs an unchanged text again.
  const isKnown = [asAncestor(next), ...ancestors].some((one) => one.digest === digest && one.version >= version);
  return !isKnown && ancestors.some((ancestor) => ancestor.version <= version);
}

function asAncestor({ version, value }: ReplicatedEntry): Ancestor {
  return { version, digest: policyVersionOf(unpackPolicy(value) ?? value) };
}

function ancestorsOf(entry: ReplicatedEntry): readonly Ancestor[] {
  return readTrailer(entry).ancestors;
}

/** Reads what follows the compressed text. */
export function readTrailer({ value }: ReplicatedEntry): Trailer {
  if (unpackPolicy(value) === null) return noTrailer;
  const stream = value.subarray(1);
  const options = { maxOutputLength: maxPolicyBytes, info: true };
  // With `info`, the result has the decoder, which has counted the bytes of the compressed text.
  const { engine } = brotliDecompressSync(stream, options) as unknown as { engine: { bytesWritten: number } };
  const reader = new Reader(stream.subarray(engine.bytesWritten));
  const ancestors = Array.from({ length: reader.u8() }, () => ({
    version: reader.varint(),
    digest: toHex(reader.bytes(digestBytes)),
  }));
  return reader.failed ? noTrailer : { ancestors, additions: reader.bytes(reader.remaining) };
}
