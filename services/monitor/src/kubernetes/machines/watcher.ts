/** Runs on the elected watchers: compares the machines that Kubernetes lists with the nodes that gossip knows. */
import type { Needs } from '../../core/feature/needs.ts';
import type { Cluster, ClusterSnapshot, ClusterWatch } from '../../platform/kubernetes/cluster.ts';
import { machinesKind, type MachinesRecord, type MachineState } from '../../records/kubernetes/machines-record.ts';
import {
  ClusterWatcher,
  type LabelledNode,
  type Reporter,
  type WatcherContext,
  type WatchRound,
} from '../common/cluster-watcher.ts';
import { Inquiries } from './inquiries.ts';
import { reportMachines, silentPods } from './report.ts';

type Context = WatcherContext & Needs<'retire'>;

/**
 * Before a machine is forgotten, the Kubernetes API is asked whether its Node object was really deleted. At most this
 * many such requests are sent at a time.
 */
const maxLookups = 16;

export function watchMachines(
  context: Context,
  cluster: Cluster,
  graceMs: number,
  evictions: boolean = false,
): ClusterWatcher<MachinesRecord, MachineState> {
  return new ClusterWatcher(context, cluster, {
    subject: 'machines',
    kind: machinesKind,
    idleIntervalMs: 15_000,
    startReporter: (opened) => new MachineReporter(context, cluster, opened.watch({ evictions }), graceMs),
    recordOf: (common, reports) => ({ ...common, machines: reports }),
  });
}

class MachineReporter implements Reporter<MachineState> {
  readonly #context: Context;
  readonly #cluster: Cluster;
  readonly #watch: ClusterWatch;
  readonly #graceMs: number;
  readonly #inquiries: Inquiries;
  #deleted: ReadonlySet<string> = new Set();
  #isStopped = false;

  constructor(context: Context, cluster: Cluster, watch: ClusterWatch, graceMs: number) {
    this.#context = context;
    this.#cluster = cluster;
    this.#watch = watch;
    this.#graceMs = graceMs;
    this.#inquiries = new Inquiries(cluster);
  }

  async report({
    members,
    nodes,
    previous,
    agreed,
  }: WatchRound<MachineState>): ReturnType<Reporter<MachineState>['report']> {
    const cluster = this.#watch.snapshot();
    if (cluster === null) return null;
    await this.#retireDeleted(cluster, members);
    const { wallMs: nowMs, monotonicMs } = this.#context.clock.now();
    const silent = silentPods(cluster, nodes);
    const reports = reportMachines({
      cluster,
      nodes,
      deleted: this.#deleted,
      previous: [...previous, ...agreed.filter(({ isOverdue, state }) => isOverdue || state.endsWith('cordoned'))],
      diagnoses: this.#inquiries.update(silent, monotonicMs),
      nowMs,
      monotonicMs,
      graceMs: this.#graceMs,
    });
    return { reports, isUrgent: silent.length > 0 };
  }

  stop(): void {
    this.#isStopped = true;
    this.#watch.stop();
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
    const answers = await Promise.all(
      unconfirmed.map((name) => this.#cluster.readMachine(name).catch(() => undefined)),
    );
    for (const name of unconfirmed.filter((_, i) => answers[i] === null)) deleted.add(name);
    this.#deleted = deleted;
    const gone = nodes.filter((node) => node.state !== 'alive' && deleted.has(machineOf(node)));
    if (gone.length > 0 && !this.#isStopped) this.#context.retire(gone.map(({ id }) => id));
  }
}
