import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts, shop } from './rig/layouts.ts';
import { siteChecks } from './week/site.ts';

it('a killed service is announced once, and resolved once', async () => {
  const fleet = await Fleet.start(shop({ warmUp: '2m' }));
  const search = fleet.machine('search-1').service('search');

  search.kill();
  await fleet.run('1m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Critical: .*search/)]);

  search.start();
  await fleet.run('5m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Resolved: .*search/)]);
  expect(fleet.sentences()).toEqual([]);
});

it('each side of a partition resolves only the incident that it has announced', async () => {
  const fleet = await Fleet.start(shop({ warmUp: '270s', policy: { checks: siteChecks } }));
  const reconnect = fleet.network.isolate(['db-1', 'search-1']);
  await fleet.run('5m');
  // Checks that fail after the first message cause an update with the same cause.
  const titles = new Set(
    fleet.takeTexts().map((text) => text.split('\n')[0]?.replace(/\S+ is down, (?:probably )?because /, '')),
  );
  expect([...titles], fleet.describe()).toEqual(Array(2).fill(expect.stringMatching(/^Critical: zone-/)));

  reconnect();
  await fleet.run('2m');
  const ends = fleet.takeTexts().flatMap((text) => text.match(/^Resolved: [\w-]+/gm) ?? []);
  expect(ends.sort(), fleet.describe()).toEqual(['Resolved: zone-a', 'Resolved: zone-b', 'Resolved: zone-c']);
});

it('a killed database explains a check that was unreliable before, and its confirmation is no second message', async () => {
  const services = [
    [],
    [{ name: 'app', ports: [80], calls: ['host-3:5432'] }],
    [{ name: 'postgresql', ports: [5_432], lacksUnit: true }],
  ];
  const fleet = await Fleet.start({
    machines: hosts(3, (number) => ({ services: services[number - 1] ?? [] })),
    policy: { checks: { shop: 'http://host-2/', database: { url: 'tcp://host-3:5432', severity: 'warning' } } },
    warmUp: '4m',
  });
  fleet.machine('host-2').service('app').failureShare = 0.3;
  await fleet.until(() => fleet.messages.length > 0, '10m');
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: shop is unreliable/)]);

  fleet.machine('host-3').service('postgresql').kill();
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop is down, probably because .*port 5432/)]);
});

it('an outage keeps its cause when another node takes the check over', async () => {
  const services = [[{ name: 'app', ports: [80], calls: ['host-2:5432'] }], [{ name: 'postgresql', ports: [5_432] }]];
  const fleet = await Fleet.start({
    machines: hosts(6, (number) => ({ zone: `zone-${number}`, services: services[number - 1] ?? [] })),
    policy: { checks: { shop: 'http://host-1/' } },
    warmUp: '3m',
  });
  fleet.machine('host-2').service('postgresql').kill();
  await fleet.run('90s');
  const probersOfShop = async () => (await fleet.api('listChecks')).checks[0]?.places.map(({ name }) => name) ?? [];
  const probers = await probersOfShop();
  fleet.machine(probers.find((name) => name > 'host-2') ?? '').cutPower();
  await fleet.run('45s');
  expect(await probersOfShop()).not.toEqual(probers);
  expect(fleet.findings().find(({ cause }) => cause === 'check-down')?.role, fleet.describe()).toBe('affected');
});
