/** The time that the property `believed` gives a receiver, with and without stalls of the senders. */
import { expect, it } from 'vitest';
import { Fleet } from '../rig/fleet.ts';
import { starve } from '../rig/starvation.ts';
import { acts } from './acts.ts';
import { Beliefs } from './beliefs.ts';
import { expectRightAnswers } from './expect.ts';
import { fleetSpecOf, systemOf } from './system.ts';

it.for([
  { starved: [], allowed: '170s', further: '1m' },
  { starved: ['host-1'], allowed: '170s', further: '90s' },
  { starved: ['host-1', 'host-2'], allowed: '590s', further: '90s' },
] as const)(
  'a webhook that never hears of a full disk fails the run only after $allowed (stalling senders: $starved)',
  async ({ starved, allowed, further }) => {
    const system = systemOf([]);
    const fleet = await Fleet.start(fleetSpecOf(system, 1));
    const { errors } = new Beliefs(fleet);
    // Hide all deliveries from the judge.
    fleet.receivers.onDelivery = (): void => undefined;
    for (const name of starved) starve(fleet.machine(name), { isGradual: true });
    acts['fill-disk'].begin(fleet, 'host-1:/srv');
    await fleet.run(allowed);
    expect(errors).toEqual([]);
    await fleet.run(further);
    expect(errors.filter((error) => error.includes('the webhook has not heard of "host-1: /srv'))).toHaveLength(1);
  },
);

it('senders that stall for up to a minute may need four minutes to announce a full disk', async () => {
  // The step and the circumstance both starve the senders, so their stalls join.
  const texts = await expectRightAnswers({
    seed: 1_770_029,
    parts: ['cache', 'fallback-list', 'blue-green', 'standby-balancer', 'exporter'],
    steps: [
      { at: 0, act: 'starve', on: 'all' },
      { at: 26, act: 'fill-disk', on: 'host-1:/srv' },
      { at: 45, act: 'maintenance', on: 'host-1/geo', until: 117 },
      { at: 74, act: 'scan-ports', on: 'host-3', until: 79 },
      { at: 147, act: 'bad-release', on: 'all' },
    ],
    end: 307,
    circumstance: 'stalled',
  });
  expect(texts).toContainEqual(expect.stringMatching(/^Critical: \/srv on host-1 is full/));
});
