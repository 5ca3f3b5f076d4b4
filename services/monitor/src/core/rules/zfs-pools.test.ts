import { expect, it } from 'vitest';
import { gauge, rounding } from '../../../../telemetry/src/measuring/reading.ts';
import { datasetsOf } from '../../../../telemetry/src/measuring/zfs-pools.fixture.ts';
import { asPartOfPool, measureZfsPools } from '../../../../telemetry/src/measuring/zfs-pools.ts';
import { ConditionMonitor } from './condition-monitor.ts';
import { defaultRules } from './rules.ts';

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
