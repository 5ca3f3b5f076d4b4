import { expect } from 'vitest';
import { incident } from './fleet/fleet.js';
import { dropBetween, packets, startNetwork, stopDropping, zoneOf } from './fleet/network-faults.js';
import { expectIncident } from './fleet/network-incident.js';

incident('a small MTU and a zone that is cut off are one message each', async () => {
  // A sender in the other zone would rightly report that this one is cut off.
  const fleet = await startNetwork({ senders: [1, 3] });
  const repair = () => stopDropping(fleet);

  await dropBetween([fleet.host(4)], fleet.hosts, packets.largerThan(1_400));
  await expectIncident(fleet, /^host-4: large packets to host-4 vanish: check the MTU/, repair);

  await dropBetween(zoneOf(fleet, 'zone-a'), zoneOf(fleet, 'zone-b'), packets.all);
  await expectIncident(fleet, /^zone-b is cut off or down: host-4, host-5 and host-6 are missing/, async () => {
    const { output } = await fleet.starling('status');
    expect(output).toMatch(/^zone-b is cut off or down \(since .*\)\.\n/);
    await repair();
  });
  expect(await fleet.finalTexts()).toHaveLength(4);
});
