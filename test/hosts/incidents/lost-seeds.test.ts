import { paths, type PeersResponse } from '@starling/contract';
import { eventually } from '../../support/eventually.ts';
import { TestHosts, incident } from './fleet/fleet.ts';

incident('nodes that restart after their only seed has died find each other again', async () => {
  const settings = { STARLING_SEEDS: '198.18.0.3:9740' };
  const fleet = await TestHosts.start({ hosts: 3, senders: [], settings });
  const isConnected = async (): Promise<boolean | undefined> =>
    (await fleet.get<PeersResponse>(paths.peers, fleet.host(1)))?.peers.some(({ name }) => name === 'host-2');
  const untilConnected = (): Promise<unknown> => eventually('host-1 is connected to host-2', isConnected, 120_000);
  await untilConnected();

  await fleet.host(3).powerOff();
  await Promise.all([1, 2].map((number) => fleet.host(number).stop()));
  await Promise.all([1, 2].map((number) => fleet.host(number).start()));

  await untilConnected();
});
