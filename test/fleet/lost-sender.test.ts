/** The only sender dies after an alert, and the next sender ends that alert. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';
import type { Service } from './rig/service.ts';

/** By default, the closed port is the cause, and the check is its victim. */
async function loseSender(breakShop: (service: Service) => unknown = (service) => service.exit(1)) {
  const fleet = await Fleet.start({
    machines: hosts(3, (number) => ({ isSender: number === 3, services: number === 2 ? [nginx] : [] })),
    policy: { checks: { shop: { url: 'http://host-2/', every: '10s', unreliable: false } } },
    warmUp: '3m',
  });
  const shop = fleet.machine('host-2').service('nginx');
  breakShop(shop);
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop/)]);
  fleet.machine('host-3').cutPower();
  await fleet.run('1m');
  return {
    fleet,
    shop,
    forget: () => fleet.api('forgetNode', { params: { id: 'host-3' } }),
    aboutShop: () => fleet.takeTexts().filter((text) => /shop|nginx/.test(text)),
    /** The ended findings whose alert the webhook for programs has got without the end. */
    openAlerts: (): string[] => {
      const statuses = fleet.webhookBodies.flatMap(({ status, findings }) =>
        findings.map(({ key }) => [key, status] as const),
      );
      const isOver = (key: string): boolean => !fleet.findings().some((finding) => finding.key === key);
      return [...new Map(statuses)].flatMap(([key, status]) => (status !== 'ended' && isOver(key) ? key : []));
    },
  };
}

it.for([
  'invite, forget',
  'forget, invite',
  'forget, restart, invite',
  'forget, invite two',
  'forget, promote',
] as const)('the alert of a lost sender gets its end once after these steps: %s', async (steps) => {
  const { fleet, shop, forget, aboutShop, openAlerts } = await loseSender();
  shop.start();
  await fleet.run('2m');
  const survivors = [fleet.machine('host-1'), fleet.machine('host-2')];
  const invite = (name: string) => fleet.add({ name, isSender: true });
  const actions: Record<string, () => unknown> = {
    forget,
    invite: () => invite('host-4'),
    'invite two': () => ['host-4', 'host-5'].map(invite),
    restart: () => survivors.map(({ node }) => (node.crash(), node.start())),
    promote: () => {
      fleet.machine('host-2').node.stop();
      const { node } = fleet.machine('host-1');
      node.settings['STARLING_NOTIFY'] = 'slack:http://chat.example/,http://webhook.example/';
      node.restart();
      fleet.after('1m', () => fleet.machine('host-2').node.start());
    },
  };
  for (const step of steps.split(', ')) {
    await actions[step]?.();
    await fleet.run('30s');
  }
  await fleet.run('3m');
  expect(aboutShop(), fleet.describe()).toEqual([expect.stringMatching(/^Resolved: nginx on host-2 runs again/)]);
  expect(openAlerts()).toEqual([]);
});

it('the only survivor, which takes itself for cut off, hands the open alert to the new sender', async () => {
  const fleet = await Fleet.start({ machines: hosts(2, (number) => ({ isSender: number === 2 })), warmUp: '1m' });
  const disk = fleet.machine('host-1').mount('/');
  const { usedBytes } = disk;
  disk.usedBytes = 0.99 * disk.sizeBytes;
  await fleet.until(() => fleet.takeTexts().length > 0);
  await fleet.run('10s');
  fleet.machine('host-2').cutPower();
  disk.usedBytes = usedBytes;
  await fleet.run('8m');
  fleet.add({ name: 'host-3', isSender: true });
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toContainEqual(expect.stringMatching(/^Resolved: .*host-1/));
});

it('a new sender names the outage of a check in its end, although it first lacks the results of that check', async () => {
  const { fleet, shop, aboutShop } = await loseSender((service) => (service.failureShare = 1));
  shop.failureShare = 0;
  await fleet.run('2m');
  fleet.add({ name: 'host-4', isSender: true });
  await fleet.run('3m');
  expect(aboutShop(), fleet.describe()).toEqual([expect.stringMatching(/^Resolved: shop works again\. /)]);
});

it('a new sender does not end an alert whose problem lasts, and its receivers get that alert', async () => {
  const { fleet, shop, forget, aboutShop, openAlerts } = await loseSender();
  await forget();
  fleet.add({ name: 'host-4', isSender: true });
  await fleet.run('4m');
  expect(aboutShop(), fleet.describe()).toEqual([expect.stringMatching(/^Critical: shop/)]);
  shop.start();
  await fleet.run('3m');
  expect(aboutShop(), fleet.describe()).toEqual([
    expect.stringMatching(/^Resolved: nginx on host-2 runs again[^]*shop/),
  ]);
  expect(openAlerts()).toEqual([]);
});
