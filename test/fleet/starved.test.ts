import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { starve } from './rig/starvation.ts';

it('starved machines are one incident, beside which a dead database leads its own message', async () => {
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'lb', isSender: true, services: [{ name: 'haproxy', ports: [80], balances: ['app:8080'] }] },
      { name: 'app', services: [{ name: 'app', ports: [8_080], calls: ['db:5432'] }] },
      { name: 'db', services: [{ name: 'postgresql', ports: [5_432] }] },
      { name: 'spare' },
    ],
    policy: { checks: { shop: 'http://lb/' } },
  });
  for (const machine of fleet.machines) starve(machine);
  await fleet.run('150s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: most machines are overloaded \([34] of 4\)/)]);

  fleet.machine('db').service('postgresql').kill();
  await fleet.run('150s');
  const texts = fleet.takeTexts();
  expect(texts.length).toBeLessThanOrEqual(3);
  expect(texts).toContainEqual(
    expect.stringMatching(/^Critical: (?:shop is down, probably because )?postgresql on db (?:is down|was killed)/),
  );
  expect(texts.join('\n')).toContain('shop');
  expect(texts.join('\n')).not.toMatch(/^(?:Resolved|Warning)/m);
  const database = fleet.findings().find(({ cause }) => cause === 'unit-failed');
  expect(database?.notBlamed?.map(({ sentence }) => sentence)).toContainEqual(expect.stringMatching(/^db: overloaded/));
});
