/** Encodes and decodes messages (PROTOCOL 7.1). */
import { limits } from '../limits.ts';
import type { Allocator } from './allocator.ts';
import { nodeIdBytes } from './bytes.ts';
import type {
  AnnouncedRun,
  Answer,
  Question,
  BranchRole,
  BundleId,
  Digest,
  DigestEntry,
  Message,
  MessageType,
  Receipt,
  RelayedBundle,
  Push,
  IHave,
} from './message.ts';
import { Reader } from './reader.ts';
import { varintBytes, Writer } from './writer.ts';

/** The first byte of a message. Code 17 marks a compressed message (compression.ts). */
export const codes: Readonly<Record<MessageType, number>> = {
  hello: 1,
  proof: 2,
  push: 3,
  ihave: 4,
  graft: 5,
  prune: 6,
  digest: 7,
  'digest-reply': 8,
  join: 9,
  live: 16,
  question: 18,
  answer: 19,
  branch: 20,
  runs: 22,
  'receipt-request': 23,
  receipt: 24,
};
/** A digest that asks only for the present has a code of its own. */
const presentDigestCode = 21;
/** Type 0 is malformed. Every other type that is not listed here belongs to a later release. */
const knownCodes: ReadonlySet<number> = new Set([0, presentDigestCode, ...Object.values(codes)]);
const paths: readonly Push['path'][] = ['eager', 'graft', 'anti-entropy'];
const branchRoles: readonly BranchRole[] = ['dependent', 'spare', 'reachable', 'served', 'stranded'];
export const prefixBytes = 8;
const tagBytes = 8;
const nonceBytes = 32;
const signatureBytes = 64;

/** Bytes of a push without its bundles, and for each bundle at most. */
export const pushOverheadBytes = 2;
export const relayedBundleOverheadBytes = 1 + 5 + 3;

// oxlint-disable-next-line complexity
export function encodeMessage(message: Message, allocator?: Allocator): Uint8Array {
  const length = exactLength(message);
  const writer = new Writer(length === null ? undefined : (allocator?.allocate(length) ?? new Uint8Array(length)));
  writer.u8('wantsPresent' in message ? presentDigestCode : codes[message.type]);
  switch (message.type) {
    case 'hello':
      writer
        .bytes(message.clusterTag)
        .bytes(message.nodeId)
        .varint(message.incarnation)
        .bytes(message.nonce)
        .varint(message.peers)
        .blob(message.credential);
      break;
    case 'proof':
      writer.bytes(message.signature);
      break;
    case 'push':
      writer.u8(paths.indexOf(message.path));
      for (const relayed of message.bundles) writeRelayedBundle(writer, relayed);
      break;
    case 'ihave':
      for (const iHave of message.iHaves) writeBundleId(writer, iHave).u8(iHave.hops);
      break;
    case 'graft':
      for (const wanted of message.wanted) writeBundleId(writer, wanted);
      break;
    case 'prune':
      for (const prefix of message.prefixes) writer.bytes(prefix);
      break;
    case 'digest':
      writer.bytes(message.from).bytes(message.to);
      for (const entry of message.entries) writeBundleId(writer, entry).varint(entry.fingerprint);
      break;
    case 'digest-reply':
      writer.u8(message.continueAt === null ? 0 : 1);
      if (message.continueAt !== null) writer.bytes(message.continueAt);
      for (const prefix of message.prefixes) writer.bytes(prefix);
      break;
    case 'join':
      writer.u8(message.steps).text(message.address);
      if (message.dialler !== undefined) writer.bytes(message.dialler);
      break;
    case 'branch':
      writer.u8(branchRoles.indexOf(message.role)).text(message.address).blob(message.lanId);
      break;
    case 'live':
      writeRelayedBundle(writer.bytes(message.reader), message.bundle);
      break;
    case 'question':
    case 'answer':
      writeExchange(writer, message);
      break;
    case 'runs':
      for (const run of message.runs) writeBundleId(writer, run).varint(ageOf(run));
      break;
    case 'receipt-request':
    case 'receipt':
      writer.bytes(message.prefix).varint(message.incarnation);
      for (const sequence of message.sequences) writer.varint(sequence);
      break;
  }
  return writer.finish();
}

