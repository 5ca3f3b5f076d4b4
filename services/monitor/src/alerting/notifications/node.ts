/**
 * Sends notifications, and deduplicates them without a central server: several nodes can send, but each incident causes
 * one message.
 *
 * Every node with `STARLING_NOTIFY` can send. These nodes all see the same findings, and take turns in an agreed order
 * (turns.ts). A node that has delivered a message tells the others, so that they do not repeat it (told-counts.ts).
 * notification-plan.ts decides when the tracker's problems are announced. Each destination has its own queue with retries
 * (delivery-queue.ts). What one receiver has taken and another still lacks, any sender can deliver (debts.ts).
 *
 * For example, db-1 goes missing, and the node whose turn is first is down too. The second node posts "db-1: missing" 5
 * s later. The third node learns of that and sends nothing.
 */
import { limits } from '@starling/gossip';
import { isHeartbeatSink } from '@starling/monitor/api';
import { readPath, setting, type Task, type ValidSettingValues } from '@starling/runtime';
import { addScrapedMetric } from '@starling/http';
import { settingNames } from '../../manifest.ts';
import type { FeatureContext, Provider, RunningFeature } from '../../core/feature/feature.ts';
import type { Reading } from '@starling/telemetry/feature';
import type { Finder } from '../../core/findings/finder.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { probeSettings } from '../../platform/probes/settings.ts';
import { checksumReadingOf } from './address-checksum.ts';
import { readHeartbeatAddress, readSinks } from './addresses.ts';
import { BehindCut } from './behind-cut.ts';
import { withRecoveringResolvers, withRecoveringSenders } from './broken-line.ts';
import { ChecksumConflicts } from './checksum-conflicts.ts';
import { Deliveries } from './deliveries.ts';
import { senderFindings } from './findings.ts';
import { Heartbeat } from './heartbeat.ts';
import { Line } from './line.ts';
import { Notifier } from './notifier.ts';
import { OrphanedAlerts } from './orphaned-alerts.ts';
import type { SinkStatus } from './outlets.ts';
import { type KnownPage, learnPageAddress, pageSettings } from './page-address.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { receiptsKind } from '../common/receipts-record.ts';
import { listReceivers } from './routing.ts';
import { startSenderMemory } from './sender-memory.ts';
import type { NotifierOptions } from './sender-parts.ts';
import { emptyState, notificationState, recoverState } from './stored-state.ts';
import { type Gaps, startWelcome, welcomeSettings } from './welcome.ts';
import { derived } from '../../platform/derived.ts';

const path = readPath;

const settings = {
  ...probeSettings,
  notify: {
    ...setting(
      settingNames.notify,
      '',
      readSinks,
      'Addresses to which this node sends notifications, separated by commas: `smtp://...` or `smtps://...` for mail, `https://...` (a webhook, or a service that its host names), or such an address after `slack:`, `mattermost:`, `teams:`, `discord:`, `googlechat:`, `telegram:`, `ntfy:`, `gotify:`, `pushover:`, `pagerduty:` or `alertmanager:`. `NAME=` before an address names the receiver for the routes of the policy.',
    ),
    hasLines: true,
  },
  notifyHeadersFile: setting(
    settingNames.notifyHeadersFile,
    null,
    path,
    'File with headers for these addresses, one a line: `<host or type> <header>: <value>`. Changes take effect without a restart.',
  ),
  notifyCaFile: setting(
    settingNames.notifyCaFile,
    null,
    path,
    'File with authorities (PEM) that sign the certificates of these addresses, besides those of the system.',
  ),
  notifyHeartbeat: {
    ...setting(
      settingNames.notifyHeartbeat,
      null,
      readHeartbeatAddress,
      'Address that one of the nodes with this setting requests each minute, so that an outside service notices when all are gone.',
    ),
    hasLines: true,
  },
  ...pageSettings,
  ...welcomeSettings,
} as const;

