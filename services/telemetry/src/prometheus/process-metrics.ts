/** Prometheus metrics of this process. The metrics of the machine are in network-exposition.ts. */
import { type Counts, type Peer, tcpReasonTexts } from '@starling/contract';
import { type EngineEvent, rejectionReasons, reportedLimits } from '@starling/gossip';
import { type ProcessMetricsSources, type Registry, addScrapedMetric, createRegistry } from '@starling/http';
import { timerDelays, type TransportGauges } from '@starling/network';
import { Counter, Gauge, Histogram } from 'prom-client';
import { addMessageMetrics } from './message-metrics.ts';
import { addSourceMetrics, type MeasuredSource } from './source-metrics.ts';
import { addTransportMetrics } from './transport-metrics.ts';

export interface MetricsSources extends ProcessMetricsSources {
  readonly counts: () => Counts;
  readonly peers: () => readonly Pick<Peer, 'push' | 'tcpReason'>[];
  /** By name, since the start. */
  readonly transportCounters: () => Readonly<Record<string, number>>;
  /** Null until the transport is open. */
  readonly transportGauges: () => TransportGauges | null;
  readonly sampleIntervalSeconds: () => number;
  /** 0 for a right clock. */
  readonly clockOffsetSeconds: () => number;
  /** Records that could not be decoded since the start, by kind. */
  readonly unreadableRecords: () => Readonly<Record<string, number>>;
  /** Number of open streams of the API. */
  readonly streams: () => number;
  readonly sources?: () => readonly MeasuredSource[];
}

export interface Metrics {
  readonly registry: Registry;
  /** Call it for every event of the engine. */
  onEvent(event: EngineEvent): void;
}

const ageBucketsS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 60];
const hopBuckets = [1, 2, 3, 4, 5, 6, 8, 10, 15, 20, 64];

/**
 * Creates all metrics of a node. Node ids are never labels here, since their number is unbounded: see
 * network-exposition.ts for metrics per node.
 */
export function createMetrics(sources: MetricsSources): Metrics {
  const registry = createRegistry(sources, timerDelays);
  addGauges(registry, sources);
  addTransportMetrics(registry, () => sources.transportCounters());
  addSourceMetrics(registry, () => sources.sources?.() ?? []);
  const counters = createCounters(registry);
  initializeLabels(counters);
  counters.slowdown.set(1);
  return { registry, onEvent: (event) => count(counters, event) };
}

function addGauges(registry: Registry, sources: MetricsSources): void {
  const gauge = (name: string, help: string, read: () => number | null) =>
    addScrapedMetric(registry, { name, help, read });
  addScrapedMetric(registry, {
    name: 'starling_members',
    help: 'Known nodes, by state',
    label: 'state',
    read: () => sources.counts(),
  });
  addScrapedMetric(registry, {
    name: 'starling_peers',
    help: 'Connected peers, by role of the link in the broadcast tree',
    label: 'push',
    read: () => {
      const peers = sources.peers();
      const eager = peers.filter(({ push }) => push === 'eager').length;
      return { eager, lazy: peers.length - eager };
    },
  });
  addScrapedMetric(registry, {
    name: 'starling_peers_over_tcp',
    help: 'Connected peers over TCP instead of QUIC, by reason',
    label: 'reason',
    read: () => {
      const peers = sources.peers();
      const reasons = Object.keys(tcpReasonTexts);
      return Object.fromEntries(
        reasons.map((reason) => [reason, peers.filter(({ tcpReason }) => tcpReason === reason).length]),
      );
    },
  });
  addScrapedMetric(registry, {
    name: 'starling_transport_connections',
    help: 'QUIC and TCP connections; half-open: accepted, but not authenticated yet',
    label: 'phase',
    read: () => {
      const levels = sources.transportGauges();
      return levels && { 'half-open': levels.halfOpen, 'dialled-or-open': levels.connections - levels.halfOpen };
    },
  });
  gauge(
    'starling_transport_receive_buffer_bytes',
    'Size of the receive buffer that the kernel granted to the socket',
    () => sources.transportGauges()?.receiveBufferBytes ?? null,
  );
  gauge(
    'starling_sample_interval_seconds',
    'Current interval between two samples; grows with the network, and is 15 while the node is idle and nobody reads the network. A node that nobody reads may publish only one sample a minute',
    () => sources.sampleIntervalSeconds(),
  );
  gauge(
    'starling_clock_offset_seconds',
    'Clock offset from the other nodes, positive if ahead; offsets under 5 s are reported as 0',
    () => sources.clockOffsetSeconds(),
  );
  addScrapedMetric(registry, {
    name: 'starling_records_unreadable_total',
    help: 'Records with a valid signature that could not be decoded, by kind',
    type: 'counter',
    label: 'kind',
    read: () => sources.unreadableRecords(),
  });
  gauge('starling_api_streams', 'Open streams of the API', () => sources.streams());
}

type Counters = ReturnType<typeof createCounters>;

