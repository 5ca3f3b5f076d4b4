/**
 * Estimates how full ZFS pools are. The datasets of a pool share its free space, so `df` shows each of many datasets as
 * half empty while the pool is nearly full. Exact figures need /dev/zfs, which the sandbox of the node hides.
 */
import { groupBy } from '@starling/contract';
import { metricId } from '@starling/gossip';
import type { Mount } from '../machine/mount-table.ts';
import type { Space } from '../machine/host.ts';
import { gauge, type Measurement, rounding } from './reading.ts';

/** The datasets are measured one after another, so their figures for the free space of one pool differ a little. */
const tolerance = { share: 0.01, bytes: 64 * 1_024 * 1_024 } as const;

interface Dataset {
  readonly mount: Mount;
  readonly space: Space;
}

export interface PoolMeasurement extends Measurement {
  /** The datasets whose free space is the free space of the pool. */
  readonly members: readonly Mount[];
}

/**
 * Returns one share for each pool in which several datasets report the largest free space. A figure that only one dataset
 * reports may be the rest of its quota. Snapshots and volumes are not counted as used.
 */
export function measureZfsPools(datasets: readonly Dataset[]): PoolMeasurement[] {
  const pools = groupBy(
    datasets.filter(({ mount }) => mount.type === 'zfs'),
    ({ mount }) => mount.source.split('/')[0] ?? '',
  );
  // A dataset with a quota sees less than the free space of its pool.
  const freeBytesOf = ({ space }: Dataset): number => space.available * space.blockBytes;
  return [...pools].flatMap(([pool, all]): PoolMeasurement[] => {
    const usedBytes = all.reduce((sum, { space }) => sum + (space.blocks - space.free) * space.blockBytes, 0);
    const largest = Math.max(...all.map(freeBytesOf));
    const members = all
      .filter((dataset) => largest - freeBytesOf(dataset) <= Math.max(tolerance.bytes, tolerance.share * largest))
      .map(({ mount }) => mount);
    if (members.length < 2 || usedBytes <= 0) return [];
    const metric = gauge('starling.zfs.pool.utilization', '1', rounding.thousandth, { pool });
    return [{ metric, value: usedBytes / (usedBytes + largest), members }];
  });
}

/** Marks the measurements of a dataset that fills up with its pool, so that a full pool is one alert. */
export function asPartOfPool(
  measurements: Measurement[],
  mount: Mount,
  pools: readonly PoolMeasurement[],
): Measurement[] {
  const pool = pools.find(({ members }) => members.includes(mount));
  if (pool === undefined) return measurements;
  const facts = { partOf: metricId(pool.metric) };
  return measurements.map((measurement) => ({ ...measurement, facts }));
}
