/**
 * A full list of silences drops its oldest cancellations. A node that has missed such a cancellation, because that node was
 * off or cut off, then brings the cancelled silence back. So the signer remembers its cancellations, and signs them again.
 */
import type { EntryDraft, ReplicatedEntry } from '@starling/gossip/format';
import { silencesKind } from './record.js';

const maxRemembered = 4_096;

export class OwnCancellations {
  readonly #self: string;
  /** The oldest cancellation comes first. */
  readonly #byKey = new Map<string, Pick<ReplicatedEntry, 'version' | 'value'>>();

  constructor(self: string) {
    this.#self = self;
  }

  /** Takes the present entries, and returns a new cancellation for each entry that has returned. */
  missingIn(entries: readonly ReplicatedEntry[]): EntryDraft[] {
    const missing: EntryDraft[] = [];
    for (const entry of entries) {
      const { key, version, value, expiresAtMs, signer } = entry;
      const known = this.#byKey.get(key);
      if (silencesKind.isCancellation?.(entry) === true) {
        if (signer === this.#self) this.#byKey.set(key, { version, value });
      } else if (known !== undefined && version < known.version) missing.push({ key, expiresAtMs, value: known.value });
    }
    for (const oldest of this.#byKey.keys()) if (this.#byKey.size > maxRemembered) this.#byKey.delete(oldest);
    return missing;
  }
}
