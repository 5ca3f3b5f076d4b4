/** The samples of what a node stores about its own host. */
import type { StoredSelf } from '../../../services/monitor/src/core/policy/former-self.ts';
import type { StoredRuns } from '../../../services/monitor/src/host/docker/stored.ts';

const timeMs = Date.UTC(2027, 0, 15, 8);

export const storedName: StoredSelf = {
  name: 'db-1',
  former: {
    type: 'reinstalled',
    name: 'db-1',
    labels: { role: 'db' },
    rules: ['backup'],
    policy: '',
    sinceMs: timeMs,
  },
};

export const containerRuns: StoredRuns = {
  bootId: '6f1c2a4e-0d3b-4c57-9a88-1b2c3d4e5f60',
  runs: [
    {
      id: '5d'.repeat(32),
      unit: 'container shop/db',
      isOfCompose: true,
      hasPorts: true,
      exit: { atMs: timeMs, code: 137, isOutOfMemory: true },
      crashes: [{ atMs: timeMs - 60_000, code: 1, isOutOfMemory: false }],
      oomAtMs: timeMs,
      wasAskedToStop: false,
      wasKilled: false,
      isRemoved: false,
    },
  ],
};
