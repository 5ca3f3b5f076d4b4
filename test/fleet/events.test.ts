/** What `broadcast` and `stop` promise to a program, and what its listeners get, while members come and go. */
import { expect, it } from 'vitest';
import type { Network } from '../../services/network/src/library/api.ts';
import { Fleet } from './rig/fleet.ts';
import type { MachineSpec } from './rig/machine.ts';

/** `main` runs in the program as soon as `startNetwork` has resolved. */
const program = (
  name: string,
  main: (network: Network) => unknown,
  settings: Record<string, string> = {},
): MachineSpec => ({
  name,
  settings,
  prepare: ({ node }) => {
    node.isProgram = true;
    node.main = (network) => void main(network);
  },
});

function createCache(): { cache: MachineSpec; seen: string[] } {
  const seen: string[] = [];
  const listen = (network: Network) =>
    network.onBroadcast(
      'keys',
      ({ origin, value }) => seen.push(`${origin.name}: ${Buffer.from(value).toString()}`),
      ({ origin }) => seen.push(`gap of ${origin.name}`),
    );
  return { cache: program('cache', listen), seen };
}

/** Adds a replica that sends an event and a value, and stops without waiting for `joined`. Returns the outcome of its `stop`. */
function addScript(fleet: Fleet, settings: Record<string, string> = {}): string[] {
  const outcomes: string[] = [];
  const main = async (network: Network) => {
    void network.publish('heat', Buffer.from('21'));
    await network.broadcast('keys', Buffer.from('price'));
    outcomes.push(
      await network.stop().then(
        () => 'stopped',
        ({ message }: Error) => message,
      ),
    );
  };
  fleet.add(program('script', main, { STARLING_EPHEMERAL: 'true', ...settings }));
  return outcomes;
}

const idle = (name: string): MachineSpec => program(name, () => undefined);

it('a cache that is stalled for 25 s gets the event of a script that has come and gone meanwhile', async () => {
  const { cache, seen } = createCache();
  const fleet = await Fleet.start({ machines: [idle('seed'), idle('other'), cache], warmUp: '2m' });
  fleet.machine('cache').node.pause('25s');
  const outcomes = addScript(fleet);
  await fleet.run('20s');
  expect([outcomes, seen]).toEqual([['stopped'], []]);
  await fleet.run('1m');
  expect(seen).toEqual(['script: price']);
});

it.each([
  ['that reaches nobody learns what is lost', '10.9.9.9:9740', 'has lost 1 event and the last values of "heat"'],
  ['that is alone on purpose succeeds', '', /^stopped$/],
])('the stop of a script %s', async (_, seeds, outcome) => {
  const fleet = await Fleet.start({ machines: [idle('seed'), idle('other')], warmUp: '5s' });
  const outcomes = addScript(fleet, { STARLING_SEEDS: seeds });
  await fleet.until(() => fleet.machine('script').node.program !== undefined, '2m');
  await fleet.run('7s');
  expect(outcomes).toEqual([expect.stringMatching(outcome)]);
});

it('the survivor of two programs suspects the other, gets a gap, and is told once that its own events are lost', async () => {
  const { cache, seen } = createCache();
  const fleet = await Fleet.start({ machines: [idle('seed'), cache], warmUp: '2m' });
  const { node } = fleet.machine('cache');
  const stateOfSeed = () => node.program?.members().find(({ name }) => name === 'seed')?.state;
  fleet.machine('seed').cutPower();
  await fleet.run('12s');
  expect(stateOfSeed()).toBe('suspect');
  for (const atMs of [0, 10_000]) node.process?.after(atMs, () => void node.program?.broadcast('other', Buffer.of(1)));
  const errors = await fleet.run('1m').then(() => '', String);
  expect(errors.match(/Events of this member are lost/g)).toHaveLength(1);
  expect([stateOfSeed(), seen]).toEqual(['suspect', ['gap of seed']]);
});
