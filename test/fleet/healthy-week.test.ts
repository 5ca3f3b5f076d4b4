/**
 * A healthy fleet with all defaults sends no message. `npm test` runs the busiest day, in which every act of a week happens once
 * within half an hour. `--thorough` runs the week too. STARLING_TEST_FLEET_SEED chooses other acts, times and faults.
 */
import { expect, it } from 'vitest';
import { isThorough } from '../support/repetitions.js';
import type { Fleet } from './rig/fleet.js';
import { type Duration, toMs } from './rig/time.js';
import { faults } from './week/faults.js';
import { Administration } from './week/generator.js';
import { startSite } from './week/site.js';

const seed = Number(process.env['STARLING_TEST_FLEET_SEED'] ?? 1);
const weekTimeoutMs = toMs('2h');

function describeRun(fleet: Fleet, { diary }: Administration): string {
  return ['The last acts:', ...diary.slice(-20), fleet.describe()].join('\n');
}

async function expectNoMessage(period: Duration, frequency: 'weekly' | 'once'): Promise<void> {
  const fleet = await startSite(seed);
  const administration = new Administration(fleet, period, frequency);
  const hasMessage = (): boolean => fleet.receivers.deliveries.length > 0;
  await fleet.run(toMs(period) + toMs('3h'), () => administration.isDone || hasMessage());
  // A finding about the last act may have a delay.
  await fleet.run('6m', hasMessage);
  expect(fleet.receivers.deliveries, describeRun(fleet, administration)).toEqual([]);
  expect(administration.isDone).toBe(true);
  expect(fleet.findings().filter(({ isQuiet }) => isQuiet !== true)).toEqual([]);
}

it('the busiest day of ordinary administration causes no message', () => expectNoMessage('15m', 'once'));

it.runIf(isThorough)('a week of ordinary administration causes no message', { timeout: weekTimeoutMs }, () =>
  expectNoMessage('7d', 'weekly'),
);

const allFaults = Object.entries(faults);
const chosenFaults = allFaults.filter((_, index) => isThorough || index === seed % allFaults.length);

it.each(chosenFaults)(
  'among ordinary administration, %s: people get that message and no other',
  async (name, fault) => {
    const fleet = await startSite(seed + name.length);
    const administration = new Administration(fleet, '20m', 'once');
    await fleet.run(toMs('8m') * fleet.random());
    for (const machine of fault.spares) administration.spared.add(machine);
    await fleet.until(() => !fault.spares.some((machine) => administration.isBusy(machine)), '15m');

    fault.plant(fleet);
    await fleet.run('12m');
    const firstLines = fleet.messages.map(({ text }) => text.split('\n')[0]);
    expect(firstLines, describeRun(fleet, administration)).toEqual([expect.stringMatching(fault.message)]);
  },
);
