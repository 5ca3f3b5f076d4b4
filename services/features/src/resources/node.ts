/**
 * Says how long the resources of a machine will last, and which process is near a limit of its own.
 *
 * The collectors measure the utilization of memory, disks, swap and kernel limits. This feature adds the open files and
 * tasks of single processes, and keeps a forecast for each utilization (forecast.ts). While a utilization grows
 * steadily towards 100 %, the series `starling.time_left` exists, and the default rule `running-out` turns the series
 * into a finding:
 *
 *     shop-1: memory will run out in about 12 minutes; growing: shop.service
 *
 * causes.ts also has the default rules for the collectors `kernel-limits`, `swap` and `hardware`.
 */
import { consumerSettings } from '../consumers/setting.js';
import { openSystemFiles } from '../consumers/system-files.js';
import { openMachineAccess } from '../expectations/machine-access.js';
import type { Feature, RunningFeature } from '../feature.js';
import { InterfaceErrors } from './interface-errors.js';
import { openFileCounter, ProcessLimits } from './process-limits.js';
import { peaksFile, PeakStore } from './stored-peaks.js';
import { TimeLeft } from './time-left.js';

export const resourcesFeature: Feature<typeof consumerSettings> = {
  settings: consumerSettings,
  start: async ({ settings: { consumers }, machine: { root }, clock, storage }): Promise<RunningFeature> => {
    const machine = openMachineAccess(root);
    const peakStore = new PeakStore(storage(peaksFile));
    const timeLeft = new TimeLeft(await peakStore.read(clock.now()));
    const processLimits = new ProcessLimits(openSystemFiles(root), openFileCounter(root), consumers !== 'false');
    const interfaceErrors = new InterfaceErrors(() => machine.read('/proc/net/dev') ?? '');
    return {
      onReadings: (readings, isComplete) => {
        if (!isComplete) return;
        timeLeft.update(readings, clock.now().monotonicMs);
        interfaceErrors.update(readings);
        if (peakStore.isWriteDue(clock.now())) void peakStore.write(timeLeft.peaks(), clock.now());
      },
      stop: () => peakStore.write(timeLeft.peaks(), clock.now()),
      readings: () => [...processLimits.readings(clock.now().monotonicMs), ...timeLeft.readings()],
      explainCondition: (_rule, { name, attributes }) =>
        name === 'system.network.errors'
          ? interfaceErrors.describe(attributes['network.io.direction'] ?? '')
          : undefined,
    };
  },
};
