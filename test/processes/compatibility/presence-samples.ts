/** The stall and the forgotten machine that samples.ts stores. */
import type { FormerNode } from '../../../services/telemetry/src/past/copies/former-nodes.ts';

const timeMs = Date.UTC(2027, 0, 15, 8);

export const stalls = [{ atMs: timeMs, durationMs: 4_200 }];

export const formerNode: FormerNode = {
  id: 'ab'.repeat(32),
  name: 'web-2',
  version: '0.10.0',
  labels: { zone: 'a' },
  incarnation: 3,
  fromMs: timeMs - 3_600_000,
  forgottenAtMs: timeMs,
  isRetired: false,
  outages: [{ type: 'lost', sinceMs: timeMs - 600_000, untilMs: timeMs }],
};
