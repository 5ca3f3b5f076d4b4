/**
 * Reports what a node notices about the presence of nodes, including its own.
 *
 * The failure detector of the gossip core marks each node as alive, suspect, failed or left. This feature turns these
 * states into findings, such as "web-1: missing because it stopped answering". For the node itself, the feature also
 * follows the connections: it says why the peers reject the node, counts how often the node loses all its peers and how
 * often its process stalls, and measures whether another node has the same name.
 *
 * Machines that fall silent together are one incident if they form a place (lost-places.ts), or if some of them were heard
 * only through the others (relays.ts).
 */
import type { RejectionReason } from '@starling/gossip';
import type { Feature } from '../../core/feature/feature.ts';
import type { FindingDraft } from '../../core/findings/finder.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { type ExpiryFacts, expiryFactsOf, renewalSettings } from '../../core/rules/certificates.ts';
import { daemonSetSettings } from '../../platform/kubernetes/settings.ts';
import { graceSettings } from '../../machine/settings.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { listeningPeersKind, recentStalls, stallsKind } from '../../records/stalls.ts';
import { withBlockedRestarts } from './blocked-restarts.ts';
import { catchingUpFindings, withoutAbsencesWhileCatchingUp } from './catching-up.ts';
import { cutOffGraph } from './cut-off.ts';
import { withEndingAuthorities } from './ending-authorities.ts';
import { withFailedRenewals, withoutUnreadyNodes } from './failed-renewals.ts';
import { excusedAbsences, membershipFindings, plannedAbsences, withDelay } from './findings.ts';
import { flappingFindings, flappingGraph, type LeftBehind, noOutages, outagesKind } from './flapping.ts';
import { joiningFindings } from './joining.ts';
import { leftBehindFindings, leftBehindOf } from './left-behind.ts';
import { watchLostPeers } from './listening-peers.ts';
import { lostPlaceFindings, nodesOf, ReturningPlaces, withLargestPlaces } from './lost-places.ts';
import { OutageCounter } from './outage-counter.ts';
import { OverBudgetPrograms } from './over-budget.ts';
import { ownExpiryFindings, reconnectMs, withoutOutdatedWarning } from './own-expiry.ts';
import { isExplainedByOverload, overloadFindings, overloadGraph, withOverloadSymptoms } from './overload.ts';
import { describeRefusal } from '@starling/telemetry/records';
import { rejectionFindings, rejectionMemoryMs, type RejectionSeries } from './rejections.ts';
import { Relays } from './relays.ts';
import { sharedNameReadings } from './shared-name.ts';
import { watchStalls } from './stall-watch.ts';
import { forgetVanishedMachines } from './vanished-machines.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';

const settings = {
  ...daemonSetSettings,
  ...graceSettings,
  ...renewalSettings,
} as const;

export const membershipFeature: Feature<
  typeof settings,
  Needs<'policy' | 'lastFindings' | 'problems' | 'links' | 'retire' | 'removalOf'>
