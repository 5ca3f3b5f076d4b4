/** Plants each fault of faults.ts among ordinary administration. STARLING_TEST_FLEET_SEED chooses other acts and times. */
import { expect, it } from 'vitest';
import { toMs } from '../rig/time.ts';
import { faults } from './faults.ts';
import { Administration } from './generator.ts';
import { startSite } from './site.ts';

const seed = Number(process.env['STARLING_TEST_FLEET_SEED'] ?? 1);

it.each(Object.entries(faults))(
  'among ordinary administration, %s: people get that message and no other',
  async (name, fault) => {
    const fleet = await startSite(seed + name.length);
    const administration = new Administration(fleet, '20m', 'once');
    await fleet.run(toMs('8m') * fleet.random());
    for (const machine of fault.spares) administration.spared.add(machine);
    await fleet.until(() => !fault.spares.some((machine) => administration.isBusy(machine)), '15m');

    fault.plant(fleet);
    await fleet.run('12m');
    const { messages } = fleet;
    // An administrator may add the check `home` during the outage. That check is new harm, and so updates the incident once.
    const update = messages.find(
      ({ text }) => fault.message.test(text) && /More is affected now\n.*\bhome\b/.test(text),
    );
    const firstLines = messages.filter((message) => message !== update).map(({ text }) => text.split('\n')[0]);
    expect(firstLines, administration.describe()).toEqual([expect.stringMatching(fault.message)]);
  },
);
