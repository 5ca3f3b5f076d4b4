import { expect, it } from 'vitest';
import type { KnownSites } from './attribution.ts';
import { type Counter, noCounts, stepMs } from './counts.ts';
import { OwnCounters } from './own-counters.ts';
import type { Router } from './router.ts';

it.each([
  ['fails', { name: 'blog', sites: ['blog'] }],
  ['is left out', null],
])("a small site that %s excuses its own share of a router's errors, and no more", (_, blog) => {
  const unserved = new Set<string>();
  const sites = {
    unserved,
    leavesSitesOut: blog === null,
    attribute: (_router: Router, { isOfRouter }: Counter) =>
      isOfRouter ? { name: 'router', sites: [], isOfRouter } : blog,
    has: () => true,
    isFailing: (site: string) => unserved.has(site),
    isClosed: () => false,
    isUnproven: () => false,
  } as unknown as KnownSites;
  const own = new OwnCounters([]);
  let nowMs = 1_800_000_000_000;
  const hasAlarmAfter = (toBlog: number, failed: number): boolean => {
    const counters = [
      { key: 'blog', backend: 'blog', slowAfterMs: 0, counts: { ...noCounts(), requests: toBlog } },
      { key: 'router', isOfRouter: true, slowAfterMs: 0, counts: { ...noCounts(), requests: 300, failed } },
    ];
    const readings = [{ router: { name: 'traefik' } as Router, counters, seconds: 30 }];
    for (let step = 0; step < 20; step++)
      own.step(readings, { nowMs: (nowMs += stepMs), sites, criticalShare: 0.5, others: () => [] });
    return own.all.some(({ judge }) => judge.alarm !== null);
  };
  expect(hasAlarmAfter(20, 0)).toBe(false);
  if (blog !== null) unserved.add('blog');
  expect(hasAlarmAfter(0, 30)).toBe(false);
  expect(hasAlarmAfter(0, 80)).toBe(true);
});
