/** A site at home hangs on one line, and a public host watches the site. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import type { Machine } from './rig/machine.ts';

const home = ['nas', 'pi'];

function start(zones: { vps?: string; home?: string }, policy?: object): Promise<Fleet> {
  const machines = [
    { name: 'vps', isSender: true, ...(zones.vps && { zone: zones.vps }) },
    ...home.map((name) => ({ name, isSender: name === 'pi' && !zones.home, ...(zones.home && { zone: zones.home }) })),
  ];
  return Fleet.start({ machines, warmUp: '2m', ...(policy && { policy }) });
}

it('a broken line names the lost site each time, and never blames the public host', async () => {
  const fleet = await start({ vps: 'cloud', home: 'home' });
  for (const name of home) fleet.receivers.blockedSenders.add(name);
  for (let cut = 0; cut < 2; cut++) {
    const repair = fleet.network.isolate(home);
    await fleet.run('70s');
    expect(fleet.takeTexts()).toEqual([
      expect.stringMatching(/^Critical: zone home is unreachable from vps: nas and pi/),
    ]);
    repair();
    await fleet.run('70s');
    expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved.*zone home/)]);
  }
  expect(fleet.sentences('vps').join()).not.toContain('flapping');
});

it('a sender that delivers nothing during its outages has a flapping connection', async () => {
  const fleet = await start({});
  fleet.receivers.blockedSenders.add('pi');
  for (let cut = 0; cut < 2; cut++) {
    const repair = fleet.network.isolate(['pi']);
    await fleet.run('50s');
    repair();
    await fleet.run('30s');
  }
  expect(fleet.sentences('vps').join()).toContain('pi: its connection is flapping');
});

it('a fault of the public host is no victim of the lost site', async () => {
  const fleet = await start({});
  fleet.network.isolate(home);
  const vps = fleet.machine('vps');
  vps.install({ name: 'leak', memoryBytes: 0.93 * vps.memoryBytes }).start();
  await fleet.until(() => fleet.findings('vps').some(({ cause }) => cause === 'memory-used'));
  expect(fleet.sentences('vps')).toContain('nas and pi are unreachable from vps');
  expect(fleet.findings('vps').find(({ cause }) => cause === 'memory-used')?.causeKey).toBeUndefined();
});

it.each(['70s', '8m'] as const)(
  'senders behind a line that is broken for %s add nothing afterwards',
  async (duration) => {
    const machines = ['vps', ...home].map((name) => ({ name, isSender: true }));
    const fleet = await Fleet.start({ machines, warmUp: '2m' });
    for (const name of home) fleet.receivers.blockedSenders.add(name);
    const repair = fleet.network.isolate(home);
    await fleet.run(duration);
    repair();
    fleet.receivers.blockedSenders.clear();
    await fleet.run('5m');
    expect(fleet.takeTexts()).toEqual([
      expect.stringMatching(/^Critical: nas and pi are unreachable from vps/),
      expect.stringMatching(/^Resolved: nas and pi/),
    ]);
  },
);

it('a sender whose receiver is reachable before the gossip has reconnected does not call the public host missing', async () => {
  const fleet = await Fleet.start({ machines: ['vps', 'pi'].map((name) => ({ name, isSender: true })), warmUp: '1m' });
  fleet.receivers.blockedSenders.add('pi');
  const repair = fleet.network.isolate(['pi']);
  await fleet.run('40s');
  fleet.receivers.blockedSenders.clear();
  await fleet.run('40s');
  repair();
  await fleet.run('3m');
  expect(fleet.messages.filter(({ sender, text }) => sender === 'pi' && !text.startsWith('Resolved: pi'))).toEqual([]);
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: /), expect.stringMatching(/^Resolved: /)]);
});

it('a sender whose line has returned still reports a machine that stays away', async () => {
  const fleet = await Fleet.start({ machines: ['vps', 'pi'].map((name) => ({ name, isSender: true })), warmUp: '1m' });
  fleet.receivers.blockedSenders.add('pi');
  fleet.machine('vps').cutPower();
  await fleet.run('40s');
  fleet.receivers.blockedSenders.clear();
  await fleet.run('130s');
  expect(fleet.takeTexts()).toContainEqual(expect.stringMatching(/Critical: /));
});

it('a public host that has never reached a private address has no vote on it', async () => {
  const machines = [
    { name: 'vps', isSender: true },
    { name: 'pi' },
    { name: 'nas', services: [{ name: 'photos', ports: [80] }] },
  ];
  const prepare = ({ network }: Machine) => void network.impair({ from: ['vps'], to: ['nas'], port: 80 });
  const policy = { checks: { photos: 'http://nas/' } };
  const fleet = await Fleet.start({ machines: machines.map((spec) => ({ ...spec, prepare })), policy, warmUp: '3m' });
  expect(fleet.sentences()).toEqual([]);

  fleet.machine('nas').service('photos').failureShare = 1;
  await fleet.run('90s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: photos is down/)]);
});
