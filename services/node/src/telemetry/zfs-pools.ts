/**
 * Estimates how full ZFS pools are. The datasets of a pool share its free space, so `df` shows each of many datasets as
 * half empty while the pool is nearly full. Exact figures need /dev/zfs, which the sandbox of the node hides.
 */
import type { Space } from './mount-prober.js';
import type { Mount } from './proc.js';
import { gauge, type Measurement, rounding } from './reading.js';

/** Returns one share for each pool with several mounted datasets. Snapshots and volumes are not counted as used. */
export function measureZfsPools(datasets: readonly { readonly mount: Mount; readonly space: Space }[]): Measurement[] {
  const pools = new Map<string, { usedBytes: number; freeBytes: number; datasets: number }>();
  for (const { mount, space } of datasets) {
    if (mount.type !== 'zfs') continue;
    const [name = ''] = mount.source.split('/');
    const pool = pools.get(name) ?? { usedBytes: 0, freeBytes: 0, datasets: 0 };
    pool.usedBytes += (space.blocks - space.free) * space.blockBytes;
    // A dataset with a quota sees less than the free space of its pool.
    pool.freeBytes = Math.max(pool.freeBytes, space.available * space.blockBytes);
    pool.datasets += 1;
    pools.set(name, pool);
  }
  return [...pools]
    .filter(([, { datasets: count, usedBytes }]) => count > 1 && usedBytes > 0)
    .map(([pool, { usedBytes, freeBytes }]) => ({
      metric: gauge('starling.zfs.pool.utilization', '1', rounding.thousandth, { pool }),
      value: usedBytes / (usedBytes + freeBytes),
    }));
}
