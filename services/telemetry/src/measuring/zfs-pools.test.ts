import { expect, it } from 'vitest';
import { ConditionMonitor } from '@starling/monitor/core/rules/condition-monitor';
import { defaultRules } from '@starling/monitor/core/rules/rules';
import { gauge, rounding } from './reading.ts';
import { asPartOfPool, measureZfsPools } from './zfs-pools.ts';

/** Each dataset uses 60 GiB. */
function datasetsOf(freeGibibytes: readonly number[]): Parameters<typeof measureZfsPools>[0] {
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

const sharesOf = (freeGibibytes: readonly number[]): unknown[] =>
  measureZfsPools(datasetsOf(freeGibibytes)).map(({ value }) => value);

it('a pool has no share while each dataset reports the rest of its own quota', () => {
  expect(sharesOf([15, 10, 12])).toEqual([]);
});

it('a pool has a share when its free space limits two datasets', () => {
  expect(sharesOf([20, 3, 19.9])).toEqual([0.9]);
});

it('a pool with 30 datasets fills and empties as one condition, also after a restart, and a full quota is another', () => {
  let monitor = new ConditionMonitor(defaultRules);
  let nowMs = 0;
  const published = new Set<string>();
  const measure = (free: number): void => {
    const datasets = datasetsOf([...Array<number>(30).fill(free), 0.1]);
    const pools = measureZfsPools(datasets);
    const shares = datasets.flatMap(({ mount, space }) => {
      const attributes = { 'system.filesystem.mountpoint': mount.mountpoint };
      const metric = gauge('system.filesystem.utilization', '1', rounding.thousandth, attributes);
      return asPartOfPool([{ metric, value: 60 / space.blocks }], mount, pools);
    });
    const readings = [...shares, ...pools].map((reading) => ({ ...reading, value: reading.value ?? undefined }));
    for (let round = 0; round < 20; round++) {
      nowMs += 30_000;
      const { current = [] } = monitor.update(readings, true, { monotonicMs: nowMs, wallMs: nowMs }) ?? {};
      for (const { id } of current) published.add(id);
    }
  };
  for (const free of [500, 100, 5, 1]) measure(free);
  monitor = new ConditionMonitor(defaultRules, { saved: monitor.save() });
  for (const free of [1, 500]) measure(free);
  expect([...published]).toEqual(['filesystem-full:/30', 'zfs-pool-full:tank']);
});
