import type { Collector } from '../collector.ts';
import { Increase, maximum } from '../counters.ts';
import { addUpDevices } from '../device-totals.ts';
import { findDisks } from '../devices.ts';
import { type DiskCounts, parseDisks, parsePressure } from '../../machine/proc.ts';
import { counter, type Measurement, rounding } from '../reading.ts';

const { hundredth, whole, kilobyte } = rounding;
const [reading, writing] = ['read', 'write'].map((direction) => ({ 'disk.io.direction': direction }));
const busyTime = counter('system.disk.io_time', 's', hundredth);
const diskPressure = counter('starling.pressure.disk', 's', hundredth);

export const disk: Collector = {
  name: 'disk',
  description: 'Bytes, operations and busy time of the disks',
  speed: 'fast',
  open: (machine) => {
    const { read, readRequired } = machine;
    const measure = addUpDevices<Omit<DiskCounts, 'number' | 'completed' | 'inFlight'>>({
      read: () => parseDisks(readRequired('/proc/diskstats')),
      find: (names) => findDisks(names, machine),
      whenNone: 'this machine has no disk',
      metrics: {
        readBytes: counter('system.disk.io', 'By', kilobyte, reading),
        writtenBytes: counter('system.disk.io', 'By', kilobyte, writing),
        reads: counter('system.disk.operations', '{operation}', whole, reading),
        writes: counter('system.disk.operations', '{operation}', whole, writing),
        busySeconds: busyTime,
      },
      // Use the busiest disk, since a sum would not tell one overloaded disk from many that are a little busy.
      combine: { busySeconds: maximum },
    });
    const nextPressure = countDiskPressure();
    return () => {
      const measurements = measure();
      const busySeconds = measurements.find(({ metric }) => metric === busyTime)?.value ?? undefined;
      return [...measurements, nextPressure(parsePressure(read('/proc/pressure/io')).some, busySeconds)];
    };
  },
};

/**
 * Counts the time in which tasks waited for I/O, but no more than the busiest disk was busy. Since Linux 6.5, the kernel's
 * I/O pressure includes a program that waits in io_uring for a socket, so that an idle machine can show 100 %.
 */
function countDiskPressure(): (waitedSeconds: number | undefined, busySeconds: number | undefined) => Measurement {
  const waited = new Increase();
  const busy = new Increase();
  let total = 0;
  return (waitedSeconds, busySeconds) => {
    total += Math.min(waited.next(waitedSeconds), busy.next(busySeconds));
    return { metric: diskPressure, value: waitedSeconds === undefined ? undefined : total, rank: 'local' };
  };
}
