/** What an idle shop costs on a metered line: twelve shops of one host behind real routers, and two public seeds. Needs root. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Internet } from '../hosts/incidents/fleet/internet.ts';
import { canMakeNamespaces } from '../hosts/incidents/fleet/namespace.ts';

const settlingMs = 90_000;

/**
 * @param {{ minutes: number, quick: boolean }} options
 * @returns {Promise<import('./verdict.mjs').Figure[]>}
 */
export async function measure({ minutes, quick }) {
  if (!canMakeNamespaces) {
    process.stdout.write('  skipped: this part needs root, iproute2, nftables, util-linux and e2fsprogs\n');
    return [];
  }
  const internet = await Internet.open();
  try {
    await internet.startSeeds();
    const shops = [];
    for (let number = 1; number <= (quick ? 2 : 12); number++) {
      const router = await internet.addRouter({ range: '192.168.1', numbers: [100 + number] });
      shops.push({ router, host: await internet.startHost(`shop-${number}`, router, 10 + number) });
    }
    await sleep(quick ? 10_000 : settlingMs);
    const readBytes = () => Promise.all(shops.map(({ router }) => internet.uplinkBytes(router)));
    const before = await readBytes();
    const seconds = quick ? 5 : 60 * minutes;
    await sleep(1_000 * seconds);
    const megabytesPerDay = (await readBytes()).map((bytes, i) => (0.0864 * (bytes - before[i])) / seconds);
    // A request wakes the nodes, so the connections are checked only after the measurement.
    for (const { host } of shops)
      if ((await internet.peersOf(host)).length !== 2) throw new Error(`${host.name} is not connected to both seeds.`);
    return [
      {
        name: `uplink of an idle shop among ${shops.length}, with IP headers and in both directions`,
        value: megabytesPerDay.reduce((sum, value) => sum + value) / shops.length,
        unit: 'MB a day',
        atMost: 60,
        from: `${Math.min(...megabytesPerDay).toFixed(0)} to ${Math.max(...megabytesPerDay).toFixed(0)} in ${seconds} s`,
      },
      {
        name: 'packets to private addresses on the internet',
        value: await internet.strayPackets(),
        unit: 'packets',
        atMost: 0,
        isRequired: true,
      },
    ];
  } finally {
    await internet.close();
  }
}
