import { expect } from 'vitest';
import { incident } from './fleet/fleet.ts';
import { dropBetween, packets, startNetwork, stopDropping } from './fleet/network-faults.ts';
import { expectIncident } from './fleet/network-incident.ts';

incident('loss is blamed on the host that causes it', async () => {
  const fleet = await startNetwork({ hosts: 4 });

  await dropBetween([fleet.host(4)], fleet.hosts, packets.share(0.1));
  await expectIncident(fleet, /^host-4:? loses about (7|10|15) % of its packets, as \d peers see it/, async () => {
    const { code, output } = await fleet.starling('network');
    expect(output).toMatch(/^host-4 loses about /);
    expect(output).toMatch(/^MACHINE .*\nhost-4 +zone-b +\d +\d+\.\d % /m);
    expect(code).toBe(3);
    await stopDropping(fleet);
  });
  expect(await fleet.finalTexts()).toHaveLength(2);
});
