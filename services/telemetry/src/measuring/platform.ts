/** What Node.js knows about a machine without /proc, such as one with macOS. */
import { availableParallelism, cpus, freemem, loadavg, totalmem, uptime } from 'node:os';
import type { CpuSeconds, Memory } from '../machine/proc.ts';

/** On Linux, Node.js itself needs /proc for some of its values, and throws without it. */
function valueOf(measure: () => number): number | undefined {
  try {
    return measure();
  } catch {
    return undefined;
  }
}

export const platform = {
  cpuSeconds(): Partial<CpuSeconds> {
    const times = cpus().map((cpu) => cpu.times);
    if (times.length === 0) return {};
    const seconds = (mode: keyof (typeof times)[number]) =>
      times.reduce((total, time) => total + time[mode], 0) / 1_000;
    return {
      user: seconds('user') + seconds('nice'),
      system: seconds('sys') + seconds('irq'),
      idle: seconds('idle'),
    };
  },
  cpuCount: availableParallelism,
  /** `available` is unknown on macOS, where `freemem` counts the cache as used. */
  memory: (): Memory => ({
    total: totalmem(),
    available: process.platform === 'darwin' ? undefined : freemem(),
    swapUsed: undefined,
  }),
  loadAverages: loadavg,
  uptimeSeconds: () => valueOf(uptime),
  residentBytes: () => valueOf(process.memoryUsage.rss),
} as const;
