import { expect } from 'vitest';
import { incident } from './fleet/fleet.ts';
import { dropBetween, packets, startNetwork, stopDropping } from './fleet/network-faults.ts';
import { expectIncident } from './fleet/network-incident.ts';

incident('a small MTU is one message', async () => {
  const fleet = await startNetwork({ hosts: 4 });

  await dropBetween([fleet.host(4)], fleet.hosts, packets.largerThan(1_400));
  await expectIncident(fleet, /^(?:host-4: )?large packets to host-4 vanish: check the MTU/, () => stopDropping(fleet));
  expect(await fleet.finalTexts()).toHaveLength(2);
});
