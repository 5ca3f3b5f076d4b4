/** The whole healthy week. The nodes sleep between the acts. STARLING_TEST_FLEET_SEED chooses other times and machines. */
import { expect, it } from 'vitest';
import { skipCalmTime } from '../rig/calm-time.ts';
import { toMs } from '../rig/time.ts';
import { Administration } from './generator.ts';
import { startSite } from './site.ts';

const seed = Number(process.env['STARLING_TEST_FLEET_SEED'] ?? 1);

it('a week of ordinary administration causes no message', async () => {
  const fleet = await startSite(seed);
  const endMs = fleet.nowMs + toMs('7d');
  const administration = new Administration(fleet, '7d', 'weekly');
  const expectNoMessage = (): void =>
    expect(fleet.receivers.deliveries.length === 0 ? '' : administration.describe()).toBe('');

  while (!administration.isDone) {
    expect(fleet.nowMs, administration.diary.at(-1)).toBeLessThan(endMs + toMs('3h'));
    await skipCalmTime(fleet, administration.calmMs);
    await fleet.run('10s');
    expectNoMessage();
  }
  await skipCalmTime(fleet, endMs - fleet.nowMs);
  // A finding about the last act may have a delay.
  await fleet.run('6m');
  expectNoMessage();
  expect(fleet.findings().filter(({ isQuiet }) => isQuiet !== true)).toEqual([]);
});
