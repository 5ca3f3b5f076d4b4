import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { application, postgresql } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';

it('on hosts without ss, the users of the sockets name the units at both ends of an edge', async () => {
  const prepare = (machine: Machine): void => void machine.programs.delete('ss');
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'app-1', services: [{ ...application, calls: ['db-1:5432'] }], prepare },
      { name: 'db-1', services: [postgresql], prepare },
    ],
  });
  const graph = JSON.stringify(await fleet.api('getGraph'));
  expect(graph).toContain('shop.service');
  expect(graph).toContain('postgresql@15-main');
});

it('on a host without systemctl, the message about a closed port says that it may be a requested stop', async () => {
  const prepare = (machine: Machine): void => void machine.programs.delete('systemctl');
  const machines = [{ name: 'db-1', isSender: true, services: [postgresql], prepare }];
  const fleet = await Fleet.start({ warmUp: '2m', machines });
  fleet.machine('db-1').service(postgresql.name).stop();
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/has stopped listening.*; systemd cannot be asked whether it was stopped/),
  ]);
});
