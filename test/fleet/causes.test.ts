/** One fault under a shop is one message, which names the cause. shop-faults.ts has the faults and their judge. */
import { expect, it } from 'vitest';
import { expectOneMessageEach, firstSeed, otherFaults, shopFaults, wideFaults } from './shop-faults.ts';
import { Fleet } from './rig/fleet.ts';
import { application, redis, hosts, nginx } from './rig/layouts.ts';

it.each([...shopFaults, ...otherFaults, ...wideFaults].map((fault, i) => [fault.name, fault, firstSeed + i] as const))(
  'one message has the cause, the victims and the changes if %s',
  (_name, fault, seed) => expectOneMessageEach([fault], seed),
);

it('the reboot of a checked machine is no message, and a service that does not return gets its own', async () => {
  const machines = hosts(3, (number) => (number === 3 ? { services: [nginx] } : {}));
  const checks = {
    name: 'http://host-3/',
    address: 'http://10.78.0.3/',
    field: { url: 'http://www/', machine: 'host-3' },
  };
  const fleet = await Fleet.start({ machines, aliases: { www: 'host-3' }, policy: { checks }, warmUp: '1m' });
  const server = fleet.machine('host-3');

  server.reboot('2m');
  await fleet.run('2m');
  expect(
    fleet
      .findings()
      .map(({ role, isQuiet }) => [role, isQuiet])
      .sort(),
  ).toEqual([...Object.keys(checks).map(() => ['affected', true]), ['cause', true]]);
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([]);

  server.cutPower();
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: (?:\w+ is down, because )?host-3 is missing/)]);
  server.service('nginx').failureShare = 1;
  server.boot();
  await fleet.run('4m');
  expect(fleet.takeTexts()).toContainEqual(expect.stringMatching(/^Critical: .*HTTP status 500/s));
});

// With the seed 4, all probers see the recovery. With the seed 5, only one prober does.
it.each([4, 5])('an outage that follows the end of another outage at once is told at once (seed %i)', async (seed) => {
  const services = [
    { ...nginx, calls: ['host-2:8080'] },
    { ...application, calls: ['host-3:6379'] },
    { ...redis, lacksUnit: true },
  ];
  const check = (url: string, needs?: string): object => ({ url, every: '5s', timeout: '2s', needs });
  const checks = {
    shop: check('http://host-1/', 'app'),
    app: check('http://host-2:8080/', 'database'),
    database: check('tcp://host-3:6379'),
  };
  const machines = hosts(3, (number) => ({ services: services.slice(number - 1, number), isSender: number === 1 }));
  const fleet = await Fleet.start({ seed, machines, policy: { checks }, warmUp: '20s' });
  fleet.network.resolver.loss = 1;
  await fleet.until(() => fleet.messages.length > 0);
  await fleet.run('17s');
  fleet.network.resolver.loss = 0;
  await fleet.until(() => fleet.findings().length === 0);

  fleet.machine('host-3').service('redis-server').kill();
  await fleet.run('45s');
  const alerts = fleet.takeTexts().filter((text) => !text.startsWith('Resolved'));
  expect(alerts.slice(1)).toEqual([
    expect.stringMatching(
      /^Critical: shop is down.*(?:\n1\. database is down|because (?:database|port 6379 [^\n]*on host-3)).*ffected: app/s,
    ),
  ]);
});
