import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';

it('a dead uplink of all probers is one incident with one end, and one dead provider is not the uplink', async () => {
  const ports = [8_001, 8_002, 8_003];
  const fleet = await Fleet.start({
    // The machine `far` stands for the internet. Its node neither probes nor knows that it serves the domains.
    machines: [
      ...hosts(3),
      { name: 'far', settings: { STARLING_CHECKS: 'false' }, services: [{ name: 'web', ports }] },
    ],
    aliases: Object.fromEntries(ports.map((port) => [`site-${port}.example`, 'far'])),
    policy: {
      checks: Object.fromEntries(
        ports.map((port, i) => [
          `site-${i}`,
          { url: `http://site-${port}.example:${port}/`, every: `${60 + 17 * i}s` },
        ]),
      ),
    },
    warmUp: '150s',
  });
  const repairs = ports.map((port) => fleet.network.impair({ to: ['far'], port }));
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: the uplink is probably down.*site-0, site-1, site-2/s),
  ]);
  for (const repair of repairs) repair();
  await fleet.run('4m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Resolved/)]);
  fleet.network.impair({ to: ['far'], port: 8_001 });
  await fleet.run('100s');
  expect(fleet.findings().map(({ cause }) => cause)).toEqual(['check-down']);
});
