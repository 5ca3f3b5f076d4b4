import { expect, it } from 'vitest';
import { type ReadinessFacts, readinessOf } from './readiness.ts';

const healthy: ReadinessFacts = {
  notAfterMs: 2_000,
  requestWaitsFor: null,
  wallMs: 2_000,
  isApiOpen: true,
  sequence: 1,
  cutOffSince: null,
};

it('a node is ready when it can serve requests', () => {
  expect(readinessOf(healthy)).toEqual({ ready: true, reason: '' });
});

it('a node that is cut off is ready, and states that it is cut off', () => {
  expect(readinessOf({ ...healthy, cutOffSince: '2026-12-18T14:22:05.000Z' })).toEqual({
    ready: true,
    reason: 'cut off since 2026-12-18T14:22:05.000Z: no connection to any other node',
  });
});

it('a node whose certificate cannot be renewed yet is ready, and states why', () => {
  expect(readinessOf({ ...healthy, requestWaitsFor: 'nobody has approved it' })).toEqual({
    ready: true,
    reason: 'the certificate cannot be renewed yet: nobody has approved it',
  });
});

it.each<[Partial<ReadinessFacts>, string]>([
  [{ notAfterMs: null }, 'this node has no certificate yet'],
  [
    { notAfterMs: null, requestWaitsFor: 'nobody has approved it' },
    'this node has no certificate yet: nobody has approved it',
  ],
  [{ wallMs: 2_001 }, 'the certificate of this node expired at 1970-01-01T00:00:02.000Z'],
  [{ isApiOpen: false }, 'the API is not listening yet'],
  [{ sequence: 0 }, 'this node has not published its first record yet'],
])('a node is not ready with %j', (changes, reason) => {
  expect(readinessOf({ ...healthy, ...changes })).toEqual({ ready: false, reason });
});
