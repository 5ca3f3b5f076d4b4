/** Counts the notifications about each problem (PROTOCOL 4.10). An odd count means that the problem is firing. */
import { createHash } from 'node:crypto';
import type { Finding } from '@starling/contract';
import { fromHex, limits, toHex } from '@starling/gossip';
import type { Notified } from './record.js';

/** Notification counts, by hexadecimal key. */
export type CountsByKey = Readonly<Record<string, number>>;

/** A problem has three keys, so that it is notified again when it becomes critical, and when its silence ends. */
export interface ProblemKeys {
  readonly begun: string;
  readonly critical: string;
  readonly unsilenced: string;
}

/** Above this number, new problems are ignored, and the oldest counts are dropped. */
export const maxProblems = 2 * limits.maxOrigins;

/** Returns an id for the problem that is unique in the network. */
export function problemIdOf({ node, id }: Pick<Finding, 'node' | 'id'>): string {
  return `${node}\0${id}`;
}

export function keysOf(finding: Finding): ProblemKeys {
  const keyOf = (suffix: string): string =>
    createHash('sha256')
      .update(`${problemIdOf(finding)}${suffix}`)
      .digest('hex')
      .slice(0, 16);
  return { begun: keyOf(''), critical: keyOf('\0critical'), unsilenced: keyOf('\0unsilenced') };
}

export class ToldCounts {
  /** The counts of delivered messages, from any sender, in the order of their last change. */
  readonly #delivered = new Map<string, { readonly count: number; readonly atMs: number }>();
  /** What the counts will be when the messages in the queues of this node have arrived. */
  readonly #queued = new Map<string, number>();
  /** Increases whenever a delivered count changes. */
  version = 0;

  /** The delivered counts, in the form of this node's notifications record. */
  get notified(): readonly Notified[] {
    return [...this.#delivered].map(([key, { count }]) => ({ key: fromHex(key) ?? new Uint8Array(8), count }));
  }

  /** Merges the counts from another sender's record. */
  learn(notified: readonly Notified[], nowMs: number): void {
    for (const { key, count } of notified) this.#raise(toHex(key), count, nowMs);
  }

  deliveredCount(key: string): number {
    return this.#delivered.get(key)?.count ?? 0;
  }

  /** Returns true if the key has been notified as firing, counting queued messages as sent. */
  isTold(key: string): boolean {
    return this.#count(key) % 2 === 1;
  }

  /** Returns the counts that the keys have once a message with this status has arrived. */
  queue(keys: readonly string[], status: 'begun' | 'ended'): CountsByKey {
    const counts = keys.map(
      (key) => [key, this.#count(key) + Number(this.isTold(key) !== (status === 'begun'))] as const,
    );
    const byKey = Object.fromEntries(counts);
    this.onQueued(byKey);
    return byKey;
  }

  onQueued(counts: CountsByKey): void {
    for (const [key, count] of Object.entries(counts)) if (count > this.#count(key)) this.#queued.set(key, count);
  }

  onDelivered(counts: CountsByKey, nowMs: number): void {
    for (const [key, count] of Object.entries(counts)) this.#raise(key, count, nowMs);
  }

  /** Marks a key as not firing without sending a message, unless its count has changed after `beforeMs`. */
  reset(key: string, nowMs: number, beforeMs = nowMs): void {
    if (this.isTold(key) && (this.#delivered.get(key)?.atMs ?? beforeMs) <= beforeMs)
      this.#raise(key, this.#count(key) + 1, nowMs);
  }

  #count(key: string): number {
    return this.#queued.get(key) ?? this.deliveredCount(key);
  }

  #raise(key: string, count: number, atMs: number): void {
    if (count <= this.deliveredCount(key)) return;
    if (count >= this.#count(key)) this.#queued.delete(key);
    this.#delivered.delete(key);
    this.#delivered.set(key, { count, atMs });
    if (this.#delivered.size > maxProblems) this.#delivered.delete(this.#delivered.keys().next().value ?? '');
    this.version++;
  }
}
