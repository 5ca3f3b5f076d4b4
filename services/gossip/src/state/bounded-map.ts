/**
 * A map of at most `maxSize` entries, ordered by the last `set`: a new entry evicts the entry that was set longest ago.
 */
export class BoundedMap<K, V> extends Map<K, V> {
  readonly #maxSize: number;
  readonly #onEvicted: ((key: K) => void) | undefined;

  constructor(maxSize: number, onEvicted?: (key: K) => void) {
    super();
    this.#maxSize = maxSize;
    this.#onEvicted = onEvicted;
  }

  override set(key: K, value: V): this {
    this.delete(key);
    if (this.size >= this.#maxSize) {
      const oldest = this.keys().next().value as K;
      this.delete(oldest);
      this.#onEvicted?.(oldest);
    }
    return super.set(key, value);
  }
}
