import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.js';
import { hosts } from './rig/layouts.js';

async function stall(fleet: Fleet, seconds: readonly number[]) {
  for (const duration of seconds) {
    fleet.machine('host-3').node.pause(`${duration}s`);
    await fleet.run(`${duration + 25}s`);
  }
}

it('a node that keeps stalling is one finding, also while it does not answer', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m' });
  await stall(fleet, [7, 7, 7, 30, 20, 40]);
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: host-3: overloaded: its node keeps stalling/)]);
  await fleet.run('8m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: host-3.*overloaded.* 3\d s/)]);
});

it('an overloaded node that stays away is missing', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m' });
  await stall(fleet, [7, 7, 7]);
  fleet.machine('host-3').cutPower();
  await fleet.run('3m');
  expect(fleet.takeTexts().at(-1)).toMatch(/Critical: host-3: missing/);
});

it('a shortage of memory is the cause of the overload', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m' });
  const machine = fleet.machine('host-3');
  machine.install({ name: 'leak', memoryBytes: 0.93 * machine.memoryBytes }).start();
  await fleet.until(() => fleet.findings().some(({ cause }) => cause === 'memory-used'));
  await stall(fleet, [7, 7, 7, 30]);
  expect(Object.fromEntries(fleet.findings().map(({ cause, role }) => [cause, role]))).toMatchObject({
    'memory-used': 'cause',
    overloaded: 'affected',
  });
});

it('the policy can delay the message about a missing machine, so that two pauses for a snapshot send none', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m', policy: { missing: { notifyAfter: '90s' } } });
  await stall(fleet, [40]);
  await fleet.run('3m');
  await stall(fleet, [40]);
  await fleet.run('6m');
  expect(fleet.takeTexts()).toEqual([]);
  fleet.machine('host-3').cutPower();
  await fleet.run('80s');
  expect([fleet.sentences(), fleet.takeTexts()]).toEqual([[expect.stringMatching(/^host-3: missing/)], []]);
  await fleet.run('40s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: host-3: missing/)]);
});
