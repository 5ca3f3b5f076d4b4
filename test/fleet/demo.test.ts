/** The story of the demo in virtual time: its database hangs as soon as the demo invites that, or sooner, and hangs again. */
import { learningSeconds } from '@starling/contract';
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import type { MachineSpec } from './rig/machine.ts';
import type { Duration } from './rig/time.ts';

const shop = [
  { name: 'shop', node: 'node-2', port: 8_800, needs: ['app-1', 'app-2'], balances: ['node-3:8000', 'node-4:8000'] },
  { name: 'app-1', node: 'node-3', port: 8_000, needs: ['database'], calls: ['node-5:5400'] },
  { name: 'app-2', node: 'node-4', port: 8_000, needs: ['database'], calls: ['node-5:5400'] },
  { name: 'database', node: 'node-5', port: 5_400, needs: [] },
];
const readmeTitle = 'shop is down; database on node-5 keeps its clients waiting';
const readmeMessage = expect.stringMatching(new RegExp(`^Critical: ${readmeTitle}\n[^]*Also affected: app-1, app-2`));
const resolved = expect.stringMatching(/^Resolved: /);

/** Starts the shop. Without `declaresNeeds`, only the shop has a check, and the nodes must learn who calls whom. */
async function startDemo(declaresNeeds: boolean) {
  const machines = shop.map(({ node, port, needs: _needs, ...service }): MachineSpec => ({
    name: node,
    isSender: node === 'node-2',
    // The idle connections of a made-up pool look to their server as if they waited, unlike the connections of the demo.
    services: [{ ...service, ports: [port], connections: 'closed-by-server' }],
  }));
  const checks = shop.slice(0, declaresNeeds ? undefined : 1).map(({ name, node, port, needs }) => [
    name,
    {
      url: `http://${node}:${port}/health`,
      every: '3s',
      timeout: '2s',
      machine: node,
      ...(declaresNeeds && { needs }),
    },
  ]);
  const fleet = await Fleet.start({ machines, policy: { checks: Object.fromEntries(checks) as object }, warmUp: 0 });
  const database = fleet.machine('node-5').service('database');
  /** Lets the database hang, repairs it, and returns the messages up to the message about the end. */
  const hang = async (duration: Duration): Promise<string[]> => {
    const earlier = fleet.webhookBodies.length;
    database.isBlocked = true;
    await fleet.run(duration);
    database.isBlocked = false;
    await fleet.until(() => fleet.webhookBodies.at(-1)?.title.startsWith('Resolved') === true, '1m');
    return fleet.webhookBodies.slice(earlier).map(({ title, text }) => `${title}\n${text}`);
  };
  return { fleet, hang };
}

it('a hang that the demo has just invited, and a second hang, each send the message of the README', async () => {
  const { fleet, hang } = await startDemo(true);
  const hasLearned = async (): Promise<boolean> =>
    (await fleet.api('listNodes')).nodes.every(({ stateSinceSeconds }) => stateSinceSeconds >= learningSeconds);
  while (!(await hasLearned())) await fleet.run('1s');
  for (const round of ['first', 'second']) {
    expect(await hang('40s'), `${round} hang: ${fleet.describe()}`).toEqual([readmeMessage, resolved]);
  }
  const { incidents } = await fleet.api('listWholeIncidents');
  expect(incidents.map(({ title }) => title)).toEqual([readmeTitle, readmeTitle]);
});

it('nodes that start during a hang tell the outage, and name the database in the next outage', async () => {
  const { fleet, hang } = await startDemo(false);
  fleet.machine('node-5').service('database').isBlocked = true;
  for (const { node } of fleet.machines) node.restart();
  expect(await hang('100s'), fleet.describe()).toEqual([expect.stringMatching(/^Critical: shop is down\n/), resolved]);
  await fleet.run('3m');
  const [alert] = await hang('40s');
  expect(alert, fleet.describe()).toContain(`Critical: ${readmeTitle}\n`);
});

it('a receiver that is added in a restart of all nodes gets only the end of an outage that ended meanwhile', async () => {
  const { fleet } = await startDemo(true);
  const database = fleet.machine('node-5').service('database');
  await fleet.run(learningSeconds * 1_000);
  database.isBlocked = true;
  await fleet.until(() => fleet.webhookBodies.length > 0);
  await fleet.run('5s');
  for (const { node } of fleet.machines) node.stop();
  await fleet.run('5s');
  database.isBlocked = false;
  const earlier = fleet.webhookBodies.length;
  for (const { node } of fleet.machines) {
    node.settings['STARLING_NOTIFY'] = 'slack:http://chat.example/,http://new.example/';
    node.start();
  }
  await fleet.run('100s');
  const statuses = fleet.webhookBodies.slice(earlier).map(({ status }) => status);
  expect([...new Set(statuses)], fleet.describe()).toEqual(['ended']);
  const ends = fleet.webhookBodies.slice(earlier).flatMap(({ text }) => text.split('\n'));
  expect(ends).toContainEqual(expect.stringMatching(/^Resolved: shop works again after \d\d s\. It was down/));
  expect(ends.join()).not.toContain('has a result again');
});
