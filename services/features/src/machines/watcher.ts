/**
 * Lets a few nodes of a DaemonSet watch the Kubernetes API for all, so that the API load grows only linearly with the
 * machines.
 */
import { isDeepStrictEqual } from 'node:util';
import type { NodeId } from '@starling/gossip';
import type { FeatureContext } from '../feature.js';
import { agreeOnReports, lastKnownMark, type ScopeMember, watcherCount } from './agreement.js';
import type { Cluster, ClusterSnapshot, ClusterWatch } from './cluster.js';
import { Inquiries } from './inquiries.js';
import { type MachineReport, machinesKind, type MachinesRecord } from './record.js';
import { type LabelledNode, reportMachines, selectReports, silentPods } from './report.js';

export type WatcherContext = Pick<FeatureContext, 'publish' | 'retire' | 'clock' | 'random'> & {
  readonly self: Pick<FeatureContext['self'], 'id'>;
  readonly network: Pick<FeatureContext['network'], 'record'> & { statuses(): readonly LabelledNode[] };
  readonly log: Pick<FeatureContext['log'], 'info' | 'warn'>;
};

/**
 * A node that has just begun to watch the Kubernetes API has no results yet. It marks its empty list of problems as
 * "starting" for at most this long, so that other nodes do not conclude that all machines are healthy.
 */
const maxStartMs = 60_000;
/**
 * The nodes with the lowest ids watch the Kubernetes API. A node does so only if it is in contact with at least this
 * fraction of Starling's pods. Without this limit, a network outage would make all nodes query the API, because each
 * isolated node has the lowest id that it can see.
 */
const minVisibleShare = 1 / 8;
const minIntervalMs = 2_000;
/**
 * The pause between two comparisons with Kubernetes grows with the number of nodes, so that the CPU cost stays
 * constant.
 */
const intervalMsPerNode = { watching: 2, idle: 20 } as const;
const reopenMs = 30_000;
/**
 * While the Kubernetes API is unreachable, this node keeps its last reports about machines for this long. The reports
 * must expire, because other nodes may still reach the API and have newer results.
 */
const maxOutageMs = 1_800_000;
/**
 * Before a machine is forgotten, the Kubernetes API is asked whether its Node object was really deleted. At most this
 * many such requests are sent at a time.
 */
const maxLookups = 16;

export class MachineWatcher {
  readonly #context: WatcherContext;
  readonly #cluster: Cluster;
  readonly #graceMs: number;
  readonly #watchesEvictions: boolean;
  readonly #inquiries: Inquiries;
  /**
   * Until this time, this node tells the other nodes that it is still waiting for its first data from the Kubernetes
   * API. The time is reset to 0 when the data arrives.
   */
  #startEndsMs: number;
  #watch: ClusterWatch | null = null;
  #reports: readonly MachineReport[] = [];
  #published: MachinesRecord | null = null;
  #deleted: ReadonlySet<string> = new Set();
  #answeredAtMs = Number.NEGATIVE_INFINITY;
  #dueMs: number;
  #openDueMs = 0;
  #error = '';
  #isBusy = false;
  #isStopped = false;

  constructor(context: WatcherContext, cluster: Cluster, graceMs: number, watchesEvictions: boolean = false) {
    this.#watchesEvictions = watchesEvictions;
    this.#inquiries = new Inquiries(cluster);
    this.#startEndsMs = context.clock.now().monotonicMs + maxStartMs;
    this.#context = context;
    this.#cluster = cluster;
    this.#graceMs = graceMs;
    // Wait before deciding whether this node should watch the Kubernetes API. The nodes with the lowest ids do that,
    // and a node that has just started knows no other ids yet.
    this.#dueMs = context.clock.now().monotonicMs + 2 * minIntervalMs;
  }

