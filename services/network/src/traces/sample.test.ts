import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { isReporter, traceIntervalMs } from './sample.ts';

const idsOf = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => createHash('sha256').update(String(index)).digest('hex'));
const reportersOf = (count: number, trace: number): string[] =>
  idsOf(count).filter((id) => isReporter(id, trace, count));

it('all nodes of a small network report, and about 50 changing nodes of a large network', () => {
  expect(reportersOf(50, 4_711)).toHaveLength(50);
  const first = reportersOf(2_000, 4_711);
  expect(first.length).toSatisfy((count: number) => count > 30 && count < 70);
  expect(reportersOf(2_000, 9_000_000).filter((id) => first.includes(id))).toEqual([]);
  expect([2, 50, 2_000].map(traceIntervalMs)).toEqual([5_000, 20_000, 20_000]);
});
