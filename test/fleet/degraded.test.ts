import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

/** Starts three hosts that check a shop on host-3. A check needs five minutes to learn the usual duration. */
function startShop(warmUp: '1m' | '6m'): Promise<Fleet> {
  return Fleet.start({
    machines: hosts(3, (number) => (number === 3 ? { services: [{ name: 'shop', ports: [80], responseMs: 30 }] } : {})),
    policy: { checks: { shop: 'http://host-3/' } },
    warmUp,
  });
}

it('a service that becomes 20 times slower sends one message within ten minutes, and one at its end', async () => {
  const fleet = await startShop('6m');
  const service = fleet.machine('host-3').service('shop');
  service.responseMs = 600;
  await fleet.run('6m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: shop is slow[^:]*: \d+ ms instead of \d\d ms/)]);
  service.responseMs = 30;
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: /)]);
});

it('a service that fails a fifth of its requests sends one message within ten minutes', async () => {
  const fleet = await startShop('1m');
  fleet.machine('host-3').service('shop').failureShare = 0.2;
  await fleet.run('10m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Warning: shop is unreliable .* probes fail: HTTP status 500/),
  ]);
  const [shop] = (await fleet.api('listChecks')).checks;
  expect(shop?.history?.day.observedSeconds).toBeGreaterThan(600);
  expect(shop?.history?.day.availability).toSatisfy((share: number) => share > 0.8 && share < 1);
});

it('the uptime of a site agrees with the length of its incident', async () => {
  const machines = hosts(1, () => ({ services: [nginx], settings: { STARLING_ENTRANCES: 'notify' } }));
  const fleet = await Fleet.start({ machines, warmUp: '5m' });
  const service = fleet.machine('host-1').service('nginx');
  service.failureShare = 1;
  await fleet.run('6m');
  service.failureShare = 0;
  await fleet.run('3m');
  const [{ name = '' } = {}] = (await fleet.api('listChecks')).checks;
  const { months: [{ availability = null, observedSeconds = 0 } = {}] = [] } = await fleet.api('getCheck', {
    params: { id: name },
  });
  const outage = (await fleet.api('listIncidents')).incidents.find(({ finding }) => finding.cause === 'check-down');
  expect(outage?.durationSeconds).toBeGreaterThan(240);
  expect((1 - (availability ?? 1)) * observedSeconds).toBeCloseTo(outage?.durationSeconds ?? 0, -1);
});

it('a resolver that loses 30 % of the queries is one message about DNS, and no outage of the shop', async () => {
  const fleet = await startShop('1m');
  fleet.network.resolver.loss = 0.3;
  await fleet.run('10m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: DNS is unreliable on /)]);
});

it('a resolver that takes 3 s is one message about DNS, and the shop is not slow', async () => {
  const fleet = await startShop('6m');
  fleet.network.resolver.delayMs = 3_000;
  await fleet.run('10m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: DNS is slow on /)]);
});

it('one failing foreign domain is no finding, and the loss of all public names is one warning', async () => {
  const fleet = await startShop('1m');
  fleet.network.resolver.failingNames = /^example\.com$/;
  await fleet.run('3m');
  expect([...fleet.takeTexts(), ...fleet.sentences()]).toEqual([]);
  for (const name of ['host-1', 'host-2', 'host-3'])
    fleet.machine(name).files.write('/etc/resolv.conf', 'nameserver 10.78.0.254\nsearch corp.test\n');
  fleet.network.resolver.failingNames = /\.(?:com|net)$/;
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: DNS resolves no public names on /)]);
});

it('a check whose secret is missing says so, and starts without a restart when the file has the secret', async () => {
  const fleet = await Fleet.start({
    machines: hosts(2, () => ({
      services: [{ name: 'shop', ports: [80] }],
      settings: { STARLING_CHECKS_SECRETS_FILE: '/etc/starling/secrets.yaml' },
    })),
    policy: { checks: { shop: { url: 'http://host-1/', secret: 'token' } } },
    warmUp: '1m',
  });
  expect(fleet.sentences().sort()).toEqual([
    'host-1: Cannot read file STARLING_CHECKS_SECRETS_FILE: ENOENT',
    'host-2: Cannot read file STARLING_CHECKS_SECRETS_FILE: ENOENT',
    expect.stringMatching(/^shop: unknown.* has no secret token for this URL/),
  ]);
  expect(fleet.probes).toEqual([]);
  const secrets = "token: { hosts: 'http://host-1', headers: { Authorization: Bearer x } }";
  for (const { files } of fleet.machines) files.write('/etc/starling/secrets.yaml', secrets);
  await fleet.run('2m');
  expect(fleet.sentences()).toEqual([]);
  const request = fleet.probes[0]?.request;
  expect(request?.secretHeadersFor?.(request.target)).toEqual({ authorization: 'Bearer x' });
});

it('a long round trip to a server is one incident with the check that it slows', async () => {
  const fleet = await Fleet.start({
    machines: hosts(5, (number) => (number === 5 ? { services: [{ name: 'shop', ports: [80], responseMs: 30 }] } : {})),
    policy: { checks: { shop: 'http://host-5/' } },
    warmUp: '12m',
  });
  fleet.network.impair({ to: ['host-5'], loss: 0, delayMs: 500 });
  await fleet.run('8m');
  expect(fleet.takeTexts().at(-1), fleet.describe()).toMatch(/^Warning: the round trip to host-5[^]*ffected: shop/);
});

it('the availability of a check outlasts the replacement of every node', async () => {
  const fleet = await startShop('6m');
  const service = fleet.machine('host-3').service('shop');
  service.failureShare = 1;
  await fleet.run('5m');
  service.failureShare = 0;
  await fleet.run('3m');
  const readTotals = async () => {
    const { availability, observedSeconds } = (await fleet.api('listChecks')).checks[0]!.history!.month;
    return { observedSeconds, downSeconds: (1 - availability!) * observedSeconds };
  };
  const before = await readTotals();
  expect(before.downSeconds).toBeGreaterThan(240);

  for (const { node } of fleet.machines) {
    node.leave();
    await fleet.until(() => node.process === null);
    node.wipe();
    node.start();
    await fleet.run('2m');
  }
  const after = await readTotals();
  expect(after.downSeconds).toBeCloseTo(before.downSeconds, -1);
  expect(after.observedSeconds).toBeGreaterThan(before.observedSeconds + 300);
});
