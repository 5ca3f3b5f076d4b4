/**
 * Lets a few nodes of a DaemonSet watch the Kubernetes API for all, so that the API load grows only linearly with the
 * machines. This file elects these nodes, and publishes what a feature derives from their watches.
 */
import type { NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { Task } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { agreeOnReports, membersByScope, watcherCount } from '../../records/kubernetes/agreement.ts';
import { lastKnownMark } from '../../records/kubernetes/report-texts.ts';
import type { Cluster, OpenCluster } from '../../platform/kubernetes/cluster.ts';
import type { Report, WatcherKind, WatcherRecord } from '../../records/kubernetes/reports.ts';

export type LabelledNode = Pick<NodeStatus, 'id' | 'state' | 'labels' | 'ageSeconds'>;

export type WatcherContext = Pick<FeatureContext, 'publish' | 'clock' | 'random' | 'scheduler' | 'isIdle'> & {
  readonly self: Pick<FeatureContext['self'], 'id'>;
  readonly network: Pick<FeatureContext['network'], 'record' | 'nodeCount'> & { statuses(): readonly LabelledNode[] };
  readonly log: Pick<FeatureContext['log'], 'info' | 'warn'>;
};

export interface WatchRound<State extends string> {
  /** The nodes of the DaemonSet. */
  readonly members: readonly LabelledNode[];
  /** The nodes of the DaemonSet, and the nodes that have named no DaemonSet. */
  readonly nodes: readonly LabelledNode[];
  /** The reports of this node's previous round. */
  readonly previous: readonly Report<State>[];
  /** The reports on which the watchers agree. A new watcher continues these problems without a new delay. */
  readonly agreed: readonly Report<State>[];
}

export interface Reporter<State extends string> {
  /**
   * Returns the reports, most important first, or null while the Kubernetes API does not answer. While `isUrgent` is
   * true, rounds are frequent in idle mode too, and changed reports spread at once.
   */
  report(
    round: WatchRound<State>,
  ): Promise<{ readonly reports: readonly Report<State>[]; readonly isUrgent: boolean } | null>;
  stop(): void;
}

export interface WatcherOptions<Value extends WatcherRecord, State extends string> {
  /** What is watched, for log messages, such as `machines`. */
  readonly subject: string;
  readonly kind: WatcherKind<Value, State>;
  /** The pause between two rounds of a watcher in idle mode. */
  readonly idleIntervalMs: number;
  /** Starts the watches of a node that has been elected. */
  startReporter(cluster: OpenCluster): Reporter<State>;
  recordOf(common: WatcherRecord, reports: readonly Report<State>[]): Value;
}

/**
 * A node that has just begun to watch the Kubernetes API has no results yet. It marks its empty list of problems as
 * "starting" for at most this long, so that other nodes do not conclude that all is well.
 */
const maxStartMs = 60_000;
/**
 * The nodes with the lowest ids watch the Kubernetes API. A node does so only if it is in contact with at least this
 * fraction of Starling's pods. Without this limit, a network outage would make all nodes query the API, because each
 * isolated node has the lowest id that it can see.
 */
const minVisibleShare = 1 / 8;
const minIntervalMs = 2_000;
/** The pause between two elections on a node that does not watch. A change of the members triggers an election too. */
const standbyIntervalMs = 15_000;
/** The pause between two rounds grows with the number of nodes, so that the CPU cost stays constant. */
const intervalMsPerNode = { watching: 2, standby: 20 } as const;
const reopenMs = 30_000;
/**
 * While the Kubernetes API is unreachable, this node keeps its last reports for this long. The reports must expire,
 * because other nodes may still reach the API and have newer results.
 */
const maxOutageMs = 1_800_000;

export class ClusterWatcher<Value extends WatcherRecord, State extends string> {
  readonly #context: WatcherContext;
  readonly #cluster: Cluster;
  readonly #options: WatcherOptions<Value, State>;
  #rounds: Task;
  #reporter: Reporter<State> | null = null;
  #reports: readonly Report<State>[] = [];
  /** The timer that discards the last reports while the Kubernetes API does not answer. */
  #expiry: Task | null = null;
  #error = '';
  #isElected = false;
  #isStarting = true;
  #isUrgent = true;
  #mayOpen = true;
  #isStopped = false;

  constructor(context: WatcherContext, cluster: Cluster, options: WatcherOptions<Value, State>) {
    this.#context = context;
    this.#cluster = cluster;
    this.#options = options;
    this.#publish([]);
    context.scheduler.after(maxStartMs, () => (this.#isStarting = false));
    // Wait before the first election, because a node that has just started knows no other ids yet.
    this.#rounds = context.scheduler.after(minIntervalMs, () => this.#scheduleRounds());
  }

  /** Runs the next round soon. Call this method when a member has changed its state. */
  hurry(): void {
    if (this.#isUrgent || this.#isStopped) return;
    this.#isUrgent = true;
    this.#scheduleRounds();
  }

  stop(): void {
    this.#isStopped = true;
    this.#rounds.cancel();
    this.#reporter?.stop();
  }

  #scheduleRounds(): void {
    this.#rounds.cancel();
    this.#rounds = this.#context.scheduler.every(
      () => this.#intervalMs(),
      () => this.#runRound().catch((error: unknown) => this.#logError(error as Error)),
    );
  }

  #intervalMs(): number {
    const { network, isIdle } = this.#context;
    const scaledMs = network.nodeCount() * intervalMsPerNode[this.#isElected ? 'watching' : 'standby'];
    if (this.#isUrgent || this.#isStarting) return Math.max(scaledMs, minIntervalMs);
    if (!this.#isElected) return Math.max(scaledMs, standbyIntervalMs);
    return Math.max(scaledMs, isIdle() ? this.#options.idleIntervalMs : minIntervalMs);
  }

  #logError({ message }: Error): void {
    if (message !== this.#error)
      this.#context.log.warn(`Kubernetes ${this.#options.subject} cannot be watched; only gossip is used: ${message}`);
    this.#error = message;
  }

  async #runRound(): Promise<void> {
    const { network, self, clock, scheduler } = this.#context;
    const { kind } = this.#options;
    const { scope } = this.#cluster;
    const all = network.statuses();
    const recordOf = (id: NodeId): Value | undefined => network.record(kind, id);
    const members = all.filter(({ id }) => recordOf(id)?.scope === scope);
    const nodes = all.filter(({ id }) => (recordOf(id)?.scope ?? scope) === scope);
    // Keep watching the Kubernetes API until the nodes that will take over have finished starting.
    const ahead = members.filter(
      ({ id, state }) =>
        state === 'alive' && id < self.id && (this.#reporter === null || recordOf(id)?.isStarting !== true),
    );
    this.#isElected = ahead.length < watcherCount;
    if (!this.#isElected) return this.#standBy();
    await this.#startReporter(nodes.filter(({ state }) => state === 'alive').length).catch((error: unknown) =>
      this.#logError(error as Error),
    );
    const voters = membersByScope(kind, members, { record: (wanted, id) => network.record(wanted, id) }).get(scope);
    const agreed = agreeOnReports(kind, voters ?? [], (unixMs) => unixMs <= clock.now().wallMs).reports;
    const result = (await this.#reporter?.report({ members, nodes, previous: this.#reports, agreed })) ?? null;
    this.#isUrgent = result?.isUrgent === true;
    if (result === null) {
      this.#expiry ??= scheduler.after(maxOutageMs, () => (this.#reports = []));
      return this.#publish(lastKnown(this.#reports, kind.namingStates));
    }
    this.#expiry?.cancel();
    this.#expiry = null;
    this.#isStarting = false;
    this.#reports = result.reports;
    this.#publish(result.reports);
  }

  #standBy(): void {
    this.#reporter?.stop();
    this.#reporter = null;
    this.#reports = [];
    this.#isStarting = false;
    this.#isUrgent = false;
    this.#publish([]);
  }

  async #startReporter(visibleNodes: number): Promise<void> {
    const { scheduler, random, log } = this.#context;
    if (this.#reporter !== null || !this.#mayOpen) return;
    this.#mayOpen = false;
    scheduler.after(reopenMs * (0.5 + random()), () => (this.#mayOpen = true));
    const opened = await this.#cluster.open();
    if (this.#isStopped || visibleNodes < opened.desiredPods * minVisibleShare) return;
    this.#reporter ??= this.#options.startReporter(opened);
    this.#error = '';
    log.info(`This node watches the ${this.#options.subject} of the cluster for the others`);
  }

  #publish(reports: readonly Report<State>[]): void {
    const { kind } = this.#options;
    const common = { scope: this.#cluster.scope, ...(this.#isStarting && { isStarting: true as const }) };
    const record = this.#options.recordOf(common, reports);
    if (this.#isStopped) return;
    const overdue = kind.reportsOf(record).filter(({ isOverdue }) => isOverdue);
    this.#context.publish(kind, record, {
      faults: overdue.map(kind.keyOf),
      isUrgent: this.#isUrgent && reports.length > 0,
    });
  }
}

/**
 * Returns the problems that were being reported when the Kubernetes API became unreachable, with "(last known)" after
 * their reasons. Without these reports, an API outage would look as if all problems were resolved.
 */
function lastKnown<State extends string>(
  reports: readonly Report<State>[],
  namingStates: ReadonlySet<State>,
): Report<State>[] {
  return reports
    .filter(({ isOverdue }) => isOverdue)
    .map((report) => (namingStates.has(report.state) ? report : { ...report, reason: report.reason + lastKnownMark }));
}
