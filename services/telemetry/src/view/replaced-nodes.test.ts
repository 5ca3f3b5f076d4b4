import { expect, it } from 'vitest';
import { createView, other, self, third } from '../../../../test/support/network-view.js';

it('a restarted node replaces a namesake that died before its first start, but none that ran at the same time', () => {
  const hourMs = 3_600_000;
  const { now, core, view, apply } = createView({ firstStartedAtMs: createView().now.wallMs - hourMs });
  const descriptor = { name: 'db-1', version: '1', labels: {}, metrics: [], slowMetrics: [] };
  apply(core.merge({ origin: self, via: null, sequence: 1, descriptor }, now.monotonicMs));
  for (const [origin, ageMs] of [
    [other, 90_000],
    [third, 2 * hourMs],
  ] as const)
    apply(core.merge({ origin, via: origin, sequence: 1, descriptor, ageMs }, now.monotonicMs), {
      type: 'member-changed',
      origin,
      state: 'failed',
      previous: 'suspect',
      incarnation: 1,
    });
  now.monotonicMs += 60_000;
  expect(view.replacedOrRemoved()).toEqual([third]);
});
