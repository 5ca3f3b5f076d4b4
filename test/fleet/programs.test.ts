/** What programs that embed the network know about members and their values, while members come and go. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { Driver } from '../../services/network/src/driver/driver.ts';
import type { Network } from '../../services/network/src/library/api.ts';
import { Fleet } from './rig/fleet.ts';
import type { MachineSpec } from './rig/machine.ts';

const program = (name: string, settings: Record<string, string> = {}): MachineSpec => ({
  name,
  settings,
  prepare: ({ node }) => void (node.isProgram = true),
});
const replica = (name: string): MachineSpec => program(name, { STARLING_EPHEMERAL: 'true' });

/** Runs the action in the process of the program, as soon as that program has started. */
async function inProgram(fleet: Fleet, name: string, action: (network: Network) => unknown): Promise<void> {
  const { node } = fleet.machine(name);
  await fleet.until(() => node.program !== undefined, '2m');
  node.process?.after(0, () => void action(node.program as Network));
  await fleet.run('1s');
}

const publish = (fleet: Fleet, name: string, text: string): Promise<void> =>
  inProgram(fleet, name, (network) => network.publish('endpoint', Buffer.from(text)));

/** Returns the lists to which the listeners of the program add their calls. */
async function listen(fleet: Fleet, name: string): Promise<{ values: string[]; members: string[] }> {
  const calls = { values: [] as string[], members: [] as string[] };
  await inProgram(fleet, name, (network) => {
    network.subscribe('endpoint', ({ origin, value }) =>
      calls.values.push(`${origin.name} ${origin.state}: ${Buffer.from(value).toString()}`),
    );
    network.onMember((member, change) => calls.members.push(`${member.name} ${change} ${member.state}`));
  });
  return calls;
}

function listAt(fleet: Fleet, name: string): string[] {
  const { program: running, api } = fleet.machine(name).node;
  return (running?.members() ?? api?.view.statuses() ?? []).map((member) => `${member.name} ${member.state}`).sort();
}

const startPrograms = (...names: string[]): Promise<Fleet> =>
  Fleet.start({ machines: names.map((name) => program(name)), warmUp: '10s' });

it('a restarted subscriber gets the present value, and a listener gets the end of a value after a restart', async () => {
  const fleet = await startPrograms('a', 'b');
  await publish(fleet, 'a', '1:80');
  await publish(fleet, 'b', '2:80');
  const atA = await listen(fleet, 'a');
  fleet.machine('b').node.restart();
  await fleet.run('3s');
  const atB = await listen(fleet, 'b');
  await fleet.run('2s');
  expect(atB.values).toEqual(['a alive: 1:80']);
  expect(atA.values.slice(2)).toEqual(['b alive: ']);
  expect(atA.members.slice(2)).toEqual(['b changed left', 'b changed alive']);
});

it('a restarted program is never alive with the labels of its previous run', async () => {
  const fleet = await startPrograms('a', 'b', 'c');
  await inProgram(fleet, 'b', (network) => network.setLabels({ address: 'old' }));
  const { node } = fleet.machine('b');
  node.stop();
  await fleet.until(() => listAt(fleet, 'a').includes('b left'), '10s');
  const addresses: (string | undefined)[] = [];
  await inProgram(fleet, 'a', (network) =>
    network.onMember(
      ({ name, state, labels }) => name === 'b' && state === 'alive' && addresses.push(labels['address']),
    ),
  );
  node.start();
  await fleet.run('5s');
  expect(listAt(fleet, 'a')).toContain('b alive');
  expect(addresses).toEqual([undefined]);
});

it('a newcomer to a calm network never calls a dead member alive, whether it is a program or a node', async () => {
  const fleet = await startPrograms('a', 'b', 'dead');
  await publish(fleet, 'dead', '3:80');
  await fleet.run('2m');
  fleet.machine('dead').cutPower();
  await fleet.until(() => listAt(fleet, 'a').includes('dead failed'), '1m');
  fleet.add(program('late'));
  fleet.add({ name: 'node' });
  const calls = await listen(fleet, 'late');
  await fleet.until(() => {
    expect(listAt(fleet, 'node')).not.toContain('dead alive');
    return ['late', 'node'].every((name) => listAt(fleet, name).includes('dead failed'));
  }, '8s');
  await fleet.run('1s');
  expect(calls.values).toEqual(['dead failed: 3:80']);
  expect(listAt(fleet, 'late')).toEqual(['a alive', 'b alive', 'dead failed', 'late alive', 'node alive']);
});

it('a rebuilt program replaces its former self everywhere, but does not replace a node of its name', async () => {
  const machines = [program('a'), { name: 'node' }, program('rebuilt'), { name: 'former-node' }];
  const fleet = await Fleet.start({ machines, warmUp: '10s' });
  await publish(fleet, 'rebuilt', '3:80');
  const calls = await listen(fleet, 'a');
  const nodes = ['rebuilt', 'former-node'].map((name) => fleet.machine(name).node);
  for (const node of nodes) node.crash();
  await fleet.run('20s');
  for (const node of nodes) {
    node.wipe();
    node.isProgram = true;
    node.start();
  }
  await publish(fleet, 'rebuilt', '3:81');
  await fleet.run('50s');
  for (const name of ['a', 'node', 'rebuilt'])
    expect(listAt(fleet, name)).toEqual([
      'a alive',
      'former-node alive',
      'former-node failed',
      'node alive',
      'rebuilt alive',
    ]);
  expect(calls.values).toEqual(['rebuilt alive: 3:80', 'rebuilt alive: 3:81', 'rebuilt failed: ']);
});

