import { Unmeasurable } from '../../machine/errors.ts';
import type { Collector } from '../collector.ts';
import { Total } from '../counters.ts';
import { parsePressure } from '../../machine/proc.ts';
import { counter, rounding } from '../reading.ts';

/** For a whole machine, the kernel does not define the full pressure of the CPU. */
const pressures = [
  ['starling.pressure.cpu.some', 'cpu', 'some'],
  ['starling.pressure.memory.some', 'memory', 'some'],
  ['starling.pressure.memory.full', 'memory', 'full'],
  ['starling.pressure.io.some', 'io', 'some'],
  ['starling.pressure.io.full', 'io', 'full'],
] as const;

export const pressure: Collector = {
  name: 'pressure',
  description: 'Time in which some tasks, or all at once, waited for CPUs, memory or disks',
  speed: 'fast',
  open: ({ read }) => {
    const counters = pressures.map(([name, resource, kind]) => ({
      metric: counter(name, 's', rounding.hundredth),
      resource,
      kind,
      total: new Total(),
    }));
    return () => {
      const texts = ['cpu', 'memory', 'io'].map((name) => read(`/proc/pressure/${name}`));
      if (texts.join('') === '') throw new Unmeasurable('the kernel offers no /proc/pressure; some need psi=1 at boot');
      const [cpu, memory, io] = texts.map(parsePressure);
      const seconds = { cpu, memory, io };
      return counters.map(({ metric, resource, kind, total }) => ({
        metric,
        value: total.next(seconds[resource]?.[kind]),
      }));
    };
  },
};
