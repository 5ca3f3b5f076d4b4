/** Deaths while nodes stall. overload.test.ts has the stories of the finding `overloaded`. */
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { isThorough } from '../support/repetitions.ts';
import { maxDeathMessageMs, playRandomStalls } from './random-stalls.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import { starve } from './rig/starvation.ts';

it('a death is told while all nodes stall for 1.5 s of every 2.2 s, and so is their overload', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '30s' });
  for (const [index, { node }] of fleet.machines.entries())
    fleet.after(600 * index, () => fleet.every(2_200, () => node.pause(1_500)));
  await fleet.run('15s');
  fleet.machine('host-3').cutPower();
  await fleet.run('60s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: host-3 is missing/)]);
  await fleet.until(() => fleet.messages.length > 1, '4m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: .* overloaded/)]);
});

it('a sender that freezes, runs for a moment and dies is not called back', async () => {
  const fleet = await Fleet.start({ machines: hosts(3, () => ({ isSender: true })), warmUp: '30s' });
  const rankOf = (id: string): string => createHash('sha256').update(`incident\0${id}`).digest('hex');
  const first = fleet.machines.reduce((a, b) => (rankOf(a.node.key.id) < rankOf(b.node.key.id) ? a : b));
  first.node.pause('50s');
  await fleet.run('65s');
  first.cutPower();
  await fleet.run('20s');
  expect(fleet.findings()).toMatchObject([{ cause: 'missing', quietReasons: ['may-be-stalled'] }]);
  await fleet.run('110s');
  expect(fleet.findings().map(({ cause, isQuiet }) => [cause, isQuiet])).toEqual([['missing', undefined]]);
  expect(fleet.takeTexts()).toEqual([expect.stringContaining(`Critical: ${first.name} is missing`)]);
});

it.each([2, 3])('a first stall of twenty seconds pages nobody among %i machines', async (count) => {
  const fleet = await Fleet.start({ machines: hosts(count), warmUp: '30s' });
  fleet.machine('host-2').node.pause('20s');
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([]);
});

it('a killed node is told at once, and a node that stays frozen within 45 s', async () => {
  const fleet = await Fleet.start({ machines: hosts(4), warmUp: '30s' });
  fleet.machine('host-3').node.crash();
  await fleet.run('20s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: host-3 is missing/)]);
  await fleet.run('30s');
  fleet.machine('host-4').node.pause('1h');
  await fleet.run('45s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: host-4 is missing/)]);
});

it('a starved sender calls a node whose port stays open missing only after five minutes', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '10s' });
  for (const machine of fleet.machines.slice(0, 2)) starve(machine);
  await fleet.run('1m');
  fleet.machine('host-3').node.pause('1h');
  await fleet.run('4m');
  expect(fleet.takeTexts().join('\n')).not.toContain('missing');
  await fleet.until(() => fleet.messages.some(({ text }) => text.startsWith('Critical: host-3 is missing')), '3m');
});

// With the seed 1038, the message about a return falls due after the death, which no stalling sender has noticed yet.
// With the seed 1118, the victim has first lost all its peers to their stalls, which is no flapping of its connection.
const seeds = isThorough ? Array.from({ length: 300 }, (_, index) => 1_001 + index) : [1_038, 1_118];

it.each(seeds)('a death amid random stalls is told in time, and is not taken back (seed %i)', async (seed) => {
  const { toldAfterMs, falseReturns, falseDeaths, story } = await playRandomStalls(seed);
  expect(toldAfterMs, story).toBeLessThanOrEqual(maxDeathMessageMs);
  expect([...falseReturns, ...falseDeaths], story).toEqual([]);
});
