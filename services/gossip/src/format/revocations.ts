/** The list of revoked nodes and keys, which an operator signs as a replicated entry (PROTOCOL 5.14). */
import { fromHex, type NodeId, nodeIdBytes, toHex } from './bytes.ts';
import { type EntryKind, maxEntryListBytes, type ReplicatedEntry } from './entries.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

/** A revocation names a node, a key, or both. */
export interface Revocation {
  /** The node's name, used only for display. */
  readonly name: string;
  readonly node: NodeId | null;
  /** The id of the revoked public key of a node or client certificate; null if only a node id is revoked. */
  readonly key: string | null;
  /** When the revocation was made, Unix time rounded down to a whole second. */
  readonly atMs: number;
}

const keyIdBytes = 16;
const maxNameBytes = 128;
const hasNode = 1;
const hasKey = 2;

export const revocationEntries: EntryKind = {
  name: 'revocations',
  number: 26,
  maxBytes: maxEntryListBytes,
  maxLifetimeMs: null,
};

/** The record with which a member confirms the revocations that it applies. Its payload is a hash of their list. */
export const revocationsApplied = { number: 27, digestBytes: 8 } as const;

/** Encodes a list of revocations. Each has a length prefix, so that a later release can append fields. */
export function encodeRevocations(revocations: readonly Revocation[]): Uint8Array {
  const list = new Writer();
  for (const { name, node, key, atMs } of revocations) {
    const one = new Writer().u8((node === null ? 0 : hasNode) | (key === null ? 0 : hasKey));
    one.bytes(fromHex(`${node ?? ''}${key ?? ''}`) ?? new Uint8Array(0));
    one.varint(Math.floor(atMs / 1_000)).text(name);
    list.blob(one.finish());
  }
  return list.finish();
}

/** Decodes a list of revocations. Returns null if the bytes are invalid. */
export function decodeRevocations(value: Uint8Array): Revocation[] | null {
  const list = new Reader(value);
  const revocations: Revocation[] = [];
  while (list.remaining > 0) {
    const one = new Reader(list.blob(value.length));
    const flags = one.u8();
    const node = flags & hasNode ? toHex(one.bytes(nodeIdBytes)) : null;
    const key = flags & hasKey ? toHex(one.bytes(keyIdBytes)) : null;
    revocations.push({ node, key, atMs: 1_000 * one.varintUpTo(8.64e12), name: one.text(maxNameBytes) });
    if (list.failed || one.failed) return null;
  }
  return revocations;
}

/** Returns a key that is equal for two revocations with the same effect. */
export function subjectOfRevocation({ node, key }: Pick<Revocation, 'node' | 'key'>): string {
  return `${node ?? ''}/${key ?? ''}`;
}

/** Returns the revocations of all lists without duplicates, oldest first. */
export function mergeRevocations(...lists: readonly (readonly Revocation[])[]): Revocation[] {
  const merged = new Map<string, Revocation>();
  for (const one of lists.flat().sort((a, b) => a.atMs - b.atMs))
    if (!merged.has(subjectOfRevocation(one))) merged.set(subjectOfRevocation(one), one);
  return [...merged.values()];
}

export function revocationsIn(entries: readonly ReplicatedEntry[]): Revocation[] {
  return mergeRevocations(...entries.map(({ value }) => decodeRevocations(value) ?? []));
}
