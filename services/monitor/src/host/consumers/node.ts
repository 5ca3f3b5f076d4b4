/**
 * Names the pod, container, service or process that causes a shortage of CPU, memory or disk I/O.
 *
 * Every 30 s, and when an alert fires, the node reads the resource usage of all cgroups and processes (scanner.ts). If
 * one of them accounts for much of the machine's usage, the alert's text names it (culprit.ts):
 *
 *     db-1: 96 % of the memory is in use; most: shop/postgres-0, 11.0 GiB
 *
 * The feature also finds the victims of OOM kills (oom-kills.ts) and reports failed systemd units (failed-units.ts). To
 * save traffic, a node publishes its top consumers and its list of services (services.ts) only while a user is
 * looking at that node.
 */
import { isReplica } from '@starling/contract';
import type { Reading } from '@starling/telemetry/feature';
import { noteBlindSpot } from '@starling/telemetry/records';
import type { Feature } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { scanIntervalMs } from '../../machine/machine.ts';
import { failedUnitMetric, FailedUnits, unmeasuredReading } from './failed-units.ts';
import { ConsumerMonitor, minIntervalMs } from './monitor.ts';
import { consumersKind, type TopConsumers } from './record.ts';
import { RunHistory } from './run-history.ts';
import { listHostServices } from './service-listing.ts';
import { addServiceMetrics, ServiceSeries } from './service-series.ts';
import { knownServices, publishServices } from './services.ts';
import { currentViewOf } from '../../core/findings/finder.ts';
import { consumerSettings as settings } from '@starling/telemetry/machine';
import { publishesNames } from '../../machine/settings.ts';

/**
 * How long an OOM kill at a container's or service's memory limit is reported by default. The rule `out-of-memory` can
 * override this time.
 */
const defaultKillSeconds = 3_600;
const offReasons = {
  auto: 'the node runs in a container and sees only its own processes; mount /proc and /sys of the machine, and set STARLING_HOST_ROOT',
  false: 'it is switched off',
} as const;

export const consumersFeature: Feature<typeof settings, Needs<'rule' | 'isWatched' | 'registry'>> = {
  settings,
  start: (context) => {
    const { machine, clock, scheduler, guard, publish, isWatched, rule } = context;
    const { consumers } = context.settings;
    const isEnabled = publishesNames(consumers, machine);
    const hidesNames = consumers === 'false';
    // A node that hides names still says that a unit has failed.
    const watchesUnits = isEnabled || (hidesNames && publishesNames('auto', machine));
    const units = watchesUnits ? new FailedUnits(machine.systemd, hidesNames) : null;
    if (hidesNames)
      noteBlindSpot(context, 'containers, memory limits and named sites', 'STARLING_CONSUMERS=false', 'names-hidden');
    machine.systemd.onEndedUnits((ended) => units?.update(ended));
    const monitor = new ConsumerMonitor(machine, isEnabled, () => rule('unit-failed') !== undefined);
    // Look for a kill as soon as a unit ends, because an automatic restart soon clears the unit's result.
    if (isEnabled) machine.systemd.onRunChange(() => guard(() => monitor.countKills(clock.now())));
    const scan = async (): Promise<void> => {
      monitor.scan(clock.now());
      if (watchesUnits) await machine.inventory().units();
    };
    // The second scan follows soon after the first, because CPU and I/O rates need two scans.
    guard(scan);
    scheduler.after(minIntervalMs + 1, () => monitor.scanInTurns());
    scheduler.every(
      () => machine.pace(scanIntervalMs),
      () => monitor.scanInTurns(),
    );
    if (watchesUnits) scheduler.every(scanIntervalMs, () => machine.inventory().units());
    const notices = isEnabled
      ? []
      : [unmeasuredReading('consumers', offReasons[consumers === 'auto' ? 'auto' : 'false'])];
    // The kernel counts the kills of the whole machine, which a replica does not measure.
    const killReadings = (): Reading[] =>
      isReplica({ labels: context.self.labels() })
        ? []
        : monitor.readings(clock.now(), 1_000 * (rule('out-of-memory')?.overSeconds ?? defaultKillSeconds));
    let published: TopConsumers | null = null;
    // The workloads of a Kubernetes machine have their own pages, and the nodes of a demo share one machine.
    const listsServices = machine.host.system.container !== 'pod' && machine.host.system.ownAddress === undefined;
    const history = new RunHistory();
    let recorded: TopConsumers | null = null;
    const series = new ServiceSeries();
    let inSeries: { readonly top: TopConsumers; readonly atMs: number } | null = null;
    const serviceSeries = (): ServiceSeries['readings'] => {
      const { top } = monitor;
      const nowMs = clock.now().monotonicMs;
      // The nodes of a demo share one machine, and would each count its services.
      if (top === null || machine.host.system.ownAddress !== undefined) return [];
      if (top !== inSeries?.top) {
        inSeries = { top, atMs: nowMs };
        series.update(monitor.services(), machine.engine.listed ?? []);
        const lacksMemory =
          series.readings.length > 0 &&
          series.readings.every(({ metric, value }) => metric.unit !== 'By' || value === undefined);
        noteBlindSpot(
          context,
          'memory of services',
          lacksMemory ? 'their control groups have no memory controller' : null,
          'not-measured',
        );
      }
      // While the scans fail, the usage is unknown.
      return nowMs - inSeries.atMs > 3 * machine.pace(scanIntervalMs) ? [] : series.readings;
    };
    addServiceMetrics(context.registry, serviceSeries);
    return {
      series: serviceSeries,
      handlers: { listHostServices: ({ query }) => listHostServices(currentViewOf(context.network), query) },
      onReadings: (readings, isComplete) => {
        monitor.onReadings(readings, isComplete);
        const { top } = monitor;
        if (listsServices && top !== null && top !== recorded)
          history.update(knownServices(machine, monitor.services()), (recorded = top).measuredMs);
        if (top === null || top === published || !isWatched()) return;
        publish(consumersKind, (published = top));
        if (listsServices) guard(() => publishServices(context, monitor.services(), top.measuredMs, history));
      },
      readings: () => [...killReadings(), ...monitor.throttlingReadings(), ...(units?.readings() ?? []), ...notices],
      explainCondition: (_rule, { name, attributes: { unit = '', resource } }, hasBegun) => {
        if (name === failedUnitMetric) return units?.explain(unit);
        if (name === 'starling.time_left' && resource === 'memory') return monitor.explainGrowth();
        return monitor.explain(name, clock.now(), hasBegun);
      },
    };
  },
};
