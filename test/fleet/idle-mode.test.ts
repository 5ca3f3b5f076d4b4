/** A network that nobody looks at saves CPU time, and still reports every fault. */
import { expect } from 'vitest';
import { sumOfMetric } from '../support/exposition.ts';
import type { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';
import { story } from './rig/story.ts';

async function scrape(fleet: Fleet, from: string, name: string, labels = ''): Promise<number> {
  return sumOfMetric(await fleet.metrics(from), name, labels);
}

const intervalOf = (fleet: Fleet, from: string): Promise<number> =>
  scrape(fleet, from, 'starling_sample_interval_seconds');

story(
  'an idle network reports a full disk and a power cut, and measures often for a reader',
  { machines: hosts(3), warmUp: '3m' },
  async ({ fleet, expectMessages }) => {
    for (const { name } of fleet.machines) expect(await intervalOf(fleet, name)).toBe(15);

    const disk = fleet.machine('host-2').mount('/srv');
    disk.usedBytes = disk.sizeBytes;
    await expectMessages([/\/srv on host-2 is (?:nearly )?full/], '1m');
    expect(await intervalOf(fleet, 'host-3')).toBe(15);
    fleet.machine('host-2').cutPower();
    await expectMessages([/host-2 is missing because it stopped answering/], '30s');

    const liveSamples = (): Promise<number> => scrape(fleet, 'host-1', 'starling_records_merged_total', 'live');
    const liveBefore = await liveSamples();
    for (let reads = 0; reads < 30; reads++) await fleet.api('listNodes').then(() => fleet.run('1s'));
    expect(await liveSamples()).toBeGreaterThan(liveBefore + 12);
    expect(await intervalOf(fleet, 'host-3')).toBe(1.5);
  },
);

story(
  'a scrape gets even rates and the last measurement, and publishes nothing',
  { machines: hosts(2), warmUp: '3m' },
  async ({ fleet }) => {
    await fleet.until(() => fleet.machine('host-1').wallMs() % 60_000 < 3_000);
    const pages: string[] = [];
    while (pages.length < 7) pages.push(await fleet.run('7s').then(() => fleet.metrics('host-1')));
    const increasesOf = (name: string, labels = ''): number[] =>
      pages.slice(1).map((page, i) => sumOfMetric(page, name, labels) - sumOfMetric(pages[i]!, name, labels));

    const cpuSeconds = increasesOf('system_cpu_time_seconds_total');
    expect(Math.min(...cpuSeconds) / Math.max(...cpuSeconds)).toBeGreaterThan(0.99);
    expect(increasesOf('system_uptime_seconds').filter((seconds) => seconds > 0)).toHaveLength(3);
    expect(increasesOf('starling_records_merged_total', 'own')).toEqual([0, 0, 0, 0, 0, 0]);
  },
);

const check = (index: number) => [`site-${index}`, { url: `http://host-1/${index}`, every: '10s' }] as const;

story(
  'a network with ten passing checks becomes idle',
  {
    machines: hosts(3, () => ({ services: [nginx] })),
    policy: { checks: Object.fromEntries(Array.from({ length: 10 }, (_, index) => check(index))) },
    warmUp: '3m',
  },
  async ({ fleet }) => {
    for (const { name } of fleet.machines) expect(await intervalOf(fleet, name)).toBe(15);
    expect(await scrape(fleet, 'host-2', 'starling_check_up')).toBe(10);
    expect(fleet.messages).toEqual([]);
  },
);

story(
  'a calm machine has an unbroken chart, and its notable changes and the time of its death are known',
  { machines: hosts(3), warmUp: '5m' },
  async ({ fleet }) => {
    const machine = fleet.machine('host-3');
    const read = { from: 'host-1', isHealthCheck: true };
    const sequence = async () =>
      (await fleet.api('listNodes', read)).nodes.find(({ name }) => name === 'host-3')!.sequence;
    const before = await sequence();
    await fleet.run('4m');
    expect((await sequence()) - before).toBeLessThanOrEqual(8);

    const metric = 'system.memory.utilization';
    const chart = async () => {
      const query = { metric, from: '4m', step: '5s' };
      return (await fleet.api('getHistory', { ...read, query })).series.find(
        ({ node }) => node === machine.node.key.id,
      )!;
    };
    expect((await chart()).means.slice(0, -13)).not.toContain(null);

    machine.install({ name: 'hog', program: 'hog', uid: 1_000, memoryBytes: 4e9, ports: [] }).start();
    await fleet.run('17s');
    expect((await chart()).means.filter((mean) => mean !== null).at(-1)).toBeGreaterThan(0.5);

    // The machine dies just before its next sample is due.
    await fleet.run('1m');
    await fleet.until(() => fleet.machine('host-1').wallMs() % 60_000 > 57_000);
    machine.cutPower();
    const diedAtMs = fleet.machine('host-1').wallMs();
    await fleet.run('12s');
    const dead = (await fleet.api('listNodes', read)).nodes.find(({ name }) => name === 'host-3')!;
    expect(dead.state).toBe('failed');
    expect(diedAtMs - Date.parse(dead.missingSince ?? '')).toBeLessThan(15_000);
  },
);
