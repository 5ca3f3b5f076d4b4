import { setTimeout as sleep } from 'node:timers/promises';
import { type GatewayStatus, paths, type PeersResponse } from '@starling/contract';
import { expect } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { TestHosts, incident } from './fleet/fleet.ts';
import { dropBetween, packets, zoneOf } from './fleet/network-faults.ts';

incident(
  'the gateway shows a death and a full disk beyond a partition, and leaves only a node that has failed',
  async () => {
    // The far hosts must be peers. A node without peers considers nobody failed, and only a peer witnesses a death.
    // Random walks can miss a host for minutes, so host-4 is a seed too, which every other host dials.
    const seeds = [1, 2, 4].map((number) => `198.18.0.${number}:9740`);
    const settings = { STARLING_CONNECTION_RATIO: '1', STARLING_SEEDS: seeds.join() };
    const fleet = await TestHosts.start({ hosts: 6, senders: [], settings });
    const fallback = async () => (await fleet.get<GatewayStatus>(paths.gateway))?.fallback;

    const [full, dead] = [5, 6];
    const isZoneConnected = async () => {
      const { peers = [] } = (await fleet.get<PeersResponse>(paths.peers, fleet.host(4))) ?? {};
      return [full, dead].every((number) => peers.some(({ name }) => name === `host-${number}`));
    };
    await eventually('both other hosts of its zone are peers of host-4', isZoneConnected, 90_000);
    await dropBetween(zoneOf(fleet, 'zone-a'), zoneOf(fleet, 'zone-b'), packets.all);
    await fleet.untilFindings([/^zone-b is cut off or down/]);
    await fleet.host(dead).powerOff();
    await fleet.host(full).fillDisk();
    const expected = [
      new RegExp(`zone-b is cut off: host-4 and host-${full} are running`),
      new RegExp(`host-${dead} is missing`),
      new RegExp(`/srv on host-${full} is (?:nearly )?full`),
      /^host-4 +cut off/m,
      /views on its side agree\nThe network has been split since/,
    ];
    let output = '';
    let farFindings: string[] | undefined;
    const showsBothSides = async () => {
      ({ output } = await fleet.starling('status'));
      farFindings = (await fleet.view(fleet.host(full)))?.findings?.map(({ sentence }) => sentence);
      return expected.every((pattern) => pattern.test(output));
    };
    const describe = () => `the status shows both sides:\n${output}\nThe far side finds: ${farFindings?.join('; ')}`;
    await eventually(describe, showsBothSides, 90_000, 3_000);

    // A stopped process stands for a node on a busy machine, whose kernel still accepts connections.
    const designated = fleet.host(1);
    const pid = designated.pid ?? Number.NaN;
    process.kill(pid, 'SIGSTOP');
    await sleep(3_500);
    process.kill(pid, 'SIGCONT');
    expect(await fallback()).toBeNull();
    await designated.powerOff();
    await eventually('the gateway shows another node', fallback, 30_000);
  },
);
