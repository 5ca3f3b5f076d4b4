import { expect } from 'vitest';
import { Fleet, incident } from './fleet/fleet.js';
import { scrape, untilInterval } from './fleet/quiet.js';

incident(
  'a network is quiet beside a gateway without a page, reports a full disk, and measures often for a reader',
  async () => {
    const fleet = await Fleet.start({ hosts: 3, rules: { 'filesystem-full': { above: 0.99, critical: 0.995 } } });
    await untilInterval(fleet, 15);

    // The second scrape shows a later sample, although none was due.
    const host = fleet.host(3);
    const published = () => scrape(host, 'starling_records_merged_total', 'own');
    const before = await published();
    await expect.poll(published, { interval: 1_100, timeout: 14_000 }).toBeGreaterThan(before + 1);
    expect(await scrape(host, 'starling_sample_interval_seconds')).toBe(15);

    await fleet.host(2).fillDisk();
    await fleet.untilMessage(/^host-2: \/srv is [\d.]+ % full/);
    const liveSamples = () => scrape(fleet.host(1), 'starling_records_merged_total', 'live');
    expect(await scrape(host, 'starling_sample_interval_seconds')).toBe(15);
    const liveBefore = await liveSamples();
    const readAndCount = () => fleet.view().then(liveSamples);
    await expect.poll(readAndCount, { interval: 1_000, timeout: 30_000 }).toBeGreaterThan(liveBefore + 12);
    expect(await scrape(host, 'starling_sample_interval_seconds')).toBe(1.5);
  },
);
