import type { Collector } from '../collector.ts';
import { Increase } from '../counters.ts';
import { parseField, parseMemory, parseZfsReclaimable } from '../../machine/proc.ts';
import { counter, gauge, type Measurement, rounding } from '../reading.ts';

const utilization = gauge('system.paging.utilization', '1', rounding.thousandth);
const shortage = gauge('starling.swap.shortage_ratio', '1', rounding.thousandth);
const thrashed = counter('starling.swap.thrashed_pages', '{page}', rounding.whole);
/** While more than this share of the memory is available, a full swap area only holds pages that nobody needs. */
const plentyAvailable = 0.1;

export const swap: Collector = {
  name: 'swap',
  description: 'Used share of the swap space, and thrashing on kernels without pressure figures',
  speed: 'slow',
  open: ({ read }) => {
    const pagesIn = new Increase();
    const pagesOut = new Increase();
    let thrashedPages = 0;
    return (): Measurement[] => {
      const { total = 0, available = 0, swapTotal = 0, swapUsed = 0 } = parseMemory(read('/proc/meminfo'));
      if (swapTotal === 0) return [];
      const share = Math.max(0, swapUsed / swapTotal);
      const cache = parseZfsReclaimable(read('/proc/spl/kstat/zfs/arcstats'), total - available);
      const shares: Measurement[] = [
        { metric: utilization, value: share },
        { metric: shortage, value: available + cache < plentyAvailable * total ? share : 0, rank: 'local' },
      ];
      // Where the kernel tells how long processes waited for memory, that figure shows thrashing more exactly.
      if (read('/proc/pressure/memory') !== '') return shares;
      const vmstat = read('/proc/vmstat');
      // Paging in one direction alone is harmless: idle pages leave, or a program wakes up.
      thrashedPages += Math.min(
        pagesIn.next(parseField(vmstat, 'pswpin')),
        pagesOut.next(parseField(vmstat, 'pswpout')),
      );
      return [...shares, { metric: thrashed, value: thrashedPages, rank: 'local' }];
    };
  },
};
