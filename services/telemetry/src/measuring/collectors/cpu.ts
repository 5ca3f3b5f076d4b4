import type { Collector } from '../collector.ts';
import { Increase, sum, Total } from '../counters.ts';
import { platform } from '../platform.ts';
import { type CpuSeconds, parseCpuSeconds } from '../../machine/proc.ts';
import { counter, gauge, rounding } from '../reading.ts';

const utilization = gauge('system.cpu.utilization', '1', rounding.thousandth);
const modes = ['user', 'system', 'idle', 'iowait', 'steal'] as const;

export const cpu: Collector = {
  name: 'cpu',
  description: 'Utilization of the CPUs, and their time by mode',
  speed: 'fast',
  open: ({ read }) => {
    const times = modes.map((mode) => ({
      mode,
      metric: counter('system.cpu.time', 's', rounding.hundredth, { 'cpu.mode': mode }),
      total: new Total(),
      increase: new Increase(),
    }));
    return (purpose) => {
      const text = read('/proc/stat');
      const seconds: Partial<CpuSeconds> = text === '' ? platform.cpuSeconds() : parseCpuSeconds(text);
      const totals = times.map(({ mode, metric, total }) => ({ metric, value: total.next(seconds[mode]) }));
      if (purpose === 'peek') return totals;
      const changes = times.map(({ mode, increase }) => increase.next(seconds[mode]));
      const [, , idle = 0, iowait = 0] = changes;
      const elapsed = sum(changes);
      // Without one of the modes, the others do not add up to the time that has passed.
      const isComplete = [seconds.user, seconds.system, seconds.idle].every((value) => value !== undefined);
      return [
        {
          metric: utilization,
          value: !isComplete ? undefined : elapsed === 0 ? null : (elapsed - idle - iowait) / elapsed,
        },
        ...totals,
      ];
    };
  },
};
