import { performance } from 'node:perf_hooks';
import type { Collector } from '../collector.ts';
import { platform } from '../platform.ts';
import { counter, gauge, rounding } from '../reading.ts';

const cpuTime = counter('process.cpu.time', 's', rounding.hundredth);
const memoryUsage = gauge('process.memory.usage', 'By', rounding.tenthOfMegabyte);
const openFiles = gauge('process.unix.file_descriptor.count', '{file_descriptor}', rounding.whole);
const uptime = gauge('process.uptime', 's', rounding.whole);
const eventLoop = gauge('nodejs.eventloop.utilization', '1', rounding.thousandth);
const cpuUtilization = gauge('starling.process.cpu.utilization', '1', rounding.thousandth);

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

/**
 * Gives a replica its CPU usage in each sample, as the collector `cpu` does for a machine. A reader could compute the rate
 * of `process.cpu.time` only from two slow samples, which are ten samples apart.
 */
export const cpuOfReplica: Collector = {
  name: ownProcess.name,
  description: 'CPU usage of the node itself',
  speed: 'fast',
  open: ({ clock }) => {
    const measure = (): { readonly cpuMs: number; readonly atMs: number } => {
      const { user, system } = process.cpuUsage();
      return { cpuMs: (user + system) / 1_000, atMs: clock.now().monotonicMs };
    };
    let last = measure();
    return (purpose) => {
      if (purpose === 'peek') return [];
      const before = last;
      last = measure();
      const elapsedMs = last.atMs - before.atMs;
      return [{ metric: cpuUtilization, value: elapsedMs > 0 ? (last.cpuMs - before.cpuMs) / elapsedMs : null }];
    };
  },
};
