import type { Collector } from '../collector.js';
import { platform } from '../platform.js';
import { countCpus, parseMemory } from '../../machine/proc.js';
import { gauge, rounding } from '../reading.js';

const cpuCount = gauge('system.cpu.logical.count', '{cpu}', rounding.whole);
const memoryLimit = gauge('system.memory.limit', 'By', rounding.tenthOfMegabyte);
const containerCpuLimit = gauge('starling.container.cpu.limit', '{cpu}', rounding.hundredth);
const containerMemoryLimit = gauge('starling.container.memory.limit', 'By', rounding.tenthOfMegabyte);

export const capacity: Collector = {
  name: 'capacity',
  description: 'CPUs and memory of the machine, and the limits of the control group of the node',
  speed: 'slow',
  open:
    ({ read, readCgroup }) =>
    () => {
      const [cpus, memory] = [read('/proc/stat'), read('/proc/meminfo')];
      const container = readCgroup();
      return [
        { metric: cpuCount, value: cpus === '' ? platform.cpuCount() : countCpus(cpus) },
        { metric: memoryLimit, value: (memory === '' ? platform.memory() : parseMemory(memory)).total },
        { metric: containerCpuLimit, value: container.cpuLimit },
        { metric: containerMemoryLimit, value: container.memoryLimitBytes },
      ];
    },
};
