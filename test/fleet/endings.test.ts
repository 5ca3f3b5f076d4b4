/** A service that was stopped on request gets the grace of a reboot, and a service that ended by itself gets none. */
import { expect, it } from 'vitest';
import { skipCalmTime } from './rig/calm-time.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import type { Service } from './rig/service.ts';

const wiki = { name: 'wiki', ports: [8_080], startup: '20s' } as const;
const policy = { checks: { wiki: { url: 'http://host-2:8080/' } } };

async function start(): Promise<{ fleet: Fleet; service: Service }> {
  const machines = hosts(2, (number) => (number === 2 ? { services: [wiki] } : {}));
  const fleet = await Fleet.start({ machines, policy, warmUp: '1m' });
  return { fleet, service: fleet.machine('host-2').service('wiki') };
}

const portFindingOf = (fleet: Fleet) => fleet.findings().find(({ id }) => id.startsWith('port-'));

it('a requested stop of a checked service sends nothing within the grace', async () => {
  const { fleet, service } = await start();
  service.stop();
  await fleet.run('3m');
  expect(portFindingOf(fleet)).toMatchObject({
    suspicion: 'planned',
    evidence: { service: 'wiki', unit: 'wiki.service', port: 8_080, ended: 'on-request' },
  });
  service.start();
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([]);
});

it('the grace of a requested stop ends after five minutes, although the node has restarted', async () => {
  const { fleet, service } = await start();
  service.stop();
  await fleet.run('3m');
  service.machine.node.restart();
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Critical: wiki is down, because wiki on \S+ was stopped/),
  ]);
});

it('a crash gets no grace, and its findings say that the service ended by itself', async () => {
  const { fleet, service } = await start();
  service.kill();
  await fleet.run('90s');
  expect(fleet.takeTexts()).toHaveLength(1);
  const facts = { service: 'wiki', unit: 'wiki.service', ended: 'by-itself' };
  expect(portFindingOf(fleet)?.evidence).toMatchObject({ ...facts, port: 8_080 });
  expect(fleet.findings().find(({ cause }) => cause === 'unit-failed')?.evidence).toMatchObject(facts);
});

it('a program that exits cleanly without a request gets no grace', async () => {
  const { fleet, service } = await start();
  service.exit(0);
  await fleet.run('90s');
  expect(fleet.takeTexts()).toEqual([expect.stringContaining('port 8080')]);
  expect(portFindingOf(fleet)?.evidence).not.toHaveProperty('ended');
});

it.each([
  ['nothing needs', [], []],
  [
    'a client needs',
    [{ name: 'agent', calls: ['host-3:8080'] }],
    [expect.stringMatching(/^Critical: host-3 is missing/)],
  ],
])('an ephemeral host that %s vanishes', async (_title, clients, texts) => {
  const laptop = { services: [wiki], settings: { STARLING_EPHEMERAL: 'true' } };
  const machines = hosts(3, (number) => (number === 3 ? laptop : { services: clients }));
  const fleet = await Fleet.start({ machines, warmUp: '270s' });
  fleet.machine('host-3').cutPower();
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual(texts);
  expect(fleet.sentences()).toEqual([expect.stringMatching(/^host-3: missing/)]);
});

it('all nodes forget an ephemeral host a day after it has vanished, and know the host again when it returns', async () => {
  const machines = hosts(3, (number) => ({ settings: { STARLING_EPHEMERAL: String(number === 3) } }));
  const fleet = await Fleet.start({ machines });
  fleet.machine('host-3').cutPower();
  await skipCalmTime(fleet, '23h');
  expect(fleet.sentences()).toEqual([expect.stringMatching(/^host-3: missing/)]);
  await skipCalmTime(fleet, '9h');
  expect([...fleet.findings('host-1'), ...fleet.findings('host-2')]).toEqual([]);

  fleet.machine('host-3').boot();
  await fleet.run('2m');
  fleet.machine('host-3').cutPower();
  await fleet.run('1m');
  expect(fleet.sentences()).toEqual([expect.stringMatching(/^host-3: missing/)]);
  expect(fleet.takeTexts()).toEqual([]);
});
