/** A node that returns in the middle of an incident. */
import { expect, it } from 'vitest';
import { expectRightAnswers } from './expect.ts';

it('an incident that a stalling node has adopted gains no victim after its end', async () => {
  const texts = await expectRightAnswers({
    seed: 1_770_010,
    parts: ['replica', 'cache', 'fallback-list', 'script', 'worker'],
    steps: [
      { at: 10, act: 'silence', on: 'host-3' },
      { at: 15, act: 'crash', on: 'host-3/app' },
      { at: 107, act: 'maintenance', on: 'host-1/memcached', until: 179 },
      { at: 113, act: 'scan-ports', on: 'host-1', until: 118 },
      { at: 125, act: 'power-cut', on: 'host-2', until: 270 },
    ],
    end: 480,
    circumstance: 'stalled',
  });
  expect(texts).toContainEqual(expect.stringMatching(/^Resolved: host-2 is back/));
});
