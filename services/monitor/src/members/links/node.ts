/**
 * Finds packet loss, delay, unreachable peers and MTU problems between machines, and says where the fault is
 * (docs/monitor/machines.md).
 *
 * One bad link does not show which end is at fault. So each node measures the links to its own peers (link-monitor.ts),
 * and publishes which of them are bad. Every node then looks for the simplest explanation of all bad links: one node, a
 * pair of nodes, a zone, a pair of zones or the whole network (blame.ts). The result becomes a finding once it has been
 * stable for a while (verdicts.ts):
 *
 *     host-4: loses about 10 % of its packets, as 4 peers see it
 */
import {
  type Address,
  type ConnectionId,
  type EngineEvent,
  limits,
  type NodeId,
  type Now,
  untilTickMs,
} from '@starling/gossip';
import { readDuration, setting, type Task } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import type { Feature, FeatureContext } from '../../core/feature/feature.ts';
import type { Reading } from '@starling/telemetry/feature';
import type { Needs } from '../../core/feature/needs.ts';
import { attachmentOf } from './attachment.ts';
import { blame, type Reporter } from './blame.ts';
import { isNetworkFinding, meshFindings, pairGraph } from './findings.ts';
import { lagLevelOf, LagWindow } from './lag-window.ts';
import { burstsPerWindow, LinkMonitor, type Thresholds, ticksPerWindow } from './link-monitor.ts';
import { overviewOf } from './overview.ts';
import { type LinkReport, linksKind, type LinkTotals, noLinks, shortZoneOf } from './record.ts';
import { mtuSuspicion } from './size-check.ts';
import { Verdicts } from './verdicts.ts';

const settings = {
  networkWindowMs: setting(
    settingNames.networkWindow,
    '30s',
    readDuration(6_000, 600_000),
    'Time over which links are judged. A fault of the network is found in two to three of them.',
  ),
} as const;

type OwnNeeds = Needs<'rule' | 'findings' | 'nodesWithout' | 'links' | 'connections'>;
type Context = FeatureContext<{ readonly networkWindowMs: number }> & OwnNeeds;

/**
 * In the power-saving idle mode, links are checked less often, but still at least this many times in each evaluation
 * window.
 */
const minIdleTicks = 6;
/**
 * The pause between two runs of fault localization grows by this much for each node. In a large network, the pause is
 * then half the time between two measurements of a node.
 */
const blamePauseMsPerNode = 500 / limits.maxSamplesPerSecond;

export const meshFeature: Feature<typeof settings, OwnNeeds> = {
  settings,
  start: (context) => {
    const { network, findings } = context;
    const mesh = new Mesh(context);
    return {
      findings: (view) => meshFindings(mesh.verdicts.settled, view),
      graph: pairGraph,
      readings: () => linkReadings(mesh.report()),
      onEvent: (event, now) => mesh.onEvent(event, now),
      handlers: {
        getNetwork: () => ({
          asOf: network.asOf(),
          ...overviewOf(network.statuses(), (node) => network.record(linksKind, node)),
          findings: findings().filter(isNetworkFinding),
        }),
      },
    };
  },
};

class Mesh {
  readonly verdicts: Verdicts;
  readonly #context: Context;
  readonly #monitor: LinkMonitor;
  readonly #lag: LagWindow;
  readonly #windowMs: number;
  /** Connected peers that have not yet shown that they support link measurements. A program on the library stays here. */
  readonly #waiting = new Map<NodeId, { readonly connection: ConnectionId; readonly address: Address }>();
  /** The last known start counter (incarnation) of each current or former peer, for detecting its restarts. */
  readonly #incarnations = new Map<NodeId, number | null>();
  readonly #absent = new Set<NodeId>();
  /** The link reports that list a bad link, by node. Fault localization is skipped while this map is empty. */
  readonly #complaints = new Map<NodeId, LinkReport>();
  #zones: ReadonlyMap<NodeId, string | null> = new Map();
  readonly #zoneOf = (node: NodeId): string | null => this.#zones.get(node) ?? null;
  #published = { outline: '', atMs: Number.NEGATIVE_INFINITY, repeats: 0 };
  /** The bad links and changed peer addresses in this node's last published report, for detecting a change. */
  #faults = '';
  #blameAtMs = Number.NEGATIVE_INFINITY;
  #burstTask: Task | undefined;

