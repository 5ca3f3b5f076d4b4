import { Unmeasurable } from '../../machine/errors.ts';
import type { Collector } from '../collector.ts';
import { Total } from '../counters.ts';
import { counter, gauge, type Measurement, rounding } from '../reading.ts';

const workingSet = gauge('container.memory.working_set', 'By', rounding.tenthOfMegabyte);
const utilization = gauge('container.memory.utilization', '1', rounding.thousandth);
const cpuTime = counter('container.cpu.time', 's', rounding.hundredth);
const throttledTime = counter('starling.container.cpu.throttled_time', 's', rounding.hundredth);

export const container: Collector = {
  name: 'container',
  description: 'Memory and CPU time of the control group of the node, if it has limits',
  speed: 'fast',
  open: ({ readCgroup }) => {
    const [cpuTotal, throttledTotal] = [new Total(), new Total()];
    return () => {
      const { memoryLimitBytes, cpuLimit, readWorkingSetBytes, readCpuSeconds, readThrottledSeconds } = readCgroup();
      const limited: Measurement[] = [];
      if (memoryLimitBytes !== undefined) {
        const bytes = readWorkingSetBytes();
        limited.push(
          { metric: workingSet, value: bytes },
          { metric: utilization, value: bytes && memoryLimitBytes && bytes / memoryLimitBytes },
        );
      }
      if (cpuLimit !== undefined)
        limited.push(
          { metric: cpuTime, value: cpuTotal.next(readCpuSeconds()) },
          { metric: throttledTime, value: throttledTotal.next(readThrottledSeconds()) },
        );
      if (limited.length > 0 && limited.every(({ value }) => value === undefined))
        throw new Unmeasurable('the control group shows its limits, but not its usage');
      return limited;
    };
  },
};
