/** What a node stores of one origin. */
import { isSampleKind, isVolatileKind, kinds } from '../format/bundle.ts';
import { type NodeId, nodeIdBytes, readInt32BE } from '../format/bytes.ts';
import type { CredentialFacts } from '../format/credential.ts';
import type { MemberState } from '../output.ts';
import type { PeerConnection } from './peers.ts';
import type { ProgramAccount } from './program-budget.ts';
import type { StoredBundle } from './stored-bundle.ts';

/** A credential that was admitted. */
export interface VerifiedCredential {
  readonly bytes: Uint8Array;
  readonly facts: CredentialFacts;
}

/** Shared by all origins that nobody reports lost, which are most. */
const nobody: readonly NodeId[] = [];

/** Shared by all origins without eager peers, which are most. */
export const noPeers: readonly PeerConnection[] = [];

/**
 * One flat object: a node of a large network holds thousands, every bundle touches another one, and each further object
 * costs a fetch from memory (docs/develop/decisions/what-a-delivery-costs.md).
 */
export class Origin {
  /** The next origin in the same bucket of the hash table of origins.ts. */
  nextInBucket: Origin | null = null;
  /** The id as eight 32-bit words, big-endian. */
  readonly word0: number;
  readonly word1: number;
  readonly word2: number;
  readonly word3: number;
  readonly word4: number;
  readonly word5: number;
  readonly word6: number;
  readonly word7: number;
  readonly id: NodeId;
  readonly isSelf: boolean;

  // Written by merge.ts.
  /** The incarnation of the newest merged bundle. `sequence` and `hops` describe the same bundle. */
  incarnation = 0;
  sequence = 0;
  hops = 0;
  /** The bundles with current records, newest first. */
  bundles: StoredBundle[] = [];
  /** See `fingerprint`; -1 when a record other than a sample has changed since. */
  lastFingerprint = -1;

  // Written by admission.ts and credential-registry.ts.
  /** Theoretical arrival time of the GCRA rate limit, on the monotonic clock (PROTOCOL 5.10). */
  theoreticalArrivalMs = 0;
  /** The incarnation in which an equivocation was proven; 0 when none was. */
  equivocatedIncarnation = 0;
  /** The admitted credential that expires last (PROTOCOL 5.8). */
  credential: VerifiedCredential;
  /** Since when no credential of the origin has been trusted, on the monotonic clock; otherwise null (PROTOCOL 5.9). */
  untrustedSinceMs: number | null = null;

  /**
   * The origin failed more than `retentionMs` ago: its records are kept for people, but it has no claim on its leaf,
   * and returns only with a valid credential, like an unknown origin (PROTOCOL 8.9).
   */
  isArchived = false;

  // Written by program-limits.ts.
  /** What the origin has used of the limits of programs; null for a node. */
  account: ProgramAccount | null = null;

  // Written by zone.ts.
  /** The zone in the origin's descriptor, or null. */
  zone: string | null = null;

  // Written by replicas.ts.
  /** What kind of replica the origin's descriptor declares; null for a machine. */
  replica: 'node' | 'program' | null = null;
  /** Whether the origin's descriptor declares a program, which may send events. */
  isProgram = false;

  // Written by failure-detector.ts.
  /** Null at first, if only historical bundles have arrived. */
  state: MemberState | null = null;
  /** The state in the last event; null before the first. */
  reportedState: MemberState | null = null;
  stateSinceMs = 0;
  /** When its newest bundle was created, on the monotonic clock. */
  heartbeatCreatedAtMs = 0;
  /** Whose records name it as a lost peer. Replaced, never changed. */
  lossReporters: readonly NodeId[] = nobody;
  /** When a peer first reported a closed port of the origin. Null if the origin has published since. */
  refusedAtMs: number | null = null;
  /** The origin was idle at a roll call, and has published nothing since (PROTOCOL 8.16). */
  awaitsRollCallAnswer = false;
  /** When the failure detector changes its state unless a heartbeat arrives. */
  deadlineMs = Number.POSITIVE_INFINITY;
  /** By how much the stalls of this process have postponed the deadline since the last heartbeat or roll call. */
  excusedStallMs = 0;

  // Written by lost-peers.ts.
  /** Whether a report of the origin's loss has caused a roll call, and the origin has published nothing since. */
  hasCausedRollCall = false;

  // Written by live-samples.ts.
  /** The origin's newest live sample, until a stored sample supersedes it (PROTOCOL 8.17). */
  liveSample: StoredBundle | null = null;

  // Written by view-digest.ts.
  /** The first 48 bits of the view digest in its newest sample; -1 when it has sent none. */
  viewKey = -1;

