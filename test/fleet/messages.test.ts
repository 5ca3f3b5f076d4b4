/** What people know after any sequence of outages, and while senders and hosts come and go. */
import { expect, it } from 'vitest';
import { isThorough } from '../support/repetitions.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

/** The manual promises that the last message says "failing" after an outage has lasted this long. */
const trueWhileDownMs = 150_000;
/** The manual promises that the last message says "resolved" after the service has worked for this long. */
const trueWhileUpMs = 720_000;

function startFleet(seed = 1): Promise<Fleet> {
  return Fleet.start({
    machines: hosts(3, (number) => (number === 3 ? { services: [nginx] } : {})),
    policy: { checks: { shop: { url: 'http://host-3/' } } },
    seed,
    warmUp: '30s',
  });
}

it.each(isThorough ? [1, 2, 3, 4, 5, 6, 7, 8] : [1])(
  'damping hides no outage that lasts, and every outage is resolved (seed %i)',
  async (seed) => {
    const fleet = await startFleet(seed);
    const service = fleet.machine('host-3').service('nginx');
    const pick = (choices: readonly number[]): number => choices[Math.floor(fleet.random() * choices.length)] ?? 0;
    const lastText = (): string => fleet.messages.at(-1)?.text ?? '';
    // The first outages are short, so that the later ones meet a problem that counts as flapping.
    const outagesMs = [
      70_000,
      70_000,
      70_000,
      ...Array.from({ length: 2 }, () => pick([15_000, 60_000, 200_000])),
      200_000,
    ];
    for (const [i, outageMs] of outagesMs.entries()) {
      const startMs = fleet.nowMs;
      const sender = fleet.machine(`host-${pick([1, 2])}`).node;
      if (i > 2 && fleet.random() < 0.3) fleet.after(pick([1_000, 20_000]), () => sender.restart());
      service.failureShare = 1;
      await fleet.run(Math.min(outageMs, trueWhileDownMs));
      if (outageMs >= trueWhileDownMs) {
        expect(lastText(), fleet.describe()).toMatch(/^Critical: shop is down/);
        expect(fleet.messages.at(-1)?.atMs, fleet.describe()).toBeGreaterThan(startMs);
        await fleet.run(outageMs - trueWhileDownMs);
      }
      // A short outage can begin just after a probe, and counts as a flap only once it was announced.
      if (i < 3) await fleet.until(() => lastText().startsWith('Critical'), '1m');
      service.failureShare = 0;
      await fleet.run(i < 3 ? 90_000 : pick([70_000, 120_000]));
    }
    await fleet.run(trueWhileUpMs - 70_000);
    expect(lastText(), fleet.describe()).toMatch(/^Resolved: shop/);
    expect(fleet.takeTexts()).toContainEqual(expect.stringContaining('It comes and goes'));
  },
);

it('a service that fails while all senders are down is announced by the first sender that returns', async () => {
  const fleet = await startFleet();
  for (const name of ['host-1', 'host-2']) fleet.machine(name).cutPower();
  await fleet.run('1m');
  fleet.machine('host-3').service('nginx').kill();
  await fleet.run('2m');
  fleet.machine('host-1').boot();
  await fleet.run('100s');
  expect(fleet.takeTexts().filter((text) => /shop/.test(text))).toEqual([expect.stringMatching(/^Critical: /)]);
});

it('the alert about a service ends when its ephemeral host leaves', async () => {
  const fleet = await Fleet.start({
    machines: hosts(3, (number) => (number === 3 ? { services: [nginx] } : {})),
    warmUp: '1m',
  });
  fleet.machine('host-3').service('nginx').kill();
  await fleet.until(() => fleet.messages.length > 0);
  fleet.takeTexts();
  fleet.machine('host-3').node.leave();
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^No longer reported, since host-3 .* has left the network/),
  ]);
});

it('a silence for a check mutes its outage and is itself no news, but a new mute sends one message', async () => {
  const fleet = await Fleet.start({
    machines: hosts(3, (number) => (number === 3 ? { services: [nginx] } : {})),
    policy: { checks: { shop: { url: 'http://host-3/' } } },
    warmUp: '1m',
  });
  const answer = await fleet.api('addSilence', { query: { rule: 'check:shop', for: '3m' } });
  expect(answer).not.toHaveProperty('doubt');
  fleet.machine('host-3').service('nginx').failureShare = 1;
  await fleet.run('170s');
  expect(fleet.takeTexts()).toEqual([]);
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop is down.*Its silence has ended/)]);

  await fleet.api('addSilence', { query: { rule: 'check:shop', for: '1h' } });
  const late = fleet.machine('host-2');
  late.node.stop();
  await fleet.api('addSilence', { query: { node: 'host-2', for: '1h' }, from: 'host-1' });
  const checks = { shop: { url: 'http://host-3/' } };
  await fleet.apply({ checks, mutes: { sly: { rule: ['mute-added', 'missing'] } } }, 'host-1');
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/the mute sly was added.*: it stops the messages about mute-added and missing/),
  ]);
  // A sender that returns must not announce the mute again, and the end of the announcement is no news.
  late.node.start();
  await fleet.run('2m');
  await fleet.apply({ checks }, 'host-1');
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([]);
});

it('after a power cut of all machines, the first sender names only the machine that does not boot', async () => {
  const fleet = await Fleet.start({ machines: hosts(4), warmUp: '1m' });
  for (const machine of fleet.machines) machine.cutPower();
  await fleet.run('1m');
  for (const [i, machine] of fleet.machines.slice(0, 3).entries()) machine.boot(i === 0 ? 10_000 : 55_000);
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: host-4 is missing/)]);
});