function createCounters(registry: Registry) {
  const registers = [registry];
  const counter = <Label extends string = never>(name: string, help: string, ...labelNames: readonly Label[]) =>
    new Counter({ name, help, labelNames, registers });
  const gauge = (name: string, help: string) => new Gauge({ name, help, registers });
  const histogram = (name: string, help: string, buckets: number[]) =>
    new Histogram({ name, help, buckets, registers });
  return {
    merged: counter('starling_records_merged_total', 'Bundles that were merged, by delivery path', 'path'),
    rejected: counter('starling_records_refused_total', 'Bundles that were rejected, by reason', 'reason'),
    duplicates: counter('starling_records_repeated_total', 'Duplicate bundles received'),
    age: histogram('starling_record_age_seconds', 'Age of bundles of other nodes on arrival', ageBucketsS),
    hops: histogram('starling_record_hops', 'Connections that bundles of other nodes crossed', hopBuckets),
    countMessage: addMessageMetrics(registry),
    memberChanges: counter('starling_member_changes_total', 'State changes of nodes, by new state', 'state'),
    forgotten: counter('starling_members_forgotten_total', 'Nodes forgotten after they left or failed'),
    peerChanges: counter(
      'starling_peer_changes_total',
      'Peers connected (up) and disconnected (down), and links that became eager or lazy',
      'change',
    ),
    dialFailures: counter('starling_dial_failures_total', 'Failed connection attempts'),
    peerRefusals: counter('starling_peers_refused_total', 'Connections closed because the peer violated the protocol'),
    antiEntropy: counter('starling_anti_entropy_exchanges_total', 'Completed anti-entropy exchanges'),
    antiEntropyRecords: counter(
      'starling_anti_entropy_records_total',
      'Bundles transferred by anti-entropy, by direction',
      'direction',
    ),
    credentials: counter('starling_credentials_admitted_total', 'Credentials admitted, including renewed ones'),
    equivocations: counter(
      'starling_equivocations_total',
      'Nodes proven to have signed two different records with one sequence number',
    ),
    leafReuses: counter('starling_leaf_reuses_total', 'Leaf certificates used by a second node'),
    identityConflicts: counter(
      'starling_identity_conflicts_total',
      "Records signed with this node's key that it did not publish",
    ),
    limits: counter(
      'starling_limits_reached_total',
      'Times that data was dropped because of a limit, by limit',
      'limit',
    ),
    slowdown: gauge('starling_slowdown_factor', 'Factor by which an overloaded node has slowed down; 1 at full speed'),
    views: gauge('starling_views', 'Distinct settled views among the alive nodes'),
    viewNodes: gauge('starling_view_nodes', 'Alive nodes whose view was compared'),
    viewAgreeing: gauge('starling_view_agreeing_nodes', 'Compared nodes that share the view of this node'),
  };
}

/** Creates the series in advance. If a series appeared with its first event, `rate()` would miss this event, and so would alerts. */
function initializeLabels(counters: Counters): void {
  for (const path of ['own', 'eager', 'graft', 'anti-entropy', 'live']) counters.merged.inc({ path }, 0);
  for (const reason of rejectionReasons) counters.rejected.inc({ reason }, 0);
  for (const state of ['alive', 'suspect', 'failed', 'left']) counters.memberChanges.inc({ state }, 0);
  for (const change of ['up', 'down', 'eager', 'lazy']) counters.peerChanges.inc({ change }, 0);
  for (const direction of ['received', 'sent']) counters.antiEntropyRecords.inc({ direction }, 0);
  for (const limit of reportedLimits) counters.limits.inc({ limit }, 0);
}

// oxlint-disable-next-line complexity
function count(counters: Counters, event: EngineEvent): void {
  switch (event.type) {
    case 'bundle-merged':
      counters.merged.inc({ path: event.path });
      if (event.path === 'own' || (event.path === 'live' && event.via === null)) return;
      counters.age.observe(event.ageMs / 1_000);
      return counters.hops.observe(event.hops);
    case 'bundle-rejected':
      return counters.rejected.inc({ reason: event.reason });
    case 'duplicate-received':
      return counters.duplicates.inc();
    case 'message-counted':
      return counters.countMessage(event);
    case 'member-changed':
      return counters.memberChanges.inc({ state: event.state });
    case 'member-forgotten':
      return counters.forgotten.inc();
    case 'dial-failed':
      return counters.dialFailures.inc();
    case 'peer-up':
      return counters.peerChanges.inc({ change: 'up' });
    case 'peer-down':
      return counters.peerChanges.inc({ change: 'down' });
    case 'peer-push-changed':
      return counters.peerChanges.inc({ change: event.push });
    case 'peer-refused':
      return counters.peerRefusals.inc();
    case 'anti-entropy-ended':
      counters.antiEntropy.inc();
      counters.antiEntropyRecords.inc({ direction: 'received' }, event.received);
      return counters.antiEntropyRecords.inc({ direction: 'sent' }, event.sent);
    case 'credential-admitted':
      return counters.credentials.inc();
    case 'equivocation-proven':
      return counters.equivocations.inc();
    case 'leaf-reused':
      return counters.leafReuses.inc();
    case 'own-identity-conflict':
      return counters.identityConflicts.inc();
    case 'limit-reached':
      return counters.limits.inc({ limit: event.limit });
    case 'views-compared':
      counters.views.set(event.views);
      counters.viewNodes.set(event.total);
      return counters.viewAgreeing.set(event.agreeing);
    case 'slowdown-changed':
      return counters.slowdown.set(event.factor);
    case 'member-unheard':
    case 'member-untrusted':
    case 'forgotten-member-listed':
    case 'catch-up-changed':
    case 'live-record-received':
    case 'question-received':
    case 'answer-received':
    case 'question-ended':
    case 'turn-granted':
    case 'events-received':
    case 'events-missed':
    case 'budget-exceeded':
      return;
  }
}
