/**
 * A full list of silences drops its oldest cancellations. A node that has missed such a cancellation, because that node was
 * off or cut off, then brings the cancelled silence back. So the signer saves its cancellations, and signs them again.
 */
import type { EntryDraft, ReplicatedEntry } from '@starling/gossip/format';
import { type State, type StateDeclaration, stored } from '@starling/runtime';
import { encodeSilence, silencesKind } from './record.ts';

type Cancellation = Pick<ReplicatedEntry, 'key' | 'version' | 'expiresAtMs'>;

const maxRemembered = 4_096;

export const cancellationsFile: StateDeclaration<readonly Cancellation[]> = {
  name: 'cancellations.json',
  maxBytes: 1_048_576,
  content: 'list of cancelled silences',
  schema: stored.list(
    stored.object({ key: stored.text, version: stored.time, expiresAtMs: stored.orNull(stored.time) }),
  ),
};

export class OwnCancellations {
  readonly #self: string;
  readonly #state: State<readonly Cancellation[]>;
  /** The oldest cancellation comes first. */
  readonly #byKey: Map<string, Cancellation>;

  constructor(self: string, state: State<readonly Cancellation[]>) {
    this.#self = self;
    this.#state = state;
    this.#byKey = new Map((state.loaded ?? []).map((cancellation) => [cancellation.key, cancellation]));
  }

  /** Takes the present entries, and returns a new cancellation for each entry that has returned. */
  missingIn(entries: readonly ReplicatedEntry[]): EntryDraft[] {
    const missing: EntryDraft[] = [];
    const added: Cancellation[] = [];
    for (const entry of entries) {
      const { key, version, expiresAtMs, signer } = entry;
      const known = this.#byKey.get(key);
      if (silencesKind.isCancellation?.(entry) === true) {
        if (signer === this.#self && version !== known?.version) added.push({ key, version, expiresAtMs });
      } else if (known !== undefined && version < known.version)
        missing.push({ key, expiresAtMs, value: encodeSilence(null) });
    }
    if (added.length > 0) this.#remember(added);
    return missing;
  }

  #remember(added: readonly Cancellation[]): void {
    // The version of an entry is the time of its signature.
    const signedAtMs = Math.min(...added.map(({ version }) => version));
    for (const { key, expiresAtMs } of this.#byKey.values())
      if (expiresAtMs !== null && expiresAtMs < signedAtMs) this.#byKey.delete(key);
    for (const cancellation of added) this.#byKey.set(cancellation.key, cancellation);
    for (const oldest of this.#byKey.keys()) if (this.#byKey.size > maxRemembered) this.#byKey.delete(oldest);
    // The state is tracked only from here on, so that a node without cancellations has no file.
    this.#state.track(() => [...this.#byKey.values()]);
    void this.#state.save();
  }
}
