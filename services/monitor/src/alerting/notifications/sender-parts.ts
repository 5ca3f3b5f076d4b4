/** The state and the steps that the notifier shares with its queue filler and its dispatcher. */
import type { Finding } from '@starling/monitor/api';
import type { Route } from '../../core/policy/sections/routes.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { type KnownNetwork, majorityClockOf, type OwnNode } from '@starling/telemetry/feature';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import type { FindingResults, Needs } from '../../core/feature/needs.ts';
import { receiverNameOf, type Sink } from './addresses.ts';
import type { Heartbeat } from './heartbeat.ts';
import type { Notification, MessageContext } from './message.ts';
import { type Announcement, NotificationPlan } from './notification-plan.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { receiptsKind } from '../common/receipts-record.ts';
import type { Orphans } from './orphaned-alerts.ts';
import { type Outlet, type OutletOptions, Outlets } from './outlets.ts';
import type { StoredState } from './stored-state.ts';
import { ToldCounts } from './told-counts.ts';
import { Turns } from './turns.ts';
import { WakeUp } from './wake-up.ts';

export interface NotifierOptions extends OutletOptions, Needs<'publish' | 'guard' | 'clock'> {
  readonly explainEnd: (finding: Finding) => Finding;
  readonly problems: Pick<FindingResults['problems'], 'open' | 'ended' | 'resume'>;
  readonly scheduler: Pick<FeatureContext['scheduler'], 'lostTime'>;
  readonly exceptions?: FindingResults['exceptions'];
  readonly self: Pick<OwnNode, 'id' | 'name' | 'cluster'>;
  readonly network: Pick<KnownNetwork, 'asOf' | 'statuses' | 'record' | 'onRecord'>;
  readonly log: Pick<FeatureContext['log'], 'info' | 'warn'>;
  readonly routes: () => readonly Route[];
  readonly orphans: () => Orphans;
  readonly heartbeat: Heartbeat | null;
  readonly pageUrl: string | null;
  /**
   * Delivers one message to one destination.
   * @throws DeliveryError
   */
  readonly send: (sink: Sink, message: Notification, context: MessageContext) => Promise<void>;
  readonly store: (state: StoredState) => void;
}

export interface SenderParts {
  readonly counts: ToldCounts;
  readonly plan: NotificationPlan;
  readonly turns: Turns;
  readonly outlets: Outlets;
  readonly wakeUp: WakeUp;
  /** When each notification was queued, on the monotonic clock. */
  readonly queuedAtMs: WeakMap<Announcement, number>;
}

export function receiverNamesOf(sinks: readonly Sink[]): string[] {
  return [...new Set(sinks.map(({ name }) => receiverNameOf(name)))];
}

export function messageContextOf({ self, pageUrl, clock }: NotifierOptions): MessageContext {
  const now = new Date(clock.now().wallMs);
  const clockErrorMs = clock.errorMs?.() ?? 0;
  return { cluster: self.cluster, sender: self.name, pageUrl, now, clockErrorMs };
}

/**
 * Returns the key from which the order of the senders is derived (turns.ts). All incidents have one order, because two
 * senders may see different causes for a moment.
 */
export function turnOf({ cause }: Finding): string {
  return kindOf(cause).isLocal === true ? cause : 'incident';
}

/**
 * Counts notifications as delivered, and tells the other senders.
 * @param taker the destination that has taken the notifications; null if this node has no destination for them
 */
export function recordDeliveries(
  { clock, publish }: NotifierOptions,
  { counts, outlets }: SenderParts,
  announcements: readonly Announcement[],
  taker: Outlet | null,
): void {
  if (announcements.length === 0) return;
  const { version } = counts;
  const now = majorityClockOf(clock).now();
  // Only the newest receipts are published, so the worst problem comes last and outlasts its victims there.
  for (const announcement of announcements.toReversed()) outlets.onDelivered(announcement, taker, now);
  // Both records share one bundle, so that no sender learns of a message without learning who still lacks it.
  const hasCounted = counts.version !== version;
  publish(receiptsKind, outlets.record, { isUrgent: !hasCounted });
  if (hasCounted) publish(notificationsKind, counts.notified, { isUrgent: true });
}

/** Returns the senders' order for new messages, and their order for the debts of each destination. */
export function allTurnsOf({ turns, outlets }: SenderParts): Turns[] {
  return [turns, ...outlets.all.map(({ debts }) => debts.turns)];
}
