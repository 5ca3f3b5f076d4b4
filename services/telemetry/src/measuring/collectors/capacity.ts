import type { CgroupUsage } from '../cgroup.ts';
import type { Collector } from '../collector.ts';
import { platform } from '../platform.ts';
import { countCpus, parseMemory } from '../../machine/proc.ts';
import { gauge, type Measurement, rounding } from '../reading.ts';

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
      return [
        { metric: cpuCount, value: cpus === '' ? platform.cpuCount() : countCpus(cpus) },
        { metric: memoryLimit, value: (memory === '' ? platform.memory() : parseMemory(memory)).total },
        ...limitsOf(readCgroup()),
      ];
    },
};

/** Replaces the collector `capacity` on a replica, to which the machine's CPUs and memory do not belong. */
export const capacityOfReplica: Collector = {
  ...capacity,
  open:
    ({ readCgroup }) =>
    () =>
      limitsOf(readCgroup()).filter(({ value }) => value !== undefined),
};

function limitsOf({ cpuLimit, memoryLimitBytes }: CgroupUsage): Measurement[] {
  return [
    { metric: containerCpuLimit, value: cpuLimit },
    { metric: containerMemoryLimit, value: memoryLimitBytes },
  ];
}
