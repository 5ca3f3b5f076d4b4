import { expect } from 'vitest';
import { incident } from './fleet/fleet.js';
import { startNetwork } from './fleet/network-faults.js';

incident('a running host that gets a new IP address is not reported as unreachable', async () => {
  const fleet = await startNetwork({
    prepare: ({ settings }) => void (settings['STARLING_LISTEN'] = '0.0.0.0:9740'),
  });
  // All hosts know the address of this seed, and the host has room for connections to only some of them.
  const { namespace, address } = fleet.host(2);
  await namespace.run(`ip address del ${address}/24 dev eth0; ip address add ${address}00/24 dev eth0`);
  // A cut is reported within five windows.
  expect((await fleet.finalTexts(60_000)).join()).not.toContain('cannot reach');
  await fleet.untilWell();
});