function writeExchange(writer: Writer, message: Question | Answer): void {
  writer.bytes(message.asker).varint(message.incarnation).varint(message.number);
  if (message.type === 'answer') writer.bytes(message.origin);
  else message.asked.reduce((list, prefix) => list.bytes(prefix), writer.varint(message.asked.length));
  writer.blob(message.payload).bytes(message.signature);
}

/** The exact length of frequent messages, so that they are written without copying; null for others. */
function exactLength(message: Message): number | null {
  let bytes = 1;
  switch (message.type) {
    case 'push':
      bytes += 1;
      for (const relayed of message.bundles) bytes += relayedBundleBytes(relayed);
      return bytes;
    case 'live':
      return bytes + prefixBytes + relayedBundleBytes(message.bundle);
    case 'ihave':
      for (const iHave of message.iHaves) bytes += bundleIdBytes(iHave) + 1;
      return bytes;
    case 'digest':
      bytes += 2 * prefixBytes;
      for (const entry of message.entries) bytes += bundleIdBytes(entry) + varintBytes(entry.fingerprint);
      return bytes;
    case 'prune':
      return bytes + message.prefixes.length * prefixBytes;
    default:
      return null;
  }
}

function relayedBundleBytes(relayed: RelayedBundle): number {
  return 1 + varintBytes(ageOf(relayed)) + varintBytes(relayed.bytes.length) + relayed.bytes.length;
}

function bundleIdBytes({ incarnation, sequence }: BundleId): number {
  return prefixBytes + varintBytes(incarnation) + varintBytes(sequence);
}

function writeRelayedBundle(writer: Writer, relayed: RelayedBundle): void {
  writer.u8(relayed.hops).varint(ageOf(relayed)).blob(relayed.bytes);
}

function ageOf({ ageMs }: { readonly ageMs: number }): number {
  return Math.min(limits.maxAgeMs, Math.max(0, Math.round(ageMs)));
}

function writeBundleId(writer: Writer, id: BundleId): Writer {
  return writer.bytes(id.prefix).varint(id.incarnation).varint(id.sequence);
}

/** Null for invalid bytes; never throws. */
export function decodeMessage(bytes: Uint8Array): Message | null {
  if (bytes.length > limits.maxMessageBytes) return null;
  const reader = new Reader(bytes);
  const message = readMessage(reader);
  if (message === null || reader.failed) return null;
  // A later release may append fields to a hello.
  return reader.isComplete || message.type === 'hello' ? message : null;
}

/** Whether the bytes are a message of a type that a later release has added. */
export function isUnknownMessage(bytes: Uint8Array): boolean {
  return bytes.length <= limits.maxMessageBytes && !knownCodes.has(bytes[0] ?? 0);
}

function readMessage(reader: Reader): Message | null {
  switch (reader.u8()) {
    case codes.hello:
      return {
        type: 'hello',
        clusterTag: reader.bytes(tagBytes),
        nodeId: reader.bytes(nodeIdBytes),
        incarnation: reader.varint(),
        nonce: reader.bytes(nonceBytes),
        peers: reader.varint(),
        credential: reader.blob(limits.maxCredentialBytes),
      };
    case codes.proof:
      return { type: 'proof', signature: reader.bytes(signatureBytes) };
    case codes.push:
      return readPush(reader);
    case codes.ihave:
      return { type: 'ihave', iHaves: readMany(reader, limits.maxIHaves, readIHave) };
    case codes.graft:
      return { type: 'graft', wanted: readMany(reader, limits.maxRequestedOrigins, readBundleId) };
    case codes.prune:
      return { type: 'prune', prefixes: readMany(reader, limits.maxRequestedOrigins, readPrefix) };
    case codes.digest:
      return readDigest(reader);
    case presentDigestCode:
      return { ...readDigest(reader), wantsPresent: true };
    case codes['digest-reply']:
      return readDigestReply(reader);
    case codes.join:
      return readJoin(reader);
    case codes.branch:
      return readBranch(reader);
    case codes.live:
      return { type: 'live', reader: readPrefix(reader), bundle: readRelayedBundle(reader, limits.maxLiveSampleBytes) };
    case codes.question:
      return readExchange(reader, 'question');
    case codes.answer:
      return readExchange(reader, 'answer');
    case codes.runs:
      return { type: 'runs', runs: readMany(reader, limits.maxRequestedOrigins, readAnnouncedRun) };
    case codes['receipt-request']:
      return { type: 'receipt-request', ...readReceipt(reader) };
    case codes.receipt:
      return { type: 'receipt', ...readReceipt(reader) };
    default:
      return null;
  }
}

