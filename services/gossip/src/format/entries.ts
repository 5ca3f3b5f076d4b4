/**
 * The format of replicated entries, such as silences or the policy (PROTOCOL 4.15). Each entry has its own signature,
 * so any node can pass it on after its author has gone.
 */
import { fromHex, nodeIdBytes, toHex } from './bytes.ts';
import { Reader } from './reader.ts';
import { signingInput } from './signature.ts';
import { encodeUtf8 } from './utf8.ts';
import { Writer } from './writer.ts';

export interface ReplicatedEntry {
  /** Identifies the entry. If several entries have the same key, only the entry with the highest version is kept. */
  readonly key: string;
  /**
   * The entry's version: its signing time in Unix milliseconds, raised if necessary to exceed the version that it
   * replaces.
   */
  readonly version: number;
  /** The expiry in Unix milliseconds; null if the entry never expires. */
  readonly expiresAtMs: number | null;
  /**
   * The entry's content, in a format that its feature defines. Entries cannot be deleted; a newer version must say
   * "cancelled".
   */
  readonly value: Uint8Array;
  /** Who signed the entry: an Ed25519 public key in hexadecimal, such as a node id. */
  readonly signer: string;
  readonly signature: Uint8Array;
}

export type EntryDraft = Pick<ReplicatedEntry, 'key' | 'expiresAtMs' | 'value'>;

export interface EntrySigner {
  readonly id: string;
  readonly sign: (message: Uint8Array) => Uint8Array;
}

/** A kind of record that holds replicated entries. */
export interface EntryKind {
  /** The entries are stored in a file of this name. */
  readonly name: string;
  readonly number: number;
  /** The size that all entries together may take, at most `maxEntryListBytes`. */
  readonly maxBytes: number;
  /** Maximum time from an entry's signing to its expiry; null if entries may last forever. */
  readonly maxLifetimeMs: number | null;
  /**
   * If set, a full list of entries makes room by dropping entries of the signer that uses the most space. Set this flag
   * if every node may add entries, so that one node cannot fill the list.
   */
  readonly isSharedFairly?: true;
  /**
   * Returns true for an entry that only cancels its earlier versions. A full list drops such entries first, the oldest first,
   * so that what has ended takes no room from what is in force.
   */
  readonly isCancellation?: (entry: ReplicatedEntry) => boolean;
}

export const maxEntryKeyBytes = 128;
/**
 * Maximum size of a list of entries, so that the list fits in one gossip message together with the node's measurements.
 */
export const maxEntryListBytes = 14_000;
const maxEntries = 255;
export const entrySignatureBytes = 64;

/** The network and the record type for which an entry is signed. The signature is invalid anywhere else. */
export interface EntryScope {
  readonly cluster: string;
  readonly kind: EntryKind;
}

export function signingInputOfEntry(
  { cluster, kind }: EntryScope,
  entry: Omit<ReplicatedEntry, 'signature'>,
): Uint8Array {
  return signingInput(
    'starling/entry/1',
    writeUnsigned(new Writer().text(cluster).varint(kind.number), entry).finish(),
  );
}

/**
 * Signs a new version of a replicated entry, such as a silence. The new version must not expire before the old version.
 * Otherwise a node that still has the old version could spread it again.
 */
export function signEntry(
  scope: EntryScope,
  draft: EntryDraft,
  signer: EntrySigner,
  { previous, nowMs }: { readonly previous?: ReplicatedEntry | undefined; readonly nowMs: number },
): ReplicatedEntry {
  const version = Math.max(Math.floor(nowMs), (previous?.version ?? 0) + 1);
  const expiries = [draft, previous ?? draft].map(({ expiresAtMs }) => expiresAtMs ?? Number.POSITIVE_INFINITY);
  const latestMs = Math.floor(Math.max(...expiries));
  const expiresAtMs = Number.isFinite(latestMs) ? latestMs : null;
  const unsigned = { key: draft.key, version, expiresAtMs, value: draft.value, signer: signer.id };
  return { ...unsigned, signature: signer.sign(signingInputOfEntry(scope, unsigned)) };
}

export function hasValidKey({ key }: ReplicatedEntry): boolean {
  return key !== '' && encodeUtf8(key).length <= maxEntryKeyBytes;
}

/**
 * Returns as many entries as fit in one gossip record, in their original order. Entries at the end are dropped first.
 */
export function fittingEntries(kind: EntryKind, entries: readonly ReplicatedEntry[]): ReplicatedEntry[] {
  const bytesBySigner = new Map<string, number>();
  const bytesOf = (entry: ReplicatedEntry): number => writeEntry(new Writer(), entry).length;
  const cancellations = new Set(entries.filter((entry) => kind.isCancellation?.(entry)));
  const inForce = entries.filter((entry) => !cancellations.has(entry));
  const ranked = inForce.map((entry) => {
    const bytes = bytesOf(entry);
    const signerBytes = (bytesBySigner.get(entry.signer) ?? 0) + bytes;
    bytesBySigner.set(entry.signer, signerBytes);
    return { entry, bytes, signerBytes };
  });
  // Interleave the entries of different signers. If the list has to be cut short, one signer then cannot crowd out the
  // others.
  if (kind.isSharedFairly === true) ranked.sort((a, b) => a.signerBytes - b.signerBytes);
  const newestFirst = [...cancellations].sort((a, b) => b.version - a.version);
  const all = [...ranked, ...newestFirst.map((entry) => ({ entry, bytes: bytesOf(entry) }))];
  let totalBytes = 1;
  const fitting = all.slice(0, maxEntries).filter(({ bytes }) => (totalBytes += bytes) <= kind.maxBytes);
  const kept = new Set(fitting.map(({ entry }) => entry));
  return entries.filter((entry) => kept.has(entry));
}

function writeUnsigned(writer: Writer, entry: Omit<ReplicatedEntry, 'signature'>): Writer {
  writer
    .text(entry.key)
    .varint(entry.version)
    .varint(entry.expiresAtMs ?? 0);
  return writer.blob(entry.value).bytes(fromHex(entry.signer) ?? new Uint8Array(nodeIdBytes));
}

function writeEntry(writer: Writer, entry: ReplicatedEntry): Writer {
  return writeUnsigned(writer, entry).bytes(entry.signature);
}

export function encodeEntries(entries: readonly ReplicatedEntry[]): Uint8Array {
  return entries.reduce(writeEntry, new Writer().u8(entries.length)).finish();
}

/**
 * Decodes a list of entries. Their bytes are copied, so that a long-lived entry does not keep the whole message in
 * memory.
 */
export function decodeEntries(payload: Uint8Array): ReplicatedEntry[] | null {
  const reader = new Reader(payload);
  const entries = Array.from({ length: reader.u8() }, () => ({
    key: reader.text(maxEntryKeyBytes),
    version: reader.varint(),
    expiresAtMs: reader.varint() || null,
    value: Uint8Array.from(reader.blob(maxEntryListBytes)),
    signer: toHex(reader.bytes(nodeIdBytes)),
    signature: Uint8Array.from(reader.bytes(entrySignatureBytes)),
  }));
  return reader.failed ? null : entries;
}
