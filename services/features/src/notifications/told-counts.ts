/**
 * Counts the messages sent about each problem, across all nodes (PROTOCOL 4.10). An odd count means that the last
 * message said "firing".
 */
import { createHash } from 'node:crypto';
import type { Finding } from '@starling/contract';
import { fromHex, limits, toHex } from '@starling/gossip';
import type { Notified } from './record.js';

/** The number of messages sent about each problem, keyed by the problem's hash in hexadecimal. */
export type CountsByKey = Readonly<Record<string, number>>;

/**
 * Each problem has three message counters, so that each of three events is notified only once: the problem fires, the
 * problem becomes critical, and its silence ends. These are the keys of the counters.
 */
export interface ProblemKeys {
  readonly begun: string;
  readonly critical: string;
  readonly unsilenced: string;
}

/**
 * Maximum number of problems that are tracked for notifications. At this limit, new problems are ignored, and the
 * oldest message counters are dropped.
 */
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
  /**
   * For each problem, the number of messages that any node has delivered. The most recently changed entry comes last.
   */
  readonly #delivered = new Map<string, { readonly count: number; readonly atMs: number }>();
  /**
   * For each problem, what its count of sent messages will be after this node has delivered everything in its queues.
   */
  readonly #queued = new Map<string, number>();
  /** A version number that increases whenever a message counter changes, for detecting changes cheaply. */
  version = 0;

  /** The counters of delivered messages, in the form in which this node publishes them. */
  get notified(): readonly Notified[] {
    return [...this.#delivered].map(([key, { count }]) => ({ key: fromHex(key) ?? new Uint8Array(8), count }));
  }

  /** Merges the message counters that another node has published. The higher count wins. */
  learn(notified: readonly Notified[], nowMs: number): void {
    for (const { key, count } of notified) this.#raise(toHex(key), count, nowMs);
  }

  deliveredCount(key: string): number {
    return this.#delivered.get(key)?.count ?? 0;
  }

  /** Returns true if the last message about this problem, whether delivered or still queued, said "firing". */
  isTold(key: string): boolean {
    return this.#count(key) % 2 === 1;
  }

  /**
   * Records that a "firing" or "resolved" message was queued. Returns what the problem's counts of sent messages will
   * be once the message is delivered.
   */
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

  /**
   * Marks a problem as not firing, although no "resolved" message was sent. Does nothing if the problem's message count
   * has changed after `beforeMs`.
   */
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
