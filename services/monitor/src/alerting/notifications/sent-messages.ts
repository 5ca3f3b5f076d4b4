/**
 * Notes when messages were sent, for the reports of incidents. A sender publishes its counters at once after a delivery,
 * so the arrival of a higher counter dates the message on every node.
 */
import { BoundedMap, toHex } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { type Counter, keyOf, maxProblems } from './told-counts.ts';

export interface SentMessage {
  readonly atMs: number;
  readonly type: 'alert' | 'end';
}

/** The counters that a node or a sender brings along within this time after it has connected may be of any age. */
const catchingUpSeconds = 15;
const maxRaises = 2_000;
/** These counters become odd only by a message. The counter `repeated` rises by two with each message. */
const alertCounters: readonly Counter[] = ['begun', 'critical', 'unsilenced', 'lasting', 'acknowledged', 'repeated'];

export function watchSentMessages({ network, clock }: FeatureContext): (finding: Finding) => SentMessage[] {
  const startMs = clock.now().monotonicMs;
  const counts = new BoundedMap<string, number>(maxProblems);
  let raises: { readonly key: string; readonly count: number; readonly atMs: number }[] = [];
  network.onRecord(notificationsKind, (sender, notified) => {
    const raised = notified
      .map(({ key, count }) => ({ key: toHex(key), count }))
      .filter(({ key, count }) => count > (counts.get(key) ?? 0));
    for (const { key, count } of raised) {
      counts.set(key, count);
    }
    const { monotonicMs, wallMs } = clock.now();
    if (raised.length === 0 || monotonicMs - startMs < 1_000 * catchingUpSeconds) return;
    const status = network.statuses().find(({ id }) => id === sender);
    if (status?.state !== 'alive' || status.stateSinceSeconds < catchingUpSeconds) return;
    raises = [...raises, ...raised.map((raise) => ({ ...raise, atMs: Math.floor(wallMs) }))].slice(-maxRaises);
  });
  return (finding) => {
    if (raises.length === 0) return [];
    const counters = new Map(alertCounters.map((counter) => [keyOf(finding, counter), counter]));
    return raises.flatMap(({ key, count, atMs }): SentMessage | [] => {
      const counter = counters.get(key);
      if (counter === undefined) return [];
      if (count % 2 === 1 || counter === 'repeated') return { atMs, type: 'alert' };
      return counter === 'begun' ? { atMs, type: 'end' } : [];
    });
  };
}
