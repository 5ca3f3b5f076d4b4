/** Every receiver gets every alert and its end, and looking after Starling sends nothing. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

const addresses = 'slack:http://chat.example/,pager=slack:http://pager.example/';
const hourMs = 3_600_000;

/** Starts three senders, a fourth node, and a machine whose shop they check. */
async function start() {
  const fleet = await Fleet.start({
    machines: hosts(5, (number) => ({
      isSender: false,
      ...(number <= 3 && { settings: { STARLING_NOTIFY: addresses } }),
      ...(number === 5 && { services: [nginx], settings: { STARLING_CHECKS: 'false' } }),
    })),
    policy: { checks: { shop: { url: 'http://shop.example/', every: '10s', slow: false, unreliable: false } } },
    aliases: { 'shop.example': 'host-5' },
    warmUp: '30s',
  });
  return { fleet, shop: fleet.machine('host-5').service('nginx') };
}

async function startAcknowledgedOutage() {
  const { fleet, shop } = await start();
  shop.failureShare = 1;
  await fleet.until(() => fleet.messages.length > 0);
  await fleet.api('acknowledge', { from: 'host-4', query: { name: 'shop' } });
  await fleet.until(() => fleet.messages.length > 1);
  await fleet.run('2s');
  fleet.takeTexts();
  return { fleet, shop };
}

it('another sender tells the pager that has failed, and only then the finding lists the pager', async () => {
  const { fleet, shop } = await start();
  const pages = (): string[] =>
    fleet.receivers.deliveries.flatMap(({ host, body }) =>
      host === 'pager.example' ? (/(?:Critical|Resolved): shop/.exec(body)?.[0] ?? []) : [],
    );
  const notified = () => fleet.findings('host-4').find(({ id }) => id === 'check:shop')?.notified?.receivers;
  fleet.receivers.failing.add('pager.example');
  shop.failureShare = 1;
  await fleet.until(() => fleet.messages.length > 0);
  await fleet.run('5s');
  expect(notified()).toEqual(['slack chat.example']);

  fleet.machine(fleet.messages[0]?.sender ?? '').node.crash();
  fleet.receivers.failing.clear();
  await fleet.run('1m');
  expect(pages()).toEqual(['Critical: shop']);
  expect(notified()?.toSorted()).toEqual(['pager pager.example', 'slack chat.example']);

  shop.failureShare = 0;
  await fleet.run('80s');
  expect(pages()).toEqual(['Critical: shop', 'Resolved: shop']);
  expect(fleet.takeTexts().filter((text) => /^\w+: shop/.test(text))).toHaveLength(2);
});

it('a rolling restart during an acknowledged outage sends nothing', async () => {
  const { fleet } = await startAcknowledgedOutage();
  // The nodes start slowly, so the check has no result for a while.
  for (const { node } of fleet.machines.slice(0, 4)) {
    node.stop(() => fleet.after('25s', () => node.start()));
    await fleet.run('7s');
  }
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([]);
  expect(fleet.findings().filter(({ acknowledged }) => acknowledged)).toHaveLength(1);
});

it('a jump of the clock of a sender sends nothing, and gives no false duration', async () => {
  const { fleet, shop } = await startAcknowledgedOutage();
  const sender = fleet.machine(fleet.messages[0]?.sender ?? '');
  // The start of the outage then comes from the previous run, which no step of the clock moves.
  sender.node.restart();
  await fleet.run('1m');
  sender.clockOffsetMs = -2 * hourMs;
  await fleet.run('47s');
  sender.clockOffsetMs = 0;
  await fleet.run('40s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([]);

  sender.clockOffsetMs = 2 * hourMs;
  for (const { name } of fleet.machines) if (name !== sender.name) fleet.receivers.blockedSenders.add(name);
  shop.failureShare = 0;
  await fleet.run('100s');
  // A clock that stays wrong is a warning of its own.
  expect(
    fleet.takeTexts().filter((text) => !text.startsWith('Warning: the clock')),
    fleet.describe(),
  ).toEqual([expect.stringMatching(/^Resolved: shop works again after [2-4] min/)]);
});
