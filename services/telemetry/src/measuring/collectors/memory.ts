import { parseMounts } from '../../machine/mount-table.ts';
import { Unmeasurable } from '../../machine/errors.ts';
import type { Collector } from '../collector.ts';
import { platform } from '../platform.ts';
import { parseMemory, parseZfsReclaimable } from '../../machine/proc.ts';
import { gauge, rounding } from '../reading.ts';

const usage = gauge('system.memory.usage', 'By', rounding.tenthOfMegabyte, { 'system.memory.state': 'used' });
const utilization = gauge('system.memory.utilization', '1', rounding.thousandth);

export const memory: Collector = {
  name: 'memory',
  description: 'Memory in use, without caches that shrink on demand',
  speed: 'fast',
  open: ({ read }) => {
    // LXCFS shows a guest its own memory, but the statistics of ZFS still describe the host.
    const isGuest = parseMounts(read('/proc/self/mountinfo')).some(({ mountpoint }) => mountpoint === '/proc/meminfo');
    return () => {
      const text = read('/proc/meminfo');
      const { total, available } = text === '' ? platform.memory() : parseMemory(text);
      if (text === '' && available === undefined)
        throw new Unmeasurable('this system does not tell its caches from used memory');
      if (!total || available === undefined) throw new Error('/proc/meminfo has no total and available memory');
      const cache = isGuest ? 0 : parseZfsReclaimable(read('/proc/spl/kstat/zfs/arcstats'), total - available);
      const used = Math.max(0, total - available - cache);
      return [
        { metric: usage, value: used },
        { metric: utilization, value: used / total },
      ];
    };
  },
};