type OwnNeeds = Needs<
  | 'policy'
  | 'noteLapse'
  | 'findings'
  | 'problems'
  | 'loggedIncidents'
  | 'handOver'
  | 'withSilences'
  | 'exceptions'
  | 'storage'
  | 'registry'
  | 'questions'
  | 'openReceiverTransport'
> &
  Pick<NotifierOptions, 'explainEnd'> &
  Gaps;
type Context = FeatureContext<ValidSettingValues<typeof settings>> & OwnNeeds;
type Offers = Pick<Deliveries, 'isAnnounced'>;

const findSenderFaults = derived(senderFindings);

const tickMs = 1_000;
/** A node that sends notifications has one series of this metric for each destination. */
const failingMetric = 'starling.notifications.failing';

export const notificationsFeature: Provider<typeof settings, OwnNeeds, Offers> = {
  settings,
  fallbacks: { isAnnounced: () => false },
  start: async (context) => {
    const { notify, notifyHeartbeat } = context.settings;
    const annotating = watchDeliveries(context);
    const page = await learnPageAddress(context);
    const rememberSenders = await startSenderMemory(context, notify.length > 0);
    const orphans = await OrphanedAlerts.open(context, notify.length > 0);
    const remember: NonNullable<RunningFeature['onEvent']> = (event, now) => {
      rememberSenders(event, now);
      orphans.onEvent(event);
    };
    const behindCut = new BehindCut(context);
    const findings: Finder = (view) => {
      behindCut.update(view);
      return findSenderFaults(view);
    };
    if (notify.length > 0 || notifyHeartbeat !== null) {
      const sender = await startSender(context, page, behindCut, orphans);
      const onEvent: RunningFeature['onEvent'] = (event, now) => {
        remember(event, now);
        sender.onEvent?.(event, now);
      };
      return { ...annotating, ...sender, findings, onEvent };
    }
    return {
      ...annotating,
      onEvent: remember,
      findings,
      handlers: {
        ...page.handlers,
        testNotifications: () => ({ asOf: context.network.asOf(), sinks: [] }),
        listReceivers: () => listReceivers(context),
      },
    };
  },
};

function watchDeliveries({ network }: Context): RunningFeature & { readonly offers: Offers } {
  const deliveries = new Deliveries((sender) =>
    Object.values(network.metrics([sender])).flatMap(({ name, attributes: { sink = '' } }) =>
      name === failingMetric && !isHeartbeatSink(sink) ? sink : [],
    ),
  );
  network.onRecord(notificationsKind, (sender, notified) => deliveries.onRecord(sender, notified));
  network.onRecord(receiptsKind, (_sender, record) => deliveries.onReceipts(record));
  return {
    review: (findings, view) =>
      deliveries.annotate(withRecoveringResolvers(withRecoveringSenders(findings, view), view), view),
    reviewStage: 'annotate',
    offers: { isAnnounced: (finding) => deliveries.isAnnounced(finding) },
  };
}

