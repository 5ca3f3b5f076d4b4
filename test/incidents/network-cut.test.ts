import { expect } from 'vitest';
import { incident } from './fleet/fleet.js';
import { dropBetween, packets, startNetwork, stopDropping } from './fleet/network-faults.js';
import { expectIncident } from './fleet/network-incident.js';

incident('a cut between two of three hosts names both', async () => {
  const fleet = await startNetwork({ hosts: 3 });

  await dropBetween([fleet.host(2)], [fleet.host(3)], packets.all);
  await expectIncident(fleet, /^host-2 and host-3: cannot reach each other; both run/, () => stopDropping(fleet));
  expect(await fleet.finalTexts()).toHaveLength(2);
});
