/**
 * Counts the messages sent about each problem, across all nodes (PROTOCOL 4.10). An odd count means that the last
 * message said "firing".
 */
import { createHash } from 'node:crypto';
import { BoundedMap, fromHex, limits, toHex } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import type { Notified } from '../../records/notification-records.ts';

/** The number of messages sent about each problem, keyed by the problem's hash in hexadecimal. */
export type CountsByKey = Readonly<Record<string, number>>;

/** Each problem has a message counter for each event that must be notified only once. */
export type Counter =
  | 'begun'
  /** The problem or one of its victims has become critical. */
  | 'critical'
  | 'unsilenced'
  /** People know the problem only as a victim of another problem. */
  | 'affected'
  /** People know the symptom only in a form that is no outage, such as a check that is slow. */
  | 'mild'
  /** The last message said that somebody has acknowledged the incident. */
  | 'acknowledged'
  /** People know the present acknowledgement. Each acknowledgement has a counter of its own. */
  | 'acknowledgement'
  /** The flapping problem has stopped flapping, and lasts. */
  | 'lasting'
  /** A mute of the policy has closed the alerts of the pagers. */
  | 'muted'
  /** Counts the messages about the problem that change none of its other counters. */
  | 'repeated';

/** What a message does to a counter: it makes the counter odd or even if it is not yet, or adds two. */
export type Change = 'odd' | 'even' | 'next';
export type KeyChange = readonly [key: string, change: Change];

/**
 * Maximum number of problems that are tracked for notifications. At this limit, new problems are ignored, and the
 * oldest message counters are dropped.
 */
export const maxProblems = 2 * limits.maxOrigins;

/** Returns an id for the problem that is unique in the network. */
export function problemIdOf({ node, id }: Pick<Finding, 'node' | 'id'>): string {
  return `${node}\0${id}`;
}

/** Each computation of the findings asks for the same keys again, and a hash costs far more than a lookup. */
const recentKeys = new Map<string, string>();
const maxRecentKeys = 1_024;

/** Returns the key of one of a problem's counters. The default is the counter of "firing" and "resolved". */
export function keyOf(finding: Pick<Finding, 'node' | 'id'>, event = 'begun'): string {
  const text = event === 'begun' ? problemIdOf(finding) : `${problemIdOf(finding)}\0${event}`;
  const known = recentKeys.get(text);
  if (known !== undefined) return known;
  if (recentKeys.size >= maxRecentKeys) recentKeys.clear();
  const key = createHash('sha256').update(text).digest().toString('hex', 0, 8);
  recentKeys.set(text, key);
  return key;
}

/**
 * Returns the key of the counter that is odd while the routes have left out a receiver. No counter marks a receiver that
 * was told, so a message that was sent before a route existed is resolved at every receiver.
 */
export function leftOutKeyOf(finding: Finding, receiver: string): string {
  return keyOf(finding, `not ${receiver}`);
}

/** Returns the key of the counter that is odd once a new destination has got an incident that was already open. */
export function addedKeyOf(
  { finding, occurrence }: { readonly finding: Finding; readonly occurrence?: number | undefined },
  sink: string,
): string {
  return keyOf(finding, `added ${sink} ${occurrence}`);
}

export class ToldCounts {
  /**
   * For each problem, the number of messages that any node has delivered. The most recently changed entry comes last.
   */
  readonly #delivered = new BoundedMap<string, { readonly count: number; readonly atMs: number }>(maxProblems);
  /**
   * For each problem, what its count of sent messages will be after this node has delivered everything in its queues.
   */
  readonly #queued = new Map<string, { readonly count: number; readonly atMs: number }>();
  /** A version number that increases whenever a message counter changes, for detecting changes cheaply. */
  version = 0;

  /** The counters of delivered messages, in the form in which this node publishes them. */
  get notified(): readonly Notified[] {
    return [...this.#delivered].map(([key, { count }]) => ({ key: fromHex(key) ?? new Uint8Array(8), count }));
  }

  /**
   * Merges the message counters that another node has published. The higher count wins. Returns true if the other node
   * has missed a message, as after the restore of a snapshot.
   */
  learn(notified: readonly Notified[], nowMs: number): boolean {
    for (const { key, count } of notified) this.#raise(toHex(key), count, nowMs);
    const isBehind = ({ key, count }: Notified): boolean => count < this.deliveredCount(toHex(key));
    return notified.length < this.#delivered.size || notified.some(isBehind);
  }

  deliveredCount(key: string): number {
    return this.#delivered.get(key)?.count ?? 0;
  }

  /** Returns true if some node has delivered a message with these counters, or a newer message. */
  isDelivered(counts: CountsByKey): boolean {
    return Object.entries(counts).every(([key, count]) => this.deliveredCount(key) >= count);
  }

  /** Returns true if a message raises the counter of "firing" and "resolved" above what any node has delivered. */
  isAhead({ finding, counts }: { readonly finding: Finding; readonly counts: CountsByKey }): boolean {
    const key = keyOf(finding);
    return (counts[key] ?? 0) > this.deliveredCount(key);
  }

  /** Returns when a message that changed the counter was queued, or this node learned of its delivery. */
  changedAtMs(key: string): number {
    return (this.#queued.get(key) ?? this.#delivered.get(key))?.atMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Returns true if the last message about this problem, whether delivered or still queued, said "firing". */
  isTold(key: string): boolean {
    return this.#count(key) % 2 === 1;
  }

  wasToldSince(key: string, sinceMs: number): boolean {
    return this.isTold(key) && this.changedAtMs(key) > sinceMs;
  }

  /** Returns how often a problem has fired. Each occurrence causes a "firing" and a "resolved" message. */
  occurrences(key: string): number {
    return Math.ceil(this.#count(key) / 2);
  }

  /** Records that a message was queued. Returns what the counters will be once the message is delivered. */
  queue(changes: readonly KeyChange[], nowMs: number): CountsByKey {
    const counts: Record<string, number> = {};
    for (const [key, change] of changes) {
      const step = change === 'next' ? 2 : Number(this.isTold(key) !== (change === 'odd'));
      if (step > 0 || change === 'odd') counts[key] = this.#count(key) + step;
    }
    this.onQueued(counts, nowMs);
    return counts;
  }

  onQueued(counts: CountsByKey, atMs: number): void {
    for (const [key, count] of Object.entries(counts))
      if (count > this.#count(key)) this.#queued.set(key, { count, atMs });
  }

  /** Records that a queued message was dropped. */
  unqueue(counts: CountsByKey): void {
    for (const key of Object.keys(counts)) this.#queued.delete(key);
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
    return this.#queued.get(key)?.count ?? this.deliveredCount(key);
  }

  #raise(key: string, count: number, atMs: number): void {
    if (count <= this.deliveredCount(key)) return;
    if (count >= this.#count(key)) this.#queued.delete(key);
    this.#delivered.set(key, { count, atMs });
    this.version++;
  }
}
