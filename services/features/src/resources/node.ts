/**
 * Forecasts when a machine will run out of a resource, and finds processes that are near their own limits.
 *
 * The node already measures the utilization of memory, disks, swap and kernel limits. This feature adds the open files
 * and threads of single processes, and watches each utilization for steady growth (forecast.ts). During such growth it
 * reports the metric `starling.time_left`, on which the built-in rule `running-out` fires:
 *
 *     shop-1: memory will run out in about 12 minutes; growing: shop.service
 *
 * causes.ts also has the built-in rules about kernel limits, swap and hardware.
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