> = {
  settings,
  start: async ({
    settings: { shutdownGraceMs, renewedBy, daemonSet },
    self,
    clock,
    scheduler,
    network,
    links,
    publish,
    state,
    policy,
    lastFindings,
    problems,
    random,
    retire,
    removalOf,
  }) => {
    forgetVanishedMachines({ clock, scheduler, random, lastFindings, retire });
    /** The records that this node has rejected recently, counted by reason. `lastMs` is on the monotonic clock. */
    const rejections = new Map<RejectionReason, RejectionSeries & { readonly lastMs: number }>();
    const isRecent = ({ lastMs }: { readonly lastMs: number }): boolean =>
      clock.now().monotonicMs - lastMs < rejectionMemoryMs;
    const delayMs = (): number => policy()?.missing.notifyAfterMs ?? 0;
    const relays = new Relays(network, shutdownGraceMs, clock.now().monotonicMs);
    const returningPlaces = new ReturningPlaces();
    let returning: readonly FindingDraft[] = [];
    // A peer that stalls drops its connections by itself, so its loss shows no fault of this node's connection.
    const outageCounter = new OutageCounter((ids) => {
      const steady = network.statuses().filter(({ id, clockOffsetSeconds = 0 }) => {
        const peerWallMs = clock.now().wallMs + 1_000 * clockOffsetSeconds;
        return ids.has(id) && recentStalls(network.record(stallsKind, id), peerWallMs).length === 0;
      });
      return new Map(steady.map(({ id, incarnation }) => [id, incarnation]));
    }, delayMs);
    const overBudget = new OverBudgetPrograms();
    let isSlowed = false;
    const lostPeers = watchLostPeers({ clock, links, network, publish, scheduler }, () => isSlowed);
    await watchStalls(
      { clock, scheduler, publish, state },
      (nowMs) => {
        outageCounter.onStall(nowMs);
        lostPeers.onStall();
      },
      () => isSlowed,
    );
    // A sender publishes its counters of messages after each delivery.
    network.onRecord(notificationsKind, (node) => (node === self.id ? outageCounter.onDelivery() : undefined));
    network.onRecord(listeningPeersKind, (node) => (node === self.id ? outageCounter.onDelivery() : undefined));
    /** Why a peer rejected this node's last attempt to connect. Reset to null when any record arrives from a peer. */
    let refusal: string | null = null;
    /** When this node last found its own certificate expired, on the monotonic clock. */
    let expiredAtMs = Number.NEGATIVE_INFINITY;
    let outages = noOutages;
    let leftBehind: readonly LeftBehind[] = [];
    const ownRenewal = (): ExpiryFacts => expiryFactsOf(self, renewedBy, clock.now());
    return {
      findings: (view) => {
        const nowMs = clock.now().monotonicMs;
        const expiry = ownExpiryFindings(view, () => ownRenewal().remedy ?? '');
        if (expiry.length > 0) {
          expiredAtMs = nowMs;
          return [...expiry, ...overloadFindings(view)];
        }
        const overloads = overloadFindings(view);
        const flapping = flappingFindings(view, delayMs()).filter(
          (finding) => !isExplainedByOverload(finding, overloads),
        );
        // A flapping node that is cut off at this moment leaves the notification to the other nodes.
        const awaitsPeers = flapping.some((finding) => finding.isQuiet === true);
        const absences = [
          ...membershipFindings(view, shutdownGraceMs, { refusal, isOneAddress: outageCounter.hasLostOneAddress }),
          ...lostPlaceFindings(view, delayMs()),
        ].filter(({ cause }) => cause !== 'cut-off' || nowMs - expiredAtMs >= reconnectMs);
        returning = returningPlaces.update(absences, view, nowMs);
        relays.update(view, problems.interrupted, nowMs);
        return [
          ...[...absences, ...returning]
            .map((finding) => withQuietIf(finding, { 'awaits-peers': awaitsPeers && finding.cause === 'cut-off' }))
            .map((finding) => withDelay(relays.review(finding, view), view, delayMs())),
          ...excusedAbsences(view, network.statuses()),
          ...plannedAbsences(view, shutdownGraceMs),
          ...flapping,
          ...overloads,
          ...catchingUpFindings(view),
          ...joiningFindings(view),
          ...overBudget.findings(nowMs, view.nameOf),
          ...rejectionFindings(self.id, [...rejections.values()].filter(isRecent), self.name),
        ];
      },
      graph: (view) => {
        const cutOff = returning.filter(({ cause }) => cause === 'cut-off').flatMap(nodesOf);
        const parts = [flappingGraph(view), overloadGraph(view), cutOffGraph(view, cutOff), relays.graph(view)];
        return { needsOf: (subject) => parts.flatMap((part) => part.needsOf?.(subject) ?? []) };
      },
      review: (findings, view) => {
        const renewals = withFailedRenewals(withoutOutdatedWarning(findings, view), view, ownRenewal);
        const merged = withBlockedRestarts(withEndingAuthorities(renewals, view, ownRenewal), view);
        // Kubernetes needs a moment to see that a renewed node is ready again.
        const wasExpired = daemonSet !== null && clock.now().monotonicMs - expiredAtMs < reconnectMs;
        const kept = [
          ...(wasExpired ? withoutUnreadyNodes(merged, daemonSet) : merged),
          ...leftBehindFindings(view, removalOf),
        ];
        return withOverloadSymptoms(withoutAbsencesWhileCatchingUp(withLargestPlaces(kept), view), view);
      },
      reviewStage: 'filter',
      readings: () => sharedNameReadings(self, network.statuses()),
      onReadings: () => {
        const present = leftBehindOf(network, shutdownGraceMs);
        if (present.map(({ node }) => node).join() === leftBehind.map(({ node }) => node).join()) return;
        leftBehind = present;
        publish(outagesKind, { ...outages, leftBehind });
      },
      onEvent: (event, now) => {
        if (event.type === 'slowdown-changed') isSlowed = event.factor > 1;
        lostPeers.onEvent(event);
        overBudget.onEvent(event, now);
        relays.onEvent(event, now.monotonicMs);
        const counted = outageCounter.onEvent(event, now);
        outages = counted ?? outages;
        if (counted !== null) publish(outagesKind, { ...outages, leftBehind }, { isUrgent: true });
        if (event.type === 'dial-failed' || event.type === 'peer-down')
          refusal = describeRefusal(event.reason) ?? refusal;
        if (event.type === 'bundle-merged' && event.via !== null) refusal = null;
        if (event.type !== 'bundle-rejected') return;
        const { reason } = event;
        const known = rejections.get(reason);
        const { count, sinceMs } = known !== undefined && isRecent(known) ? known : { count: 0, sinceMs: now.wallMs };
        rejections.set(reason, { reason, count: count + 1, sinceMs, lastMs: now.monotonicMs });
      },
    };
  },
};
