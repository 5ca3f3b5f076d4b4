import { incident } from './fleet/fleet.js';
import { canDelay, delay, dropOneWay, packets, startNetwork, stopDropping } from './fleet/network-faults.js';
import { expectIncident } from './fleet/network-incident.js';

/**
 * A node looks for loss only after it has lost a few packets by chance, and the short window of this test holds few
 * packets. At 5 % in one direction, the time until the finding therefore has a long tail.
 */
const lossDeadlineMs = 240_000;

incident('a host that loses 5 % in one direction is named, with the direction', async () => {
  const fleet = await startNetwork({ hosts: 4 });
  await dropOneWay(fleet.hosts, [fleet.host(2)], packets.share(0.05));
  const sentence = /^host-2: loses about [3-7] % of its packets \(incoming only\)/;
  await expectIncident(fleet, sentence, () => stopDropping(fleet), lossDeadlineMs);
});

(canDelay ? incident : incident.skip)('a host whose round trip rises is named, with both figures', async () => {
  const fleet = await startNetwork({ hosts: 4 });
  const repair = await delay(fleet, fleet.host(4), 200);
  await expectIncident(fleet, /^host-4: the round trip to host-4 rose from \d+ to 2[0-2]0 ms/, repair);
});
