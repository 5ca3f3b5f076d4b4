/** The example of the README, played twice. STARLING_TEST_CIRCUMSTANCE selects another circumstance. */
import { expect, it } from 'vitest';
import { chooseCircumstance, playFault } from './rig/circumstances.ts';
import { Fleet } from './rig/fleet.ts';
import { application, nginx, postgresql } from './rig/layouts.ts';
import { expectToldUnderStalls } from './rig/starvation.ts';

it.each([chooseCircumstance('twice')])('a locked database is the first lead, played %s', async (circumstance) => {
  const fleet = await Fleet.start({
    warmUp: 0,
    machines: [
      { name: 'lb-1', isSender: true, services: [{ ...nginx, calls: ['app-1:8080'] }] },
      { name: 'app-1', services: [{ ...application, calls: ['db-1:5432'] }] },
      { name: 'db-1', services: [{ ...postgresql, name: 'postgresql' }] },
    ],
    policy: { checks: { shop: { url: 'http://lb-1/' } } },
  });
  const plant = (): void => void (fleet.machine('db-1').service('postgresql').isBlocked = true);
  const warmUp = (): Promise<void> => fleet.run('4m');
  if (circumstance === 'stalled')
    return expectToldUnderStalls({ fleet, warmUp, plant }, [/postgresql .*on db-1 keeps its clients waiting/]);
  const messages = await playFault({ fleet, warmUp, plant, duration: '150s' }, circumstance);
  expect(
    messages.map(({ text }) => text),
    fleet.describe(),
  ).toEqual([expect.stringMatching(/^Critical: shop is down.*\n1\. postgresql .*on db-1 keeps its clients waiting/)]);
});
