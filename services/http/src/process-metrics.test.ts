import { setTimeout as sleep } from 'node:timers/promises';
import { Registry } from 'prom-client';
import { it } from 'vitest';
import { eventually } from '../../../test/support/eventually.ts';
import { monitorDelays } from './process-metrics.ts';

it('measures how late timers run while the event loop is blocked', async () => {
  const registry = new Registry();
  const intervalMs = 20;
  const blockedMs = 200;
  monitorDelays(registry, intervalMs);
  const longestDelay = async () => {
    const text = await registry.metrics();
    return Number(/^nodejs_eventloop_lag_max_seconds (\S+)$/m.exec(text)?.[1]) * 1_000;
  };
  // Repeated, because Node.js does not record the first interval after a scrape.
  await eventually('the delay was measured', async () => {
    const startMs = performance.now();
    while (performance.now() < startMs + blockedMs);
    await sleep(intervalMs);
    return (await longestDelay()) > blockedMs / 2;
  });
});
