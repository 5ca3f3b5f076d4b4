import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withValues } from './rig/debian.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';

async function stall(fleet: Fleet, seconds: readonly number[]) {
  for (const duration of seconds) {
    fleet.machine('host-3').node.pause(`${duration}s`);
    await fleet.run(`${duration + 25}s`);
  }
}

it('a node that keeps stalling is one finding, also while it does not answer', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m' });
  await stall(fleet, [7, 7, 7, 30, 20, 40]);
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Warning: host-3 is overloaded: the Starling process keeps stalling/),
  ]);
  await fleet.run('8m');
  await stall(fleet, [7]);
  await fleet.run('8m');
  expect(fleet.takeTexts()).toEqual([]);
  await fleet.run('10m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: host-3.*overloaded.* 3\d s/)]);
});

it('an overloaded node that stays away is missing', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m' });
  await stall(fleet, [7, 7, 7]);
  fleet.machine('host-3').cutPower();
  await fleet.run('3m');
  expect(fleet.takeTexts().at(-1)).toMatch(/Critical: host-3 is missing/);
});

it('an overload hides a mount that times out, but not a mount that fails', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m' });
  const { failures } = fleet.machine('host-3').files;
  const causes = () => fleet.findings().map(({ cause }) => cause);
  await stall(fleet, [7, 7, 7]);
  failures.set('/', 'no-answer');
  await stall(fleet, [7, 7]);
  expect(causes()).toEqual(['overloaded']);
  failures.set('/', 'stale file handle');
  await stall(fleet, [7, 7]);
  expect(causes()).toContain('mount-unusable');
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

it('CPUs that stay busy add no message to the overload', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m' });
  const machine = fleet.machine('host-3');
  machine.install({ name: 'encoder', cpu: machine.cpus }).start();
  await fleet.run('7m');
  await stall(fleet, [7, 7, 7, 7, 7, 7, 7, 7]);
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: host-3 is overloaded/)]);
  expect(fleet.findings().find(({ cause }) => cause === 'cpu-busy')).toMatchObject({ role: 'affected' });
});

it('a leak that makes its machine thrash is one warning, and one more message when it becomes critical', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '16m' });
  const machine = fleet.machine('host-3');
  const leak = machine.install({ name: 'leak', memoryBytes: 0.5 * machine.memoryBytes });
  leak.start();
  leak.leakedBytesPerSecond = machine.memoryBytes / 1_000;
  await fleet.until(() => machine.usedMemoryBytes > 0.92 * machine.memoryBytes);
  leak.leakedBytesPerSecond = machine.memoryBytes / 30_000;
  machine.pressure.memory = 0.4;
  machine.pressure.io = 0.8;
  await fleet.run('3m');
  await stall(fleet, [7, 7, 7, 7]);
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: host-3 will run out of memory.*leak\.service/)]);
  expect(fleet.findings().map(({ cause }) => cause)).toEqual(expect.arrayContaining(['io-pressure', 'overloaded']));
  machine.pressure.memory = 0.9;
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: host-3 will run out of memory.*leak\.service/)]);
  leak.leakedBytesPerSecond = 0;
  Object.assign(machine.pressure, { memory: 0, io: 0 });
  await fleet.run('6m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved/)]);
  await fleet.run('8m');
  expect(fleet.takeTexts()).toEqual([]);
});

it('a recorded leak that ends in the swap space is one message, and resolves only when its memory is freed', async () => {
  const { MemTotal, SwapTotal, rows } = JSON.parse(
    readFileSync(new URL('rig/debian-12-leak.json', import.meta.url), 'utf8'),
  ) as { MemTotal: number; SwapTotal: number; rows: [number, number, number, number][] };
  let row = rows[0]!;
  const prepare = ({ files }: Machine): void => {
    const values = {
      MemTotal: () => MemTotal,
      SwapTotal: () => SwapTotal,
      MemAvailable: () => row[0],
      SwapFree: () => row[1],
    };
    files.write('/proc/meminfo', withValues(files.read('/proc/meminfo'), values));
    files.write('/proc/pressure/memory', () => `some total=${row[2]}\nfull total=${row[2]}\n`);
  };
  const host = { prepare, services: [{ name: 'leak' }] };
  const fleet = await Fleet.start({ machines: hosts(2, (number) => (number === 2 ? host : {})), warmUp: '12m' });
  for (row of rows) {
    fleet.machine('host-2').service('leak').memoryBytes = row[3];
    await fleet.run('10s');
  }
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: host-2 will run out of memory.*leak\.service/)]);
  row = [rows[0]![0], SwapTotal, row[2], 0];
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved/)]);
});

it('an earlier overload is not the cause of a leak', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '16m' });
  const machine = fleet.machine('host-3');
  await stall(fleet, [7, 7, 7]);
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: host-3 is overloaded/)]);
  const leak = machine.install({ name: 'leak', memoryBytes: 0.6 * machine.memoryBytes });
  leak.start();
  leak.leakedBytesPerSecond = machine.memoryBytes / 1_000;
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: host-3 will run out of memory/)]);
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
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: host-3 is missing/)]);
});