async function startSender(
  context: Context,
  page: KnownPage,
  behindCut: BehindCut,
  orphans: OrphanedAlerts,
): Promise<RunningFeature> {
  const { self, clock, network, registry } = context;
  const { notify, notifyHeartbeat: heartbeatAddress } = context.settings;
  const state = await context.state(notificationState);
  const conflicts = new ChecksumConflicts(context, notify, state.loaded ?? emptyState);
  const { sinks } = conflicts;
  const client = context.openReceiverTransport(context);
  const lines = new Map(sinks.map((sink) => [sink, new Line(sink, client, clock)]));
  behindCut.lines = [...lines.values()];
  const heartbeat =
    heartbeatAddress && new Heartbeat(self.id, () => client.call(heartbeatAddress), clock.now().monotonicMs);
  // A new sender may end an outage that another sender has announced, so it continues the checks from its incident log.
  for (const finding of state.loaded ? [] : context.problems.interrupted())
    if (finding.key.startsWith('network/check:')) context.problems.resume({ finding });
  const notifier = new Notifier({
    ...context,
    problems: behindCut.problems,
    sinks,
    heartbeat,
    get pageUrl(): string | null {
      return page.url();
    },
    send: (sink, message, messageContext) =>
      client.send(sink, sink.receiver.request(message, messageContext, sink.url())),
    lines,
    orphans: () => orphans.current(),
    routes: () => context.policy()?.routes ?? [],
    stored: state.loaded ?? (state.wasDamaged === true ? recoverState(context.problems.interrupted()) : emptyState),
    store: (value) => {
      state.track(() => value);
      void state.save();
    },
  });
  const statuses = (): SinkStatus[] => {
    const receivers = notifier.statuses.map((status) => ({
      ...status,
      failureReason: status.failureReason ?? client.partialFailure?.(status.name) ?? null,
    }));
    if (heartbeat === null || heartbeatAddress === null) return receivers;
    const { failures, failureReason } = heartbeat;
    return [...receivers, { name: heartbeatAddress.name, failures, failureReason, dropped: 0 }];
  };
  addNotificationMetrics(registry, statuses);
  await startWelcome(context, client, page.url);
  const tick = (): void => {
    notifier.onTick();
    if (notifier.expectsMessage) client.prepare?.();
    if (notifier.isWaiting && !notifier.isResting) notifier.update();
    setPace();
  };
  // The fast ticks run only while a message is expected, because they would wake an idle node every second.
  let fastTicks: Task | undefined;
  const setPace = (): void => {
    if (notifier.expectsMessage || notifier.isWaiting) {
      fastTicks ??= context.scheduler.every(tickMs, tick);
    } else {
      fastTicks?.cancel();
      fastTicks = undefined;
    }
  };
  context.scheduler.every(limits.tickMs, () => {
    if (conflicts.update()) notifier.onChecksumChanged();
    notifier.onTick();
    setPace();
  });
  const checksums = sinks.map(checksumReadingOf);
  return {
    readings: () => [...statuses().map(readingOfSink), ...checksums],
    onEvent: (event) => {
      conflicts.onEvent(event);
      if (event.type === 'bundle-merged' && event.path === 'eager')
        notifier.onPushed(event.origin, event.bundle.timeMs);
      if (event.type === 'member-forgotten') notifier.repeatRecords();
      // This event occurs at the same moment on all nodes. If a notification is already due, sending it now could make
      // two nodes send the same message. So let the notifier's timer send it.
      if (event.type !== 'views-compared') return;
      if (!notifier.isWaiting) notifier.update();
      setPace();
    },
    handlers: {
      ...page.handlers,
      listReceivers: () => listReceivers(context),
      testNotifications: async ({ query }) => {
        const results = await notifier.test(query.severity === 'critical' ? 'critical' : 'warning');
        const sinks = results.map(({ name, error }) => ({
          name,
          error: error ?? client.partialFailure?.(name) ?? null,
        }));
        return { asOf: network.asOf(), sinks };
      },
    },
    stop: () => client.close?.(),
  };
}

export function addNotificationMetrics(registry: Context['registry'], statuses: () => readonly SinkStatus[]): void {
  const add = (name: string, help: string, field: 'failures' | 'dropped'): void => {
    const read = (): Record<string, number> => Object.fromEntries(statuses().map((sink) => [sink.name, sink[field]]));
    addScrapedMetric(registry, { name, help, type: 'counter', label: 'sink', read });
  };
  add('starling_notifications_failed_total', 'Requests to a receiver of notifications that failed', 'failures');
  add('starling_notifications_dropped_total', 'Problems that did not fit in the queue of a receiver', 'dropped');
}

export function readingOfSink({ name, failureReason }: Pick<SinkStatus, 'name' | 'failureReason'>): Reading {
  return {
    metric: {
      name: failingMetric,
      attributes: { sink: name },
      unit: '',
      type: 'gauge',
      exponent: 0,
    },
    value: Number(failureReason !== null),
    ...(failureReason !== null && { reason: failureReason }),
  };
}
