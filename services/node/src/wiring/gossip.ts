/** Makes this node the application of a member of the network, and builds the view from the member's events. */
import type { EngineEvent, Now } from '@starling/gossip';
import {
  type Application,
  type CertificateSource,
  createMember,
  type Member,
  type SnapshotSource,
} from '@starling/network';
import { longKinds } from '@starling/telemetry/kinds';
import type { KnownKind } from '@starling/telemetry/records';
import { NetworkState } from '@starling/telemetry/view';
import { EventLog, logKeyUse } from '../health/event-log.ts';
import { IsolationLog } from '../health/isolation-log.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import type { Settings } from '../own-settings.ts';
import type { NodeBase } from './base.ts';
import { startKubernetes } from './kubernetes.ts';

export interface GossipOptions {
  readonly kinds: readonly KnownKind[];
  readonly certificates: CertificateSource;
  readonly labels: Settings['labels'];
  readonly sample: Application['sample'];
  readonly userMetrics: SnapshotSource;
  /** Gets the most frequent event, which concerns only the metrics and the log. */
  readonly onMessageCounted: (event: EngineEvent) => void;
  /** Called for every other event of the engine, after the view has applied it. */
  readonly onEvent: (event: EngineEvent, now: Now) => void;
}

export interface Gossip {
  /** The member has not started yet. */
  readonly member: Member;
  readonly view: NetworkState;
  readonly kubernetes: Kubernetes | null;
}

export function createGossip(base: NodeBase, options: GossipOptions): Gossip {
  const { settings, identity, version, clock, log } = base;
  const { kinds, certificates, labels } = options;
  const view: NetworkState = new NetworkState({
    self: identity.nodeId,
    name: settings.name,
    isTelemetryOnly: settings.isTelemetryOnly,
    kinds,
    predecessors: () => member.records.predecessors(),
    clock,
    sampleIntervalMs: () => member.state.sampleIntervalMs(),
    bundlesOf: (id) => member.records.shownBundlesOf(id),
    peerStatistics: (connection) => member.connections.statistics(connection),
    areSeedsUnresolved: () => member.state.areSeedsUnresolved(),
    lacksRunningSeed: () => member.state.lacksRunningSeed(),
    areSeedsRunningNodes: base.machine.host.system.container === 'pod' || base.kubernetesApi !== null,
    absenceOf: (podUid) => kubernetes?.absenceOf(podUid) ?? null,
    onClockChanged: (node, offsetSeconds) => {
      const clockOwner = node === identity.nodeId ? 'this node' : 'a node';
      if (offsetSeconds === 0) log.info({ node }, `The clock of ${clockOwner} is correct again`);
      else
        log.warn(
          { node, offsetSeconds },
          `The clock of ${clockOwner} differs from the others: check its time synchronization (NTP)`,
        );
    },
    hasDeparted: (node) => member.records.departureOf(node) !== undefined,
    onKeyUseChanged: (node, use) => logKeyUse(log, { node, isSelf: node === identity.nodeId, use }),
  });
  const kubernetes = startKubernetes(base, view);
  const eventLog = new EventLog(
    log,
    (origin) => {
      const { absence, missingSince } = view.node(origin) ?? {};
      return { ...(absence && { absence: absence.reason }), ...(missingSince && { missingSince }) };
    },
    (node) => view.node(node)?.name,
  );
  const isolationLog = new IsolationLog(
    log,
    () => view.asOf().cutOffSince ?? null,
    () => view.asOf().waitingSince ?? null,
    () => view.node(view.asOf().node)?.certificateExpiredAt !== undefined,
  );
  const member: Member = createMember(
    { ...base, certificates, securedParts: (revoked) => base.platform.securedParts(base, certificates, revoked) },
    {
      // The sampler adds the metrics before the first sample.
      descriptor: { name: settings.name, version, labels },
      understoodKinds: kinds.map(({ number }) => number),
      kindRoles: new Map(kinds.flatMap(({ number, role }) => (role === undefined ? [] : [[number, role]]))),
      longHistoryKinds: Object.values(longKinds).map(({ number }) => number),
      answersQuestions: !settings.isTelemetryOnly,
      removedMembers: () => view.removedWithPods(),
      additionalAddresses: () => kubernetes?.addresses() ?? [],
      sample: options.sample,
      onEvent: (event, now) => {
        if (event.type === 'message-counted') {
          eventLog.onEvent(event, now);
          return options.onMessageCounted(event);
        }
        view.onEvent(event, now);
        eventLog.onEvent(event, now);
        isolationLog.onEvent(event, now);
        options.onEvent(event, now);
      },
    },
    options.userMetrics,
  );
  return { member, view, kubernetes };
}