it('a replica leaves every list with its farewell or soon after its death, and returns whole from a hang', async () => {
  const machines = [program('a'), { name: 'node' }, ...['stopped', 'killed', 'hung'].map(replica)];
  const fleet = await Fleet.start({ machines, warmUp: '10s' });
  for (const name of ['stopped', 'killed', 'hung']) await publish(fleet, name, '80');
  const calls = await listen(fleet, 'a');
  await fleet.run('2m');
  fleet.machine('stopped').node.stop();
  await fleet.run('3s');
  for (const name of ['a', 'node']) expect(listAt(fleet, name).join()).not.toContain('stopped');
  fleet.machine('killed').node.crash();
  fleet.machine('hung').node.pause('70s');
  await fleet.run('1m');
  for (const name of ['a', 'node']) expect(listAt(fleet, name)).toEqual(['a alive', 'node alive']);
  expect(calls.values.slice(3).sort()).toEqual(['hung failed: ', 'killed failed: ', 'stopped left: ']);
  await fleet.run('40s');
  for (const name of ['a', 'node', 'hung'])
    expect(listAt(fleet, name)).toEqual(['a alive', 'hung alive', 'node alive']);
  expect(calls.values.slice(6)).toEqual(['hung alive: 80']);
});

it('the last replica forgets a killed replica, although a member without peers considers nobody failed', async () => {
  const fleet = await Fleet.start({ machines: ['a', 'b'].map(replica), warmUp: '2m' });
  fleet.machine('b').node.crash();
  await expect(fleet.run('1m')).rejects.toThrow('reaches no other member');
  expect(listAt(fleet, 'a')).toEqual(['a alive']);
});

it('a program has joined when it lists all running members, and new labels arrive at once', async () => {
  const fleet = await startPrograms('a', 'b', 'c');
  await fleet.run('130s');
  fleet.add(program('late'));
  let listed: string[] = [];
  await inProgram(fleet, 'late', (network) => network.joined.then(() => (listed = listAt(fleet, 'late'))));
  await fleet.run('2s');
  expect(listed).toEqual(['a alive', 'b alive', 'c alive', 'late alive']);

  await fleet.run('130s');
  await inProgram(fleet, 'a', (network) => network.setLabels({ role: 'primary', 'starling.replica': 'true' }));
  const members = fleet.machine('late').node.program?.members() ?? [];
  expect(members.find(({ name }) => name === 'a')?.labels).toEqual({ role: 'primary', 'starling.mode': 'library' });
});

it('the first member of a network joins alone, and a member that reaches no seed waits until it stops', async () => {
  const fleet = await startPrograms('a', 'b');
  fleet.add(program('first', { STARLING_SEEDS: '' }));
  fleet.add(program('lost', { STARLING_SEEDS: '10.9.9.9:9740' }));
  await expect(fleet.run('30s')).rejects.toThrow('lost: Error: This member reaches no other member');
  const outcomes: string[] = [];
  for (const name of ['first', 'lost'])
    await inProgram(fleet, name, ({ joined }) =>
      joined.then(
        () => outcomes.push(`${name} has joined`),
        (error: Error) => outcomes.push(error.message),
      ),
    );
  fleet.machine('lost').node.stop();
  await fleet.run('3s');
  expect(outcomes).toEqual(['first has joined', 'The network has stopped before this member has joined.']);
});

it('a node names a changed program that ignores its turns, and sends no message', async () => {
  const fleet = await Fleet.start({ machines: [{ name: 'host-1' }, program('orders')], warmUp: '20s' });
  const feed = vi.spyOn(Driver.prototype, 'feed');
  onTestFinished(() => feed.mockRestore());
  await inProgram(fleet, 'orders', (network) => network.broadcast('keys', Buffer.of(1)));
  const driver = feed.mock.contexts[feed.mock.calls.findIndex(([{ type }]) => type === 'turn-wanted')] as Driver;
  feed.mockRestore();
  const events = [7_900, 7_900].map((bytes) => ({ topic: 'keys', value: new Uint8Array(bytes) }));
  for (let atMs = 0; atMs < 15_000; atMs += 25)
    fleet.machine('orders').node.process?.after(atMs, () => driver.feed({ type: 'events-submitted', events }));
  await fleet.run('30s');
  expect(fleet.sentences('host-1')).toEqual([
    expect.stringMatching(/orders.* sends more than its share of the network/),
  ]);
  await fleet.run('2m');
  expect([fleet.sentences('host-1'), fleet.takeTexts()]).toEqual([[], []]);
});
