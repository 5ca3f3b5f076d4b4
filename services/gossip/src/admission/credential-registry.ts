/**
 * Which leaf certificate belongs to which node (PROTOCOL 3.4): a leaf serves one node id, for connections and records alike.
 * Of each origin the credential that expires last is kept (PROTOCOL 5.8), and all are verified again when the trusted roots
 * change (PROTOCOL 5.9). A leaf is identified by its `leafTbsFingerprint` (PROTOCOL 3.6).
 */
import { equalBytes, type NodeId, toHex } from '../format/bytes.ts';
import type { CredentialFacts, CredentialVerdict } from '../format/credential.ts';
import { kinds } from '../format/bundle.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { Origin, VerifiedCredential } from '../state/origin.ts';

/** A leaf whose last connection ended at `atMs`, on the monotonic clock. */
interface RecentLeaf {
  readonly nodeId: NodeId;
  readonly atMs: number;
}

export interface CredentialRegistryListener {
  /** No credential of this origin is valid any longer. */
  onUntrusted(origin: Origin): void;
  /** The new credential may expire earlier than the old one. */
  onReplaced(origin: Origin): void;
}

export class CredentialRegistry {
  readonly #context: Context;
  readonly #listener: CredentialRegistryListener;
  /** Leaves of the credentials of all origins. Shared leaves are in none of these maps, since they serve many nodes. */
  readonly #nodeByLeaf = new Map<string, NodeId>();
  readonly #recentLeaves: BoundedMap<string, RecentLeaf>;

  constructor(context: Context, listener: CredentialRegistryListener) {
    this.#context = context;
    this.#listener = listener;
    this.#recentLeaves = new BoundedMap(limits.maxRecentLeaves, () => context.reportLimitReached('maxRecentLeaves'));
  }

  /** Returns whether the leaf already belongs to another node, and reports it. */
  reportReuse(facts: CredentialFacts): boolean {
    const first = this.#findOwner(facts.leafTbsFingerprint);
    if (first === undefined || first === facts.nodeId) return false;
    this.#context.emit({ type: 'leaf-reused', fingerprint: facts.leafFingerprint, first, second: facts.nodeId });
    return true;
  }

  #findOwner(fingerprint: Uint8Array): NodeId | undefined {
    this.#forgetExpiredLeaves();
    const leaf = toHex(fingerprint);
    return this.#nodeByLeaf.get(leaf) ?? this.#findConnectedOwner(fingerprint) ?? this.#recentLeaves.get(leaf)?.nodeId;
  }

  /** A connection claims its leaf from the handshake on, even if its node never publishes a bundle. */
  #findConnectedOwner(fingerprint: Uint8Array): NodeId | undefined {
    for (const { credentialFacts: facts } of this.#context.peers.all())
      if (facts !== null && facts.binding !== 'shared' && equalBytes(facts.leafTbsFingerprint, fingerprint))
        return facts.nodeId;
    return undefined;
  }

  /** The leaf of a closed connection stays claimed for `retentionMs`. */
  onDisconnected({ binding, leafTbsFingerprint, nodeId }: CredentialFacts): void {
    if (binding === 'shared') return;
    this.#forgetExpiredLeaves();
    this.#recentLeaves.set(toHex(leafTbsFingerprint), { nodeId, atMs: this.#context.nowMs });
  }

  #forgetExpiredLeaves(): void {
    for (const [leaf, { atMs }] of this.#recentLeaves) {
      if (this.#context.nowMs - atMs < limits.retentionMs) return;
      this.#recentLeaves.delete(leaf);
    }
  }

  /** Adds an unknown origin, as an archived one if the bundle is historical (PROTOCOL 5.13). */
  admit(id: NodeId, verified: VerifiedCredential, isHistorical: boolean): Origin {
    const origin = this.#context.origins.add(id, verified);
    origin.isArchived = isHistorical;
    this.#setCredential(origin, verified);
    return origin;
  }

  /** Replaces the credential of the origin unless the new one expires earlier. An archived origin claims its leaf again. */
  replace(origin: Origin, verified: VerifiedCredential, isHistorical: boolean): void {
    const isReturning = origin.isArchived && !isHistorical;
    if (isReturning) origin.isArchived = false;
    if (isReturning || !origin.isTrusted || verified.facts.notAfterMs >= origin.credential.facts.notAfterMs)
      this.#setCredential(origin, verified);
  }

  /** Keeps the origin and its records, and admits nothing more of it without a trusted credential (PROTOCOL 5.9). */
  distrust(origin: Origin): void {
    if (!origin.isTrusted) return;
    origin.untrustedSinceMs = this.#context.nowMs;
    this.#context.emit({ type: 'member-untrusted', origin: origin.id });
    this.#listener.onUntrusted(origin);
  }

  #setCredential(origin: Origin, { bytes, facts }: VerifiedCredential): void {
    this.releaseLeaf(origin);
    if (facts.binding !== 'shared' && !origin.isArchived)
      this.#nodeByLeaf.set(toHex(facts.leafTbsFingerprint), origin.id);
    const credential = this.#context.allocator.retainCredential(bytes);
    this.#context.emit({ type: 'credential-admitted', origin: origin.id, credential, facts });
    origin.credential = { bytes: credential, facts };
    origin.untrustedSinceMs = null;
  }

  /** Lets another node use the leaf of this origin. */
  releaseLeaf(origin: Origin): void {
    const leaf = toHex(origin.credential.facts.leafTbsFingerprint);
    if (this.#nodeByLeaf.get(leaf) === origin.id) this.#nodeByLeaf.delete(leaf);
  }

  /** Verifies the credentials of all origins but this node: others decide whether ours is valid. */
  reverifyAll(): void {
    for (const origin of this.#context.origins.all())
      if (!origin.isSelf) this.#reverify(origin.id, origin.credential.bytes, origin.credential.bytes);
  }

  /** Verifies `credential`, which is `current` or may replace it. For an absent origin: as of its last heartbeat. */
  #reverify(id: NodeId, current: Uint8Array, credential: Uint8Array): void {
    const { now, nowMs, origins, requests } = this.#context;
    const stored = origins.get(id);
    const absentMs = stored === undefined || stored.isPresent ? 0 : nowMs - stored.heartbeatCreatedAtMs;
    requests.verifyCredential(credential, now.wallMs - absentMs, (verdict) => {
      const origin = this.#context.origins.get(id);
      // If it was replaced in the meantime, the new one was verified against the new roots.
      if (origin?.credential.bytes === current) this.#onReverified(origin, credential, verdict);
    });
  }

  #onReverified(origin: Origin, credential: Uint8Array, verdict: CredentialVerdict): void {
    const current = origin.credential.bytes;
    if (verdict.ok) {
      if (credential === current && origin.isTrusted) return;
      if (this.reportReuse(verdict.value)) return this.distrust(origin);
      this.#setCredential(origin, { bytes: credential, facts: verdict.value });
      return this.#listener.onReplaced(origin);
    }
    // The credential in the current records may expire earlier, but lead to a root that is still trusted.
    const published = origin.currentBundle(kinds.credential)?.bundle.payload(kinds.credential) ?? null;
    if (published === null || equalBytes(published, credential)) this.distrust(origin);
    else this.#reverify(origin.id, current, published);
  }
}