  /**
   * Compares the machines that Kubernetes lists with the nodes that gossip knows, if a comparison is due. Call this
   * method each time the node measures its machine. The promise never rejects.
   */
  async update(): Promise<void> {
    if (this.#published === null) this.#publish([]);
    if (this.#isBusy || this.#context.clock.now().monotonicMs < this.#dueMs) return;
    this.#isBusy = true;
    try {
      await this.#runRound();
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#error)
        this.#context.log.warn(`Kubernetes machines cannot be watched; only gossip is used: ${message}`);
      this.#error = message;
    }
    this.#isBusy = false;
  }

  stop(): void {
    this.#isStopped = true;
    this.#watch?.stop();
  }

  async #runRound(): Promise<void> {
    const { network, self, clock } = this.#context;
    const all = network.statuses();
    const scopeOf = (id: NodeId): string | undefined => network.record(machinesKind, id)?.scope;
    const own = all.filter(({ id }) => scopeOf(id) === this.#cluster.scope);
    const running = own.filter(({ state }) => state === 'alive');
    // Keep watching the Kubernetes API until the nodes that will take over have finished starting.
    const hasStarted = (id: NodeId): boolean => network.record(machinesKind, id)?.isStarting !== true;
    const ahead = running.filter(({ id }) => id < self.id && (this.#watch === null || hasStarted(id)));
    const isElected = ahead.length < watcherCount;
    if (!isElected) this.#startEndsMs = 0;
    const intervalMs = all.length * intervalMsPerNode[isElected ? 'watching' : 'idle'];
    this.#dueMs = clock.now().monotonicMs + Math.max(minIntervalMs, intervalMs);
    // Include the nodes of earlier releases, which do not say to which DaemonSet they belong.
    const nodes = all.filter(({ id }) => (scopeOf(id) ?? this.#cluster.scope) === this.#cluster.scope);
    if (isElected) await this.#startWatch(nodes.filter(({ state }) => state === 'alive').length);
    else this.#stopWatch();
    const cluster = this.#watch?.snapshot() ?? null;
    if (cluster === null) return this.#publish(isElected ? this.#lastKnown() : []);
    await this.#retireDeleted(cluster, own);
    const { wallMs: nowMs, monotonicMs } = clock.now();
    const members = own.flatMap((node): ScopeMember | [] => {
      const record = network.record(machinesKind, node.id);
      return record === undefined ? [] : { node, record };
    });
    const agreed = agreeOnReports(members, nowMs).reports;
    const isRecent = monotonicMs - this.#answeredAtMs < maxOutageMs;
    const previous = [...(isRecent ? this.#reports : []), ...agreed.filter(({ isOverdue }) => isOverdue)];
    const diagnoses = this.#inquiries.update(silentPods(cluster, nodes), monotonicMs);
    this.#reports = reportMachines({
      cluster,
      nodes,
      deleted: this.#deleted,
      previous,
      diagnoses,
      nowMs,
      monotonicMs,
      graceMs: this.#graceMs,
    });
    this.#startEndsMs = 0;
    this.#answeredAtMs = monotonicMs;
    this.#publish(this.#reports);
  }

  /**
   * Returns the machine problems that were being reported when the Kubernetes API became unreachable. Without them, an
   * API outage would look as if all problems were resolved.
   */
  #lastKnown(): MachineReport[] {
    if (this.#context.clock.now().monotonicMs - this.#answeredAtMs >= maxOutageMs) return [];
    // The Kubernetes API is down, so append "(last known)" to each problem's reason. Skip Node conditions: their reason
    // is the condition's name, which identifies the problem and must not change.
    return this.#reports
      .filter(({ isOverdue }) => isOverdue)
      .map((report) => (report.state === 'condition' ? report : { ...report, reason: report.reason + lastKnownMark }));
  }

  async #startWatch(visibleNodes: number): Promise<void> {
    const { clock, random, log } = this.#context;
    if (this.#watch !== null || clock.now().monotonicMs < this.#openDueMs) return;
    this.#openDueMs = clock.now().monotonicMs + reopenMs * (0.5 + random());
    const daemonSet = await this.#cluster.open();
    if (this.#isStopped || visibleNodes < daemonSet.desiredPods * minVisibleShare) return;
    [this.#watch, this.#error] = [daemonSet.watch({ evictions: this.#watchesEvictions }), ''];
    log.info('This node watches the machines of the cluster for the others');
  }

  #stopWatch(): void {
    this.#watch?.stop();
    [this.#watch, this.#reports] = [null, []];
  }

  /**
   * Makes the network forget the nodes of deleted Kubernetes machines. The cached Node list may be outdated, so each
   * deletion is confirmed with the API.
   */
  async #retireDeleted({ machines }: ClusterSnapshot, nodes: readonly LabelledNode[]): Promise<void> {
    const existing = new Set(machines.map(({ name }) => name));
    const machineOf = ({ labels }: LabelledNode): string => labels['machine'] ?? '';
    const unlisted = [...new Set(nodes.map(machineOf))].filter((name) => name !== '' && !existing.has(name));
    const deleted = new Set(unlisted.filter((name) => this.#deleted.has(name)));
    const unconfirmed = unlisted.filter((name) => !deleted.has(name)).slice(0, maxLookups);
    const answers = await Promise.all(unconfirmed.map((name) => this.#cluster.hasMachine(name).catch(() => true)));
    for (const name of unconfirmed.filter((_, i) => answers[i] === false)) deleted.add(name);
    this.#deleted = deleted;
    const gone = nodes.filter((node) => node.state !== 'alive' && deleted.has(machineOf(node)));
    if (gone.length > 0 && !this.#isStopped) this.#context.retire(gone.map(({ id }) => id));
  }

  #publish(reports: readonly MachineReport[]): void {
    const isStarting = this.#context.clock.now().monotonicMs < this.#startEndsMs;
    const record = { scope: this.#cluster.scope, machines: selectReports(reports), ...(isStarting && { isStarting }) };
    if (this.#isStopped || isDeepStrictEqual(record, this.#published)) return;
    this.#published = record;
    this.#context.publish(machinesKind, record);
  }
}
