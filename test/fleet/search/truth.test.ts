/** The judge relies on the fleet's record of harm, so that record must follow pools, fallback lists and caches. */
import { expect, it } from 'vitest';
import { Fleet } from '../rig/fleet.ts';
import { outcomeOf } from '../rig/visitors.ts';
import { serviceOf } from './acts.ts';
import { fleetSpecOf, systemOf } from './system.ts';

it('visitors are harmed only by defects that redundancy does not cover', async () => {
  const fleet = await Fleet.start(fleetSpecOf(systemOf(['cache', 'fallback-list']), 1));
  const shop = serviceOf(fleet, 'host-1/haproxy');

  for (const id of ['host-1/memcached', 'host-2/geo']) serviceOf(fleet, id).kill();
  expect(outcomeOf(shop)).toEqual({ share: 0, cutSets: [] });

  serviceOf(fleet, 'host-3/app').failureShare = 1;
  expect(outcomeOf(shop)).toEqual({ share: 0.5, cutSets: [['host-3/app']] });

  serviceOf(fleet, 'host-3/app').kill();
  expect(outcomeOf(shop).share).toBe(0);

  serviceOf(fleet, 'host-1/geo').kill();
  expect(outcomeOf(shop)).toEqual({ share: 1, cutSets: [['host-2/geo', 'host-1/geo']] });

  serviceOf(fleet, 'host-2/geo').start();
  await fleet.run('1s');
  serviceOf(fleet, 'host-3/postgresql').isBlocked = true;
  expect(outcomeOf(shop)).toEqual({ share: 1, cutSets: [['host-3/postgresql']] });
});
