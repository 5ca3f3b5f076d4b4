/**
 * Forecasts when a machine will run out of a resource, and finds processes that are near their own limits.
 *
 * The node already measures the utilization of memory, disks, swap and kernel limits. This feature adds the open files
 * and threads of single processes, and watches each utilization for steady growth (forecast.ts). During such growth it
 * reports the metric `starling.time_left`, on which the built-in rule `running-out` fires:
 *
 *     shop-1: memory will run out in about 12 minutes; growing: shop.service
 *
 * disks.ts finds stalled disks, and names the devices and mount points in findings about storage.
 * causes.ts also has the built-in rules about kernel limits, swap and hardware.
 */
import { consumerSettings, orUnknown } from '@starling/telemetry/machine';
import type { Feature, RunningFeature } from '../../core/feature/feature.ts';
import { Disks } from './disks.ts';
import { storageGraph, withOneForecast } from './findings.ts';
import { InterfaceErrors } from './interface-errors.ts';
import { openFileCounter, ProcessLimits, processScanIntervalMs } from './process-limits.ts';
import { onMonotonicClock, onWallClock, peaksFile } from './stored-peaks.ts';
import { maxShares, TimeLeft } from './time-left.ts';

export const resourcesFeature: Feature<typeof consumerSettings> = {
  settings: consumerSettings,
  start: async ({ settings: { consumers }, machine, clock, scheduler, state }): Promise<RunningFeature> => {
    const peaks = await state(peaksFile);
    const timeLeft = new TimeLeft(onMonotonicClock(peaks.loaded ?? [], clock.now()));
    peaks.track(() => onWallClock(timeLeft.peaks(), clock.now()));
    const processLimits = new ProcessLimits(machine, openFileCounter(machine), consumers !== 'false');
    processLimits.scan();
    scheduler.every(
      () => machine.pace(processScanIntervalMs),
      () => processLimits.scan(),
    );
    const interfaceErrors = new InterfaceErrors(() => machine.read('/proc/net/dev'));
    const disks = new Disks(machine);
    return {
      graph: storageGraph,
      review: withOneForecast,
      reviewStage: 'filter',
      onReadings: (readings, isComplete) => {
        if (!isComplete) return;
        timeLeft.update(readings, clock.now().monotonicMs);
        machine.reads.noteLimit('forecasts for further resources', timeLeft.isFull, maxShares);
        orUnknown(() => interfaceErrors.update(readings));
      },
      readings: () => [...processLimits.readings(), ...timeLeft.readings(), ...disks.readings()],
      explainCondition: (rule, metric) =>
        metric.name === 'system.network.errors'
          ? interfaceErrors.describe(metric.attributes['network.io.direction'] ?? '')
          : disks.explain(rule, metric),
    };
  },
};
