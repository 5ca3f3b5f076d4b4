import { Unmeasurable } from '../../machine/errors.ts';
import type { Collector } from '../collector.ts';
import { Total } from '../counters.ts';
import { parseField, parseMemory, parseZfsReclaimable } from '../../machine/proc.ts';
import { counter, gauge, rounding } from '../reading.ts';

const { whole, tenthOfMegabyte } = rounding;
const swapUsage = gauge('system.paging.usage', 'By', tenthOfMegabyte, { 'system.paging.state': 'used' });
const cacheMemory = gauge('starling.memory.cache', 'By', tenthOfMegabyte);
const freeMemory = gauge('starling.memory.free', 'By', tenthOfMegabyte);
/** By their field in /proc/vmstat. */
const events = {
  pswpin: counter('system.paging.operations', '{operation}', whole, { 'system.paging.direction': 'in' }),
  pswpout: counter('system.paging.operations', '{operation}', whole, { 'system.paging.direction': 'out' }),
  oom_kill: counter('starling.memory.oom_kills', '{process}', whole),
};

export const paging: Collector = {
  name: 'paging',
  description: 'Caches and free memory, swapping, and processes that were killed for lack of memory',
  speed: 'slow',
  open: ({ read }) => {
    const counters = Object.entries(events).map(([field, metric]) => ({ field, metric, total: new Total() }));
    return () => {
      const text = read('/proc/vmstat');
      const { total = 0, available, free, swapUsed } = parseMemory(read('/proc/meminfo'));
      if (text === '' && swapUsed === undefined) throw new Unmeasurable('this machine offers no /proc/vmstat');
      const zfsCache = parseZfsReclaimable(read('/proc/spl/kstat/zfs/arcstats'), total - (available ?? total));
      // The kernel keeps a reserve of free pages that it does not count as available.
      const unused = available === undefined || free === undefined ? undefined : Math.min(free, available);
      return [
        { metric: cacheMemory, value: unused === undefined ? undefined : (available ?? 0) - unused + zfsCache },
        { metric: freeMemory, value: unused },
        { metric: swapUsage, value: swapUsed },
        ...counters.map(({ field, metric, total }) => ({ metric, value: total.next(parseField(text, field)) })),
      ];
    };
  },
};
