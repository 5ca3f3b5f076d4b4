import { expect, it } from 'vitest';
import { Leases } from './leases.ts';

const startMs = Date.UTC(2027, 0, 4);

it.each([
  { ageHours: 1, failure: 'the lease is not renewed' },
  { ageHours: 48, failure: undefined },
])(
  'a Lease that stopped $ageHours h before the start of the node gives the failure $failure',
  async ({ ageHours, failure }) => {
    const renewal = new Date(startMs - 3_600_000 * ageHours).toISOString();
    const leases = new Leases({ leaseRenewal: async () => renewal }, 'node-1');
    const probeAt = async (monotonicMs: number) =>
      (await leases.probe({ monotonicMs, wallMs: startMs + monotonicMs })).writes;
    expect(await probeAt(0)).toBeUndefined();
    expect((await probeAt(30_000))?.failure).toBe(failure);
  },
);