function readAnnouncedRun(reader: Reader): AnnouncedRun {
  return { ...readBundleId(reader), ageMs: reader.varintUpTo(limits.maxAgeMs) };
}

function readReceipt(reader: Reader): Omit<Receipt, 'type'> {
  const prefix = readPrefix(reader);
  const incarnation = reader.varint();
  return { prefix, incarnation, sequences: readMany(reader, limits.maxReceiptSequences, () => reader.varint()) };
}

function readExchange(reader: Reader, type: 'question' | 'answer'): Message {
  const id = { asker: reader.bytes(nodeIdBytes), incarnation: reader.varint(), number: reader.varint() };
  const head =
    type === 'answer'
      ? { type, ...id, origin: reader.bytes(nodeIdBytes) }
      : {
          type,
          ...id,
          asked: Array.from({ length: reader.varintUpTo(limits.maxAskedNodes) }, () => readPrefix(reader)),
        };
  const payload = reader.blob(type === 'answer' ? limits.maxAnswerBytes : limits.maxQuestionBytes);
  return { ...head, payload, signature: reader.bytes(signatureBytes) };
}

function readJoin(reader: Reader): Message {
  const join = { type: 'join', steps: reader.u8(), address: reader.text(limits.maxAddressBytes) } as const;
  return reader.remaining > 0 ? { ...join, dialler: readPrefix(reader) } : join;
}

function readBranch(reader: Reader): Message | null {
  const role = branchRoles[reader.u8()];
  if (role === undefined) return null;
  return {
    type: 'branch',
    role,
    address: reader.text(limits.maxAddressBytes),
    lanId: reader.blob(limits.maxLanIdBytes),
  };
}

function readPush(reader: Reader): Message | null {
  const path = paths[reader.u8()];
  if (path === undefined) return null;
  const bundles: RelayedBundle[] = [];
  while (reader.remaining > 0 && !reader.failed) bundles.push(readRelayedBundle(reader, limits.maxMessageBytes));
  return { type: 'push', path, bundles };
}

function readRelayedBundle(reader: Reader, maxBytes: number): RelayedBundle {
  return { hops: reader.u8(), ageMs: reader.varintUpTo(limits.maxAgeMs), bytes: reader.blob(maxBytes) };
}

function readDigest(reader: Reader): Digest {
  return {
    type: 'digest',
    from: reader.bytes(prefixBytes),
    to: reader.bytes(prefixBytes),
    entries: readMany(reader, limits.maxDigestEntries, readDigestEntry),
  };
}

function readDigestReply(reader: Reader): Message | null {
  const continues = reader.u8();
  if (continues > 1) return null;
  const continueAt = continues === 1 ? reader.bytes(prefixBytes) : null;
  return { type: 'digest-reply', continueAt, prefixes: readMany(reader, limits.maxRequestedOrigins, readPrefix) };
}

function readMany<T>(reader: Reader, maxItems: number, read: (reader: Reader) => T): T[] {
  const items: T[] = [];
  while (reader.remaining > 0 && !reader.failed) {
    if (items.length === maxItems) reader.fail();
    else items.push(read(reader));
  }
  return items;
}

function readPrefix(reader: Reader): Uint8Array {
  return reader.bytes(prefixBytes);
}

function readBundleId(reader: Reader): BundleId {
  return { prefix: reader.bytes(prefixBytes), incarnation: reader.varint(), sequence: reader.varint() };
}

function readIHave(reader: Reader): IHave {
  return {
    prefix: reader.bytes(prefixBytes),
    incarnation: reader.varint(),
    sequence: reader.varint(),
    hops: reader.u8(),
  };
}

function readDigestEntry(reader: Reader): DigestEntry {
  return {
    prefix: reader.bytes(prefixBytes),
    incarnation: reader.varint(),
    sequence: reader.varint(),
    fingerprint: reader.varintUpTo(0xffffffff),
  };
}
