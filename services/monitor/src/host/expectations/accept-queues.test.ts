import { expect, it } from 'vitest';
import { AcceptQueues } from './accept-queues.ts';

it.each([
  ['one sight of a short queue is no evidence', [1], false, undefined],
  ['a queue that has emptied in between is no evidence', [1, 0, 1], false, undefined],
  ['a queue in two successive scans is evidence', [1, 1], false, 0],
  ['one sight of a long queue is evidence', [40], false, 0],
  ['the queue of a frozen service is evidence', [1], true, 0],
])('%s', async (_, lengths, isFrozen, sinceMs) => {
  const queues = new AcceptQueues(() => Promise.resolve(new Map()));
  for (const [scan, waiting] of lengths.entries())
    await queues.update([{ name: '80', port: 80, waiting } as never], 5_000 * scan, () => isFrozen);

  expect(queues.waitingSinceMs('80')).toBe(sinceMs);
});
