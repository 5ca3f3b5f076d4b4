/** A day's charts of the share of failed requests, from the store of a real node. */
import type { SeriesResponse } from '@starling/contract';
import { timeDoor } from '../doors.mjs';
import type { RealNode } from '../scale/real-node.mjs';
import { storeDay } from '../stored-day.ts';
import { startLoneNode } from './lone-node.ts';

const metric = 'bench_requests_total';
const share = 'status=5*';
const statuses = ['200', '400', '404', '500'];

export async function timeShareCharts(routes: number): Promise<object[]> {
  await using stack = new AsyncDisposableStack();
  const node = await startLoneNode(stack, async (_, dataDir) => {
    await storeDay(dataDir, countRequests(routes));
    return {};
  });
  const doors = ['none', 'route'].map((by) => ({
    name: `GET /v1/series/values?share=${share}&by=${by}&from=24h`,
    open: () => readChart(node, by),
  }));
  return await Array.fromAsync(doors, (door) => timeDoor(door, { node }));
}

/** Returns a function that adds the requests of one minute, and returns the totals. All statuses are equally frequent. */
function countRequests(routes: number): Parameters<typeof storeDay>[1] {
  const readings = Array.from({ length: routes }, (_, route) => `/api/orders/step-${route}`).flatMap((route) =>
    statuses.map((status) => ({
      metric: { name: metric, attributes: { route, status }, unit: '', type: 'counter' as const, exponent: 0 },
      value: 0,
      source: 'bench',
    })),
  );
  return () => {
    for (const reading of readings) reading.value += 500 + Math.round(100 * Math.random());
    return readings;
  };
}

async function readChart(node: RealNode, by: string): Promise<void> {
  const body = await node.get(`/v1/series/values?${new URLSearchParams({ metric, share, by, from: '24h' })}`);
  const chart = JSON.parse(body) as SeriesResponse | null;
  const values = chart?.lines[0]?.values.filter((value) => value !== null) ?? [];
  const isRight = values.length > 0 && values.every((value) => Math.abs(value - 1 / statuses.length) < 0.05);
  if (!isRight) throw new Error(`the chart does not show the share: ${String(body).slice(0, 200)}`);
}
