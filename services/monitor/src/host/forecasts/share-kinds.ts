/** The utilization metrics that get a forecast, and the series `starling.time_left` that belongs to each of them. */
import { type MetricDefinition, metricIdOf } from '@starling/gossip/format';

export interface ShareKind {
  /** Returns the resource's name for the sentence "... will run out", such as `space on /data`. */
  readonly resource: (attributes: MetricDefinition['attributes']) => string;
  /** Returns the name for the sentence "... will be full", such as `/data`, if the resource is the space of a volume. */
  readonly volume?: (attributes: MetricDefinition['attributes']) => string;
  /**
   * The range of utilization in which a "will run out" warning may begin. Below the range, growth is normal. Above it,
   * the ordinary threshold alert fires instead.
   */
  readonly from: number;
  readonly until: number;
  /**
   * Replaces `from` shortly after a boot. The value is higher, because growth is normal while services are still
   * filling their memory.
   */
  readonly fromAfterBoot?: number;
  /** True for the space or the inodes of a disk. A backup or a copy fills a disk just as a fault does, and then ends. */
  readonly isDisk?: true;
}

export const timeLeftMetric = 'starling.time_left';
export const mountpoint = 'system.filesystem.mountpoint';
const disk = { from: 0.7, until: 0.9, isDisk: true } as const;

/** The utilization metrics that get a forecast, by metric name. */
export const shareKinds: ReadonlyMap<string, ShareKind> = new Map(
  Object.entries<ShareKind>({
    'system.memory.utilization': { resource: () => 'memory', from: 0.6, fromAfterBoot: 0.85, until: 0.95 },
    'starling.swap.shortage_ratio': { resource: () => 'swap space', from: 0.6, until: 0.9 },
    'system.filesystem.utilization': {
      resource: (attributes) => `space on ${attributes[mountpoint]}`,
      volume: (attributes) => attributes[mountpoint] ?? '',
      ...disk,
    },
    'starling.filesystem.inode.utilization': {
      resource: (attributes) => `inodes on ${attributes[mountpoint]}`,
      ...disk,
    },
    'starling.zfs.pool.utilization': {
      resource: ({ pool }) => `space in ZFS pool ${pool}`,
      volume: ({ pool }) => `ZFS pool ${pool}`,
      ...disk,
    },
    'starling.kernel.limit.utilization': { resource: ({ limit = '' }) => limit, from: 0.6, until: 0.9 },
    'starling.process.limit.utilization': {
      resource: ({ limit, process }) => `${limit} of ${process}`,
      from: 0.6,
      until: 0.95,
    },
  }),
);

/** Returns the id of the series that tells how long a resource will last, or undefined for a metric without a forecast. */
export function timeLeftIdOf({ name, attributes }: Pick<MetricDefinition, 'name' | 'attributes'>): string | undefined {
  const resource = shareKinds.get(name)?.resource(attributes);
  return resource === undefined ? undefined : metricIdOf(timeLeftMetric, { resource });
}
