/** The content of the sample of `requests.json`: one site with an open alarm. */
import type { SavedCounter } from '../../../services/monitor/src/traffic/requests/saved-counters.ts';

const sinceMs = 1_800_000_000_000;
const calm = {
  score: 0,
  isOpen: false,
  sinceMs: 0,
  run: { requests: 0, bad: 0 },
  excused: 0,
  usual: { requests: 9_000.5, bad: 18 },
};

export const savedCounters: readonly SavedCounter[] = [
  {
    key: 'nginx /var/log/nginx/access.log',
    name: 'shop.example',
    sites: ['shop.example'],
    unit: 'nginx.service',
    slowAfterMs: 0,
    memory: {
      failed: { ...calm, score: 20, isOpen: true, sinceMs, run: { requests: 455, bad: 83 } },
      left: calm,
      slow: calm,
      hasLearned: true,
      isCritical: false,
      goodRate: 2.9,
      countedAtMs: sinceMs + 150_000,
    },
  },
];
