/** Caches single answers of the Kubernetes API, and limits how many requests refresh them. */

interface Entry<Value> {
  askedAtMs: number;
  /** The latest answer; undefined until the API has answered. */
  value: Value | undefined;
}

export interface LookupLimits {
  /** At most this many requests are under way, and so at most this many start in one round. */
  readonly maxRequests: number;
  readonly refreshMs: number;
}

export class Lookups<Value> {
  readonly #ask: (key: string) => Promise<Value>;
  readonly #limits: LookupLimits;
  #entries = new Map<string, Entry<Value>>();
  #requests = 0;

  /** @param ask resolves to null for an object that is gone, which is then not requested again */
  constructor(ask: (key: string) => Promise<Value>, limits: LookupLimits) {
    this.#ask = ask;
    this.#limits = limits;
  }

  get(key: string): Value | undefined {
    return this.#entries.get(key)?.value;
  }

  /** Forgets all other keys, and requests the oldest answers first. A failed request keeps the previous answer. */
  refresh(keys: Iterable<string>, nowMs: number): void {
    const before = this.#entries;
    this.#entries = new Map();
    for (const key of keys)
      this.#entries.set(key, before.get(key) ?? { askedAtMs: Number.MIN_SAFE_INTEGER, value: undefined });
    const due = [...this.#entries]
      .filter(([, { askedAtMs, value }]) => value !== null && nowMs - askedAtMs >= this.#limits.refreshMs)
      .sort(([, a], [, b]) => a.askedAtMs - b.askedAtMs);
    for (const [key, entry] of due.slice(0, this.#limits.maxRequests - this.#requests)) {
      entry.askedAtMs = nowMs;
      this.#requests += 1;
      void this.#ask(key)
        .then((value) => (entry.value = value))
        .catch(() => undefined)
        .finally(() => (this.#requests -= 1));
    }
  }
}
