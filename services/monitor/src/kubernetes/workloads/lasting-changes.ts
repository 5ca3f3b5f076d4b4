/**
 * Lets the changes and the former revisions of workloads outlast the watchers. Every node of the cluster notes the reports on
 * which the watchers agree, stores them, and hands them on. A node that is elected later publishes these reports again.
 */
import { toHex } from '@starling/gossip/format';
import type { Task } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf } from '../../core/findings/finder.ts';
import { confirmedEntries } from '../../core/replicated/confirmed-entries.ts';
import { ofCluster } from '@starling/telemetry/past';
import { decodeStored, type StateDeclaration, stored } from '@starling/telemetry/records';
import { reportedClusters } from '../../records/kubernetes/reported-clusters.ts';
import { type WorkloadReport, workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import { ChangeLog } from './changes.ts';

interface ClusterChanges<Report = WorkloadReport> {
  readonly scope: string;
  /** Newest first. */
  readonly reports: readonly Report[];
}

/** The newest reports are stored up to this size, which holds a rollout of each of 1,000 workloads. */
const maxReportBytes = 400_000;
/** The records of the watchers arrive together, and are read once. */
const batchMs = 1_000;

/** Few reports change between two saves, so each report is encoded once. */
const hexByReport = new WeakMap<WorkloadReport, string>();

function hexOf(report: WorkloadReport): string {
  const hex =
    hexByReport.get(report) ?? toHex(workloadsKind.encode({ scope: '', isNotifying: false, reports: [report] }));
  hexByReport.set(report, hex);
  return hex;
}

export const workloadChangesFile: StateDeclaration<ClusterChanges, ClusterChanges<string>> = {
  name: 'workload-changes.json',
  maxBytes: 2 ** 20,
  content: 'changes of workloads',
  hasMeasurements: true,
  schema: stored.object({ scope: stored.text, reports: stored.list(stored.text) }),
  toStored: ({ scope, reports }) => {
    let bytes = 0;
    return { scope, reports: reports.map(hexOf).filter(({ length }) => (bytes += length / 2) <= maxReportBytes) };
  },
  fromStored: ({ scope, reports }) => ({
    scope,
    reports: reports.flatMap((hex) => decodeStored(workloadsKind, hex)?.reports ?? []),
  }),
};

export async function openChangeLog(context: FeatureContext & Needs<'handOver'>, scope: string): Promise<ChangeLog> {
  const { network, clock, scheduler } = context;
  const log = new ChangeLog();
  const current = (): ClusterChanges => ({ scope, reports: log.all });
  const adopt = (copies: readonly ClusterChanges[]): void => {
    const lists = copies.filter((copy) => copy.scope === scope).map(({ reports }) => reports);
    // The facts become the command of a way back, so two copies must agree on the facts too.
    const claimOf = (report: WorkloadReport): string =>
      JSON.stringify([workloadsKind.keyOf(report), report.reason, report.facts]);
    const confirmed = confirmedEntries(lists, claimOf, ({ sinceMs }) => sinceMs);
    log.inherit(confirmed, clock.now().wallMs);
  };
  const state = await context.state(workloadChangesFile);
  if (state.loaded !== null) adopt([state.loaded]);
  state.track(current);
  context.handOver(ofCluster(workloadChangesFile, scope), { current, adopt });

  let batch: Task | undefined;
  network.onRecord(workloadsKind, () => {
    batch ??= scheduler.after(batchMs, () => {
      batch = undefined;
      const cluster = reportedClusters(currentViewOf(network)).find((reported) => reported.scope === scope);
      log.inherit(cluster?.reports ?? [], clock.now().wallMs);
    });
  });
  return log;
}
