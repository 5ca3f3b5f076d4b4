/** A cluster that a public host watches, and the comparison of the uptimes of its site with the truth. */
import { expect } from 'vitest';
import type { MadeUpCluster } from './cluster.ts';
import { Fleet } from './fleet.ts';
import type { MachineSpec } from './machine.ts';
import { podsOf, publicHost, shopCluster } from './places.ts';

export const consent: Partial<MachineSpec> = { settings: { STARLING_PUBLIC_SITES: 'true' } };

/** A start is known to the last record of a cluster, and an end to the next probe. */
const toleranceSeconds = 15;

/** Starts the host `vps` and the cluster `west` with the site `shop.test`. All nodes are senders. */
export async function watchCluster(
  host: Partial<MachineSpec>,
  policy?: object,
  podCount = 3,
): Promise<{ readonly west: MadeUpCluster; readonly fleet: Fleet }> {
  const west = shopCluster('west');
  const machines = [publicHost('vps', host), ...podsOf(west, podCount, { isSender: true })];
  return { west, fleet: await Fleet.start({ machines, warmUp: '2m', ...(policy && { policy }) }) };
}

export async function checkOf(fleet: Fleet, id: string, from: string) {
  return (await fleet.api('getCheck', { params: { id }, from })).check;
}

/** Expects this downtime in the day, the year and the timeline of a check, on every node. */
export async function expectDowntime(fleet: Fleet, id: string, trueSeconds: number): Promise<void> {
  for (const { name } of fleet.machines) {
    const { history, timeline = [] } = await checkOf(fleet, id, name);
    const ofSpans = [history?.day, history?.year].map(
      (totals) => (1 - (totals?.availability ?? 0)) * (totals?.observedSeconds ?? Number.NaN),
    );
    const ofTimeline = timeline
      .filter(({ state }) => state === 'down')
      .reduce((sum, { start, end }) => sum + (Date.parse(end) - Date.parse(start)) / 1_000, 0);
    for (const seconds of [...ofSpans, ofTimeline])
      expect(Math.abs(seconds - trueSeconds), `${id} on ${name} was down for ${seconds} s`).toBeLessThan(
        toleranceSeconds,
      );
  }
}