  constructor(context: Context) {
    this.#context = context;
    this.#windowMs = context.settings.networkWindowMs;
    this.#monitor = new LinkMonitor(context.links, this.#windowMs);
    this.#lag = new LagWindow(this.#windowMs);
    this.verdicts = new Verdicts(this.#windowMs);
    context.publish(linksKind, noLinks);
    context.network.onRecord(linksKind, (node, report) => {
      if (report.bad.length > 0) this.#complaints.set(node, report);
      else this.#complaints.delete(node);
      for (const peer of report.moved ?? []) this.#monitor.onMoved(peer);
    });
    this.#scheduleTick();
  }

  report(): LinkReport {
    return this.#monitor.report(this.#context.self.id, this.#zoneOf, this.#lag.lagMs);
  }

  onEvent(event: EngineEvent, now: Now): void {
    switch (event.type) {
      case 'peer-up':
        if (!this.#incarnations.has(event.peer)) this.#incarnations.set(event.peer, null);
        return void this.#waiting.set(event.peer, event);
      case 'peer-down':
        if (this.#waiting.get(event.peer)?.connection === event.connection) this.#waiting.delete(event.peer);
        return this.#monitor.onDisconnected(event.peer, event.connection);
      case 'bundle-merged':
        this.#monitor.onPublished(event.origin, now.monotonicMs - event.ageMs);
        return this.#onIncarnation(event.origin, event.bundle.incarnation);
      case 'member-changed':
        return void (event.state === 'alive' ? this.#absent.delete(event.origin) : this.#absent.add(event.origin));
      case 'member-forgotten':
        for (const known of [this.#absent, this.#complaints, this.#incarnations]) known.delete(event.origin);
        return this.#monitor.forget(event.origin);
      default:
    }
  }

  #onIncarnation(node: NodeId, incarnation: number): void {
    const known = this.#incarnations.get(node);
    if (known === undefined || (known !== null && incarnation <= known)) return;
    this.#incarnations.set(node, incarnation);
    this.#monitor.onRestarted(node);
  }

  #scheduleTick(): void {
    const { clock, scheduler, links, isIdle, guard } = this.#context;
    const isSlow = isIdle() && this.#monitor.isCalm && this.#windowMs >= minIdleTicks * limits.idleCheckMs;
    const tickMs = isSlow ? untilTickMs(clock.now().wallMs, limits.idleCheckMs) : this.#windowMs / ticksPerWindow;
    scheduler.after(tickMs, () => {
      this.#lag.add(scheduler.lostTime.taskLagMs(), links.busyMs(), clock.now().monotonicMs);
      guard(() => this.#tick());
      this.#scheduleTick();
    });
  }

  #tick(): void {
    const now = this.#context.clock.now();
    const monitor = this.#monitor;
    this.#admitPeers();
    const isAlive = (node: NodeId): boolean => !this.#absent.has(node);
    const complaints = [...this.#complaints].filter(([node]) => isAlive(node));
    const isSuspect = mtuSuspicion(complaints, this.#zoneOf);
    const surroundings = {
      isIdle: this.#context.isIdle(),
      isAlive,
      isMtuReported: (peer: NodeId) => isSuspect(this.#context.self.id, peer),
    };
    monitor.tick(thresholdsOf(this.#context), surroundings, now.monotonicMs);
    if (monitor.isBursting)
      this.#burstTask ??= this.#context.scheduler.every(this.#windowMs / burstsPerWindow, () => monitor.burst());
    else this.#burstTask = void this.#burstTask?.cancel();
    this.#publishIfDue(now.monotonicMs);
    // Locating faults is expensive, because it reads the link report of every node. So run it at most ten times in each
    // evaluation window. In a large network, run it even less often, since the reports also arrive less often.
    if (now.monotonicMs < this.#blameAtMs) return;
    const pauseMs = complaints.length > 0 ? blamePauseMsPerNode * this.#context.network.nodeCount() : 0;
    this.#blameAtMs = now.monotonicMs + Math.max(this.#windowMs / 10, pauseMs);
    this.verdicts.update(complaints.length > 0 ? blame(this.#members()) : [], now);
  }

  #admitPeers(): void {
    const { network, nodesWithout } = this.#context;
    const ready = [...this.#waiting].filter(([peer]) => network.record(linksKind, peer) !== undefined);
    if (ready.length === 0) return;
    // Check the peer's current capabilities too, because it may have restarted with telemetry only since it
    // published its link report.
    const lacking = new Set(nodesWithout(linksKind.number));
    for (const [peer, { connection, address }] of ready.filter(([peer]) => !lacking.has(peer))) {
      this.#waiting.delete(peer);
      this.#monitor.onConnected(peer, connection, address);
    }
  }

  /**
   * Publishes this node's link report if that is due. A change is published twice, because gossip does not retransmit
   * this record.
   */
  #publishIfDue(nowMs: number): void {
    const isCalm = this.#monitor.isCalm && this.#complaints.size === 0;
    const outline = `${this.#monitor.outline} ${lagLevelOf(this.#lag.lagMs, isCalm)}`;
    const { atMs, repeats } = this.#published;
    const isChanged = outline !== this.#published.outline;
    if (nowMs - atMs < this.#windowMs / (isChanged ? 15 : repeats > 0 ? 6 : 1)) return;
    this.#published = { outline, atMs: nowMs, repeats: Number(isChanged) };
    const members = this.#context.network.statuses();
    this.#zones = new Map(members.map(({ id, labels }) => [id, shortZoneOf(labels)]));
    const attachment = attachmentOf(this.#context.self.id, this.#context.connections(), members);
    const report = { ...this.report(), attachment };
    const faults = [...report.bad.map(({ peer, fault }) => `${peer} ${fault}`), ...(report.moved ?? [])].join();
    // In the power-saving idle mode, records are normally sent with a delay. Skip that delay if a link fault has begun
    // or ended, so that the notification is not late. A lagging node sees faults on all its links, so its report can
    // wait.
    const isUrgent = faults !== this.#faults && this.#context.isIdle() && this.#lag.lagMs < limits.lagMs;
    this.#context.publish(linksKind, report, { isUrgent, isRoutine: !isChanged && repeats === 0 && faults === '' });
    this.#faults = faults;
  }

  #members(): Reporter[] {
    const { network, rule } = this.#context;
    return network.statuses().flatMap(({ id, state, labels }) => {
      const report = state === 'alive' ? network.record(linksKind, id) : undefined;
      if (report === undefined) return [];
      const bad = report.bad.filter(({ fault }) => rule(`network-${fault}`) !== undefined);
      return { id, zone: shortZoneOf(labels), report: bad.length === report.bad.length ? report : { ...report, bad } };
    });
  }
}

export function thresholdsOf({ rule }: Pick<Context, 'rule'>): Thresholds {
  const delaySeconds = rule('network-delay')?.above;
  return {
    lossRatio: rule('network-loss')?.above ?? null,
    delayMs: delaySeconds === undefined ? null : 1_000 * delaySeconds,
    findsCuts: rule('network-cut') !== undefined,
    findsMtu: rule('network-mtu') !== undefined,
  };
}

export function linkReadings(report: LinkReport): Reading[] {
  const read = (prefix: string, totals: LinkTotals, attributes: Readonly<Record<string, string>>): Reading[] => [
    {
      metric: { name: `${prefix}.loss_ratio`, attributes, unit: '1', type: 'gauge', exponent: -3 },
      value: totals.lossRatio ?? undefined,
    },
    {
      metric: { name: `${prefix}.round_trip`, attributes, unit: 's', type: 'gauge', exponent: -5 },
      value: totals.roundTripMs === null ? undefined : totals.roundTripMs / 1_000,
    },
  ];
  const zones = [...report.zones].sort((a, b) => (a.zone < b.zone ? -1 : 1));
  return [
    ...read('starling.network', report, {}),
    ...zones.flatMap((totals) => read('starling.network.zone', totals, { 'starling.peer.zone': totals.zone })),
  ];
}
