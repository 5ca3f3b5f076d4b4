import { Unmeasurable } from '../../machine/errors.js';
import type { Collector } from '../collector.js';
import { Total } from '../counters.js';
import { counter, gauge, rounding } from '../reading.js';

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
      const { workingSetBytes, memoryLimitBytes, cpuSeconds, throttledSeconds, cpuLimit } = readCgroup();
      const memory = [
        { metric: workingSet, value: workingSetBytes },
        { metric: utilization, value: workingSetBytes && memoryLimitBytes && workingSetBytes / memoryLimitBytes },
      ];
      const cpu = [
        { metric: cpuTime, value: cpuTotal.next(cpuSeconds) },
        { metric: throttledTime, value: throttledTotal.next(throttledSeconds) },
      ];
      const limited = [...(memoryLimitBytes === undefined ? [] : memory), ...(cpuLimit === undefined ? [] : cpu)];
      if (limited.length > 0 && limited.every(({ value }) => value === undefined))
        throw new Unmeasurable('the control group shows its limits, but not its usage');
      return limited;
    };
  },
};
