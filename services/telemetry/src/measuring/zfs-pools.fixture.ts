import type { measureZfsPools } from './zfs-pools.ts';

/** Each dataset uses 60 GiB. */
export function datasetsOf(freeGibibytes: readonly number[]): Parameters<typeof measureZfsPools>[0] {
  return freeGibibytes.map((free, i) => ({
    mount: {
      device: `0:${i}`,
      root: '/',
      options: 'rw',
      mountpoint: `/${i}`,
      type: 'zfs',
      source: `tank/${i}`,
      isReadOnly: false,
    },
    space: { blockBytes: 2 ** 30, blocks: 60 + free, free, available: free, inodes: 9, freeInodes: 8 },
  }));
}
