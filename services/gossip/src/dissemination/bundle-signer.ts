/** Numbers and encodes the bundles of this node, and has the driver sign them (PROTOCOL 4.1). */
import { appendSignature, type BundleRecord, encodeBundle, signingInputOfUnsignedBundle } from '../format/bundle.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';

export class BundleSigner {
  /** When the next sample will be published at the latest; infinite while there are no samples. */
  sampleDueAtMs = Number.POSITIVE_INFINITY;
  readonly #context: Context;
  readonly #awaitingSignature = new Set<Uint8Array>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Whether too many bundles await their signature. */
  get isFull(): boolean {
    return this.#awaitingSignature.size >= limits.maxUnsigned;
  }

  /** Drops the bundles that await their signature, because this node has begun a new incarnation. */
  discard(): void {
    this.#awaitingSignature.clear();
  }

  /** Gives the bundle the next sequence. The records must be ordered by kind. */
  sign(records: readonly BundleRecord[], onSigned: (bytes: Uint8Array) => void): void {
    const { config, now } = this.#context;
    this.#context.sequence += 1;
    const unsigned = encodeBundle({
      clusterTag: config.clusterTag,
      origin: config.self,
      incarnation: this.#context.incarnation,
      sequence: this.#context.sequence,
      timeMs: Math.max(0, Math.round(now.wallMs)),
      lifetimeMs: this.#lifetimeMs,
      records,
    });
    this.#awaitingSignature.add(unsigned);
    this.#context.requests.sign(signingInputOfUnsignedBundle(unsigned), (signature) => {
      if (this.#awaitingSignature.delete(unsigned)) onSigned(appendSignature(unsigned, signature));
    });
  }

  /** The time within which this node promises its next bundle. */
  get #lifetimeMs(): number {
    if (this.sampleDueAtMs === Number.POSITIVE_INFINITY) return limits.retentionMs;
    return Math.max(1, Math.round(this.sampleDueAtMs - this.#context.nowMs));
  }
}
