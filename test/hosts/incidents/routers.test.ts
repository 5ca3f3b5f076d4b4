import { expect, onTestFinished } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { incident } from './fleet/fleet.ts';
import type { Host } from './fleet/host.ts';
import { Internet } from './fleet/internet.ts';

incident('neighbours meet behind real routers, and shops with equal ranges at one carrier stay apart', async () => {
  const internet = await Internet.open();
  onTestFinished(() => internet.close());
  await internet.startSeeds();
  const carrier = await internet.addRouter({ range: '100.64.0', numbers: [100] });
  const places = [
    { name: 'north', numbers: [11, 12], router: { range: '192.168.1', numbers: [1], outer: carrier } },
    { name: 'south', numbers: [21, 22], router: { range: '192.168.1', numbers: [2], outer: carrier } },
    { name: 'cloud', numbers: [31, 32], router: { range: '10.0.0', numbers: [31, 32], isOneToOne: true } },
  ];
  const pairs: Host[][] = [];
  for (const { name, numbers, router } of places) {
    const lan = await internet.addRouter(router);
    const pair: Host[] = [];
    for (const number of numbers) pair.push(await internet.startHost(`${name}-${number}`, lan, number));
    pairs.push(pair);
  }

  for (const pair of pairs)
    for (const host of pair) {
      const wanted = [...pair.filter((other) => other !== host).map(({ name }) => name), 'seed-1', 'seed-2']
        .sort()
        .join();
      let peers = '';
      const hasPeers = async () => (peers = (await internet.peersOf(host)).join()) === wanted || null;
      await eventually(() => `${host.name} has the peers ${wanted}, and not ${peers}`, hasPeers, 120_000, 500);
    }

  expect(await internet.strayPackets()).toBe(0);
  // The dial of a stranger's address in the host's own range would leave an entry in the table of neighbours.
  for (const pair of pairs)
    for (const host of pair) {
      const known = (await host.namespace.run('ip -4 neighbour')).match(/^\S+/gm) ?? [];
      const strangers = known.filter((ip) => !ip.endsWith('.254') && !pair.some(({ address }) => address === ip));
      expect(strangers, host.name).toEqual([]);
    }
});
