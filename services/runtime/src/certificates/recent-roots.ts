import { equalBytes, limits } from '@starling/gossip/format';
import { TrustedRoots } from './trusted-roots.ts';

/** How long a root stays trusted after it was removed. */
const graceMs = 600_000;

type Root = TrustedRoots['certificates'][number];

/**
 * Keeps roots trusted for a while after they were removed. When the private authority of a Kubernetes cluster gets a new root,
 * all nodes learn of it within minutes and request new certificates. Until then, everybody must accept the old ones.
 */
export class RecentRoots {
  readonly #wallMs: () => number;
  /** By fingerprint, with the time when it was last present or in use. */
  readonly #seen = new Map<string, { readonly root: Root; readonly atMs: number }>();

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs;
  }

  /**
   * Returns `present`, and the roots that were removed recently. The root of `chain`, which is the chain in use (DER,
   * leaf first), stays as long as it is needed.
   */
  extend(present: TrustedRoots, chain: readonly Uint8Array[] = []): TrustedRoots {
    const nowMs = this.#wallMs();
    for (const root of present.certificates) this.#seen.set(root.x509.fingerprint256, { root, atMs: nowMs });
    const known = (): TrustedRoots => new TrustedRoots([...this.#seen.values()].map(({ root }) => root.x509));
    const verified = present.verifyChain(chain).ok ? null : known().verifyChain(chain);
    const needed = verified?.ok === true ? verified.value.anchors : [];
    for (const [fingerprint, { root, atMs }] of this.#seen) {
      if (atMs === nowMs) continue;
      if (needed.some(({ der }) => equalBytes(der, root.der))) this.#seen.set(fingerprint, { root, atMs: nowMs });
      else if (nowMs - atMs > graceMs) this.#seen.delete(fingerprint);
    }
    const newestFirst = [...this.#seen.values()].sort((a, b) => b.atMs - a.atMs);
    const kept = newestFirst.slice(0, limits.maxRoots).map(({ root }) => root.x509);
    return new TrustedRoots(kept, present.paths);
  }
}
