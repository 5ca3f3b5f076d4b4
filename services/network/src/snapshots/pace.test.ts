import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { untilNextSnapshotMs } from './pace.ts';

it.each([
  [15_000, 3],
  [60_000, 12],
])('at an interval of %i ms, the snapshots of 1,000 members fill %i slots evenly', (intervalMs, count) => {
  const ids = Array.from({ length: 1_000 }, (_, i) => createHash('sha256').update(String(i)).digest('hex'));
  const slots = Map.groupBy(ids, (id) => untilNextSnapshotMs(id, 1_800_000_000_123, intervalMs));
  expect(slots.size).toBe(count);
  for (const { length } of slots.values()) expect(length).toBeLessThan(1_300 / count);
});
