/** On each platform of rig/platforms.ts, a healthy day is silent, and a broken site and a dead machine are each told once. */
import { expect, it } from 'vitest';
import { skipCalmTime } from './rig/calm-time.ts';
import { MadeUpCluster } from './rig/cluster.ts';
import { ControllerCounts } from './rig/controller-counts.ts';
import type { Machine } from './rig/machine.ts';
import { replaceMachine } from './rig/node-pool.ts';
import { platforms, prepareCluster, prepareMachine } from './rig/platforms.ts';

const gapReasons = ['part-unseen', 'router-blocked', 'site-router-unknown', 'site-unread-kind'];

it.for(platforms)('on $name, only the faults of a day send messages', async (platform) => {
  const prepare = (machine: Machine): void => prepareMachine(platform, machine);
  const settings = { STARLING_ENTRANCES: 'notify', ...platform.settings };
  const deploy = (fresh: MadeUpCluster): void => {
    prepareCluster(platform, fresh);
    fresh.evictsPods = true;
    fresh.deploy('shop/web', 3, { calls: [] });
    fresh.ingress.sites.set('shop.example', { service: 'shop/web' });
  };
  const cluster = await MadeUpCluster.start({ machineCount: 4, settings, warmUp: '10s' }, deploy, prepare);
  const { fleet, network } = cluster;
  const textsAfter = async (duration: '6m' | '10m'): Promise<string[]> => {
    await fleet.run(duration);
    return fleet.takeTexts();
  };
  ControllerCounts.of(cluster).addVisitors('shop.example', { perSecond: 2 });

  await fleet.run('6m');
  cluster.edit('shop/web', { manager: 'helm', image: 'shop:2' });
  await skipCalmTime(fleet, '8h');
  await replaceMachine(cluster, 'node-2', 'new-1', { prepare });
  await skipCalmTime(fleet, '16h');
  expect([await textsAfter('6m'), fleet.sentences()]).toEqual([[], []]);
  const { gaps } = await fleet.api('getCoverage');
  expect(gaps.flatMap(({ reason, subject }) => (gapReasons.includes(reason) ? subject : [])).sort()).toEqual(
    platform.gaps,
  );
  const { nodes } = await fleet.api('listNodes');
  expect(nodes.map(({ labels }) => labels['pool'])).toEqual(Array(4).fill(platform.poolLabel && 'general'));

  network.faults.set('shop/web', 'errors');
  expect(await textsAfter('6m')).toEqual([expect.stringMatching(/^Critical: .*shop\.example/)]);
  network.faults.delete('shop/web');
  expect(await textsAfter('6m')).toEqual([expect.stringMatching(/^Resolved: .*shop\.example/)]);

  fleet.machine('node-4').cutPower();
  expect(await textsAfter('10m')).toEqual([expect.stringMatching(/^Critical: node-4\b/)]);
});
