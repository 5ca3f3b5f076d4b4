import { performance } from 'node:perf_hooks';
import type { Collector } from '../collector.ts';
import { platform } from '../platform.ts';
import { counter, gauge, rounding } from '../reading.ts';

const cpuTime = counter('process.cpu.time', 's', rounding.hundredth);
const memoryUsage = gauge('process.memory.usage', 'By', rounding.tenthOfMegabyte);
const openFiles = gauge('process.unix.file_descriptor.count', '{file_descriptor}', rounding.whole);
const uptime = gauge('process.uptime', 's', rounding.whole);
const eventLoop = gauge('nodejs.eventloop.utilization', '1', rounding.thousandth);

export const ownProcess: Collector = {
  name: 'process',
  description: 'CPU time, memory, open files and event loop of the node itself',
  speed: 'slow',
  open: ({ ownProcess: files }) => {
    let loop = performance.eventLoopUtilization();
    return () => {
      const { user, system } = process.cpuUsage();
      const before = loop;
      loop = performance.eventLoopUtilization();
      return [
        { metric: cpuTime, value: (user + system) / 1e6 },
        { metric: memoryUsage, value: platform.residentBytes() },
        { metric: openFiles, value: files.list('/dev/fd').length || undefined },
        { metric: uptime, value: process.uptime() },
        { metric: eventLoop, value: performance.eventLoopUtilization(loop, before).utilization || 0 },
      ];
    };
  },
};
