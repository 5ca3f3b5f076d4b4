/** The counters of /metrics/network, as a Prometheus behind a load balancer gets them. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';

interface Point {
  readonly atMs: number;
  readonly value: number | undefined;
}

/** An idle machine of the fleet has four CPUs, so this counter rises by almost 4 a second. */
const idleTime = /^system_cpu_time_seconds_total\{node="host-1",.*cpu_mode="idle"\} (.*)$/m;

function scrape(fleet: Fleet, server: string): Point {
  const page = [...(fleet.machine(server).node.metricsPort?.streamedExposition?.pieces('prometheus') ?? [])].join('');
  const text = idleTime.exec(page)?.[1];
  return { atMs: fleet.nowMs, value: text === undefined ? undefined : Number(text) };
}

/** Scrapes a random one of these nodes at each interval, and returns the growing list of results. */
function scrapeInTurns(fleet: Fleet, servers: readonly string[], interval: `${number}s`): Point[] {
  const points: Point[] = [];
  fleet.every(interval, () => points.push(scrape(fleet, servers[Math.floor(fleet.random() * servers.length)] ?? '')));
  return points;
}

/** Returns the rate between each two consecutive values. */
function ratesOf(points: readonly Point[]): number[] {
  const known = points.flatMap(({ atMs, value }) => (value === undefined ? [] : { atMs, value }));
  return known.slice(1).map(({ atMs, value }, i) => (1_000 * (value - known[i]!.value)) / (atMs - known[i]!.atMs));
}

const uneven = (points: readonly Point[]): number[] => ratesOf(points).filter((rate) => Math.abs(rate - 4) > 0.2);

it.each(['5s', '60s'] as const)('every scrape at %s has an even rate, whichever node answers', async (interval) => {
  const fleet = await Fleet.start({ machines: hosts(4), warmUp: '3m' });
  const points = scrapeInTurns(fleet, ['host-1', 'host-2', 'host-3', 'host-4'], interval);
  await fleet.run('6m');
  expect(points.filter(({ value }) => value === undefined)).toEqual([]);
  expect(uneven(points)).toEqual([]);
});

it('a restart of the measured node is one reset to zero, and its death ends the series after the delay', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '3m' });
  const points = scrapeInTurns(fleet, ['host-2', 'host-3'], '5s');
  await fleet.run('1m');
  fleet.machine('host-1').node.kill();
  await fleet.run('4m');
  expect(uneven(points)).toEqual([expect.toSatisfy((rate: number) => rate < 0)]);
  expect(Math.min(...points.map(({ value }) => value ?? Infinity))).toBeLessThan(4 * 10);

  fleet.machine('host-1').cutPower();
  await fleet.run('90s');
  expect(scrape(fleet, 'host-2').value).toBeUndefined();
});

it('the counters of a node that stops are served up to its last sample', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m' });
  const points = scrapeInTurns(fleet, ['host-2', 'host-3'], '15s');
  await fleet.run('2m');
  const last = Number(idleTime.exec(await fleet.metrics('host-1'))?.[1]);
  fleet.machine('host-1').node.stop();
  await fleet.run('3m');
  expect(points.findLast(({ value }) => value !== undefined)?.value).toBeGreaterThan(last - 4 * 20);
  expect([points.at(-1)?.value, ratesOf(points).filter((rate) => rate < 0)]).toEqual([undefined, []]);
});

it.each([
  ['has restarted', (fleet: Fleet) => fleet.machine('host-2').node.kill()],
  ['was paused', (fleet: Fleet) => fleet.machine('host-2').node.pause('90s')],
  ['was cut off', (fleet: Fleet) => fleet.after('100s', fleet.network.isolate(['host-2']))],
])('a node that %s omits a counter until it can serve the same value as the others', async (_, disturb) => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '3m' });
  disturb(fleet);
  await fleet.run('1s');
  const pairs: Point[][] = [];
  fleet.every('3s', () => pairs.push([scrape(fleet, 'host-2'), scrape(fleet, 'host-3')]));
  await fleet.run('5m');
  const differences = pairs.map(([own, other]) => Math.abs((own?.value ?? Number.NaN) - (other?.value ?? Number.NaN)));
  expect(differences.filter((difference) => difference > 1)).toEqual([]);
  expect(differences.some(Number.isNaN)).toBe(true);
  expect(differences.at(-1)).toBeLessThan(1);
});
