/**
 * A healthy fleet with all defaults sends no message. This file runs the busiest day, in which every act of a week happens once
 * within half an hour. week/whole-week.test.ts has the week. STARLING_TEST_FLEET_SEED chooses other acts and times.
 */
import { expect, it } from 'vitest';
import { acts } from './week/acts.ts';
import { clusterActs, startCluster } from './week/cluster-acts.ts';
import { Administration } from './week/generator.ts';
import { startSite } from './week/site.ts';

const seed = Number(process.env['STARLING_TEST_FLEET_SEED'] ?? 1);

it.each([
  { place: 'hosts', start: startSite, period: '15m', acts },
  { place: 'a cluster, its public host and a branch', start: startCluster, period: '2m', acts: clusterActs },
] as const)(
  'the busiest day of ordinary administration on $place causes no message',
  async ({ start, period, acts: chosenActs }) => {
    const fleet = await start(seed);
    const administration = new Administration(fleet, period, 'once', chosenActs);
    const hasMessage = (): boolean => fleet.receivers.deliveries.length > 0;
    await fleet.run('3h', () => administration.isDone || hasMessage());
    // A finding about the last act may have a delay.
    await fleet.run('6m', hasMessage);
    expect(fleet.receivers.deliveries, administration.describe()).toEqual([]);
    expect(administration.isDone).toBe(true);
    for (const { name } of fleet.machines.filter((machine) => fleet.isAnswering(machine.name)))
      expect(
        fleet.findings(name).filter(({ isQuiet }) => isQuiet !== true),
        name,
      ).toEqual([]);
  },
);
