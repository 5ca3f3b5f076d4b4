/** A hanging database that returns after a long pause, that keeps returning, and that hangs while no node runs. */
import { expect, it } from 'vitest';
import { playFault } from './rig/circumstances.ts';
import { EndedIncidents } from './rig/ended-incidents.ts';
import { Fleet } from './rig/fleet.ts';
import { application, nginx, postgresql } from './rig/layouts.ts';

const explained = /^Critical: shop is down.*\n1\. postgresql .*on db-1 keeps its clients waiting/;

async function startShop(isSender = true) {
  const fleet = await Fleet.start({
    machines: [
      {
        name: 'web-1',
        isSender,
        services: [
          { ...nginx, calls: ['localhost:8080'] },
          { ...application, calls: ['db-1:5432'] },
        ],
      },
      { name: 'db-1', services: [{ ...postgresql, name: 'postgresql' }] },
    ],
    policy: { checks: { shop: { url: 'http://web-1/', every: '10s' } } },
  });
  return { fleet, database: fleet.machine('db-1').service('postgresql') };
}

it.each(['10m', '60m'] as const)('a hang that returns after %s is one message again', async (pause) => {
  const { fleet, database } = await startShop();
  const plant = (): void => void (database.isBlocked = true);
  const messages = await playFault({ fleet, warmUp: async () => undefined, plant, duration: '2m', pause }, 'twice');
  expect(
    messages.map(({ text }) => text),
    fleet.describe(),
  ).toEqual([expect.stringMatching(explained)]);
});

it.each([true, false])(
  'six short hangs are six incidents, with few messages (with a receiver: %s)',
  async (isSender) => {
    const { fleet, database } = await startShop(isSender);
    const { changes } = new EndedIncidents(fleet);
    for (let round = 0; round < 6; round++) {
      database.isBlocked = true;
      await fleet.run('70s');
      database.isBlocked = false;
      await fleet.run('2m');
    }
    expect(changes).toEqual([]);
    expect(
      fleet.takeTexts().filter((text) => text.startsWith('Critical')),
      fleet.describe(),
    ).toHaveLength(isSender ? 3 : 0);
    for (const from of ['web-1', 'db-1']) {
      const { incidents } = await fleet.api('listWholeIncidents', { from });
      const titles = incidents.filter(({ isQuiet }) => !isQuiet).map(({ title }) => title);
      expect(titles).toEqual(Array(6).fill('shop is down; postgresql on db-1 keeps its clients waiting'));
    }
  },
);

it('nodes that start during a hang explain it by the usual waits of their previous run', async () => {
  const { fleet, database } = await startShop();
  for (const { node } of fleet.machines) node.stop();
  database.isBlocked = true;
  await fleet.run('20s');
  for (const { node } of fleet.machines) node.start();
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(explained)]);
});
