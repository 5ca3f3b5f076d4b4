/** Carries out a request only once, however often a client repeats the request with the same `Idempotency-Key`. */
import { createHash } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { idempotencyKeyHeader, ProblemError, rejectRequest } from '@starling/contract';

/** A server remembers the results of this many requests. */
const maxResults = 128;

export interface RequestIdentity {
  readonly key: string;
  /** A hash of the key and of all that the request asks for, in hexadecimal. */
  readonly fingerprint: string;
}

/** Returns the key without the quotes of a structured field, or undefined if the request has no key. @throws ProblemError */
export function idempotencyKeyOf(headers: IncomingHttpHeaders): string | undefined {
  const value = headers[idempotencyKeyHeader];
  if (value === undefined) return undefined;
  const [, , key] = /^("?)([!#-[\]-~]{1,255})\1$/.exec(String(value)) ?? [];
  return (
    key ?? rejectRequest('An idempotency key has 1 to 255 ASCII characters, without spaces, quotes and backslashes.')
  );
}

/** Returns null for a request without a key. The order of the fields does not matter. @throws ProblemError */
export function identityOf(
  headers: IncomingHttpHeaders,
  operation: string,
  fields: Readonly<Record<string, unknown>>,
): RequestIdentity | null {
  const key = idempotencyKeyOf(headers);
  if (key === undefined) return null;
  const sorted = Object.entries(fields).sort(([a], [b]) => (a < b ? -1 : 1));
  const content = JSON.stringify([key, operation, sorted]);
  return { key, fingerprint: createHash('sha256').update(content).digest('hex') };
}

export class RememberedResults<Result> {
  /** The oldest request comes first. */
  readonly #byKey = new Map<string, { readonly fingerprint: string; readonly result: Promise<Result> }>();

  /**
   * Returns the result of the first request with this identity, which may still be running. A request that has failed is
   * forgotten, so that its repetition is judged again.
   * @throws ProblemError if the key belongs to another request
   */
  async once(identity: RequestIdentity | null, carryOut: () => Promise<Result>): Promise<Result> {
    if (identity === null) return carryOut();
    const { key, fingerprint } = identity;
    const known = this.#byKey.get(key);
    if (known?.fingerprint === fingerprint) return known.result;
    if (known !== undefined)
      throw new ProblemError('idempotency-key-reused', `Another request has had the id ${key}. Nothing was changed.`);
    const result = carryOut();
    this.#byKey.set(key, { fingerprint, result });
    for (const oldest of this.#byKey.keys()) if (this.#byKey.size > maxResults) this.#byKey.delete(oldest);
    result.catch(() => this.#byKey.delete(key));
    return result;
  }
}
