import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { compareBadness } from './incident.ts';

it('a fault is worse than the requested stop that repairs it, in either order', () => {
  const fault = findingOf('a', 'check-down:shop');
  const stop = { ...fault, suspicion: 'planned' as const };
  expect([compareBadness(fault, stop), compareBadness(stop, fault)]).toEqual([1, -1]);
});