  // Written by broadcast-tree.ts.
  /** The peer that delivers its bundles first; null for this node itself, and while there is none. */
  parent: PeerConnection | null = null;
  /** Peers to which its bundles are pushed. Replaced, never changed, so that `noPeers` can be shared. */
  eager: readonly PeerConnection[] = noPeers;

  /** `idBytes`: the 32 bytes of `id`. */
  constructor(id: NodeId, idBytes: Uint8Array, credential: VerifiedCredential, isSelf: boolean) {
    this.id = id;
    this.credential = credential;
    this.isSelf = isSelf;
    this.word0 = readInt32BE(idBytes, 0);
    this.word1 = readInt32BE(idBytes, 4);
    this.word2 = readInt32BE(idBytes, 8);
    this.word3 = readInt32BE(idBytes, 12);
    this.word4 = readInt32BE(idBytes, 16);
    this.word5 = readInt32BE(idBytes, 20);
    this.word6 = readInt32BE(idBytes, 24);
    this.word7 = readInt32BE(idBytes, 28);
  }

  /** Whether `bytes` has the id of this origin at `offset`. */
  hasIdAt(bytes: Uint8Array, offset: number): boolean {
    return (
      bytes.length - offset >= nodeIdBytes &&
      this.word0 === readInt32BE(bytes, offset) &&
      this.word1 === readInt32BE(bytes, offset + 4) &&
      this.word2 === readInt32BE(bytes, offset + 8) &&
      this.word3 === readInt32BE(bytes, offset + 12) &&
      this.word4 === readInt32BE(bytes, offset + 16) &&
      this.word5 === readInt32BE(bytes, offset + 20) &&
      this.word6 === readInt32BE(bytes, offset + 24) &&
      this.word7 === readInt32BE(bytes, offset + 28)
    );
  }

  /** The first 8 bytes of the id, by which peers name an origin to each other; a new array at each call. */
  get prefix(): Uint8Array {
    const { word0: a, word1: b } = this;
    return Uint8Array.of(a >>> 24, a >>> 16, a >>> 8, a, b >>> 24, b >>> 16, b >>> 8, b);
  }

  /** Compares `this.prefix` with `prefix` byte by byte: negative, zero or positive. */
  compareToPrefix(prefix: Uint8Array): number {
    return (this.word0 >>> 0) - (readInt32BE(prefix, 0) >>> 0) || (this.word1 >>> 0) - (readInt32BE(prefix, 4) >>> 0);
  }

  /** Whether (incarnation, sequence) is beyond every bundle merged. */
  isNewer(incarnation: number, sequence: number): boolean {
    return incarnation > this.incarnation || (incarnation === this.incarnation && sequence > this.sequence);
  }

  /** The stored bundle with this sequence in the current incarnation. */
  findBundle(sequence: number): StoredBundle | undefined {
    if (sequence > this.sequence) return undefined;
    for (const stored of this.bundles) if (stored.bundle.sequence === sequence) return stored;
    return undefined;
  }

  /** The bundle with the current record of this kind. */
  currentBundle(kind: number): StoredBundle | undefined {
    for (const stored of this.bundles) if (stored.currentKinds.includes(kind)) return stored;
    return undefined;
  }

  get isPresent(): boolean {
    return this.state === 'alive' || this.state === 'suspect';
  }

  get isTrusted(): boolean {
    return this.untrustedSinceMs === null;
  }

  get hasSample(): boolean {
    return this.currentBundle(kinds.sample) !== undefined;
  }

  /**
   * 32 bits over the current records except samples and volatile kinds: two nodes with the same records have the same
   * value (PROTOCOL 9.2).
   */
  get fingerprint(): number {
    if (this.lastFingerprint === -1) this.#computeFingerprint();
    return this.lastFingerprint;
  }

  #computeFingerprint(): void {
    let fingerprint = 0;
    for (const { bundle, currentKinds } of this.bundles) {
      for (const kind of currentKinds) {
        if (!isSampleKind(kind) && !isVolatileKind(kind)) fingerprint ^= hashRecord(kind, bundle.sequence);
      }
    }
    this.lastFingerprint = fingerprint >>> 0;
  }
}

/** The finaliser of MurmurHash3 over (kind, sequence). */
export function hashRecord(kind: number, sequence: number): number {
  let h =
    (Math.imul(kind + 1, 0x9e3779b1) ^ (sequence >>> 0) ^ Math.imul(Math.floor(sequence / 2 ** 32), 0x85ebca6b)) >>> 0;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}
