/** The life of a network: lost seeds, restored snapshots and wrong clocks. test/hosts/lives stages it with real nodes. */
import { seedListCodec, seedsEntryKey, seedsKind } from '@starling/telemetry/kinds';
import { signEntry } from '@starling/gossip/format';
import { expect, it } from 'vitest';
import { cluster } from '../protocol/simulator/src/toy-crypto.ts';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';
import { epochMs, toMs } from './rig/time.ts';

const causesAt = (fleet: Fleet, name: string): string[] => fleet.findings(name).map(({ cause }) => cause);

it('the first host waits for the second without a message', async () => {
  const fleet = await Fleet.start({ machines: hosts(1), warmUp: '2m' });
  expect(fleet.findings()).toMatchObject([{ cause: 'waiting-for-peer', isQuiet: true }]);
  fleet.add({ name: 'host-2' });
  await fleet.run('1m');
  expect([fleet.findings(), fleet.takeTexts()]).toEqual([[], []]);
});

it('a network without its seeds survives a power cut, says so, and takes new seeds', async () => {
  const fleet = await Fleet.start({ machines: hosts(4, (number) => ({ isSender: number > 2 })), warmUp: '30s' });
  const [first, second] = [fleet.machine('host-3'), fleet.machine('host-4')];
  for (const seed of ['host-1', 'host-2']) {
    fleet.machine(seed).cutPower();
    await fleet.run('1m');
    const { output } = await runCommand(first, ['forget', seed]);
    expect(output.includes('No seed is a running member')).toBe(seed === 'host-2');
  }
  await fleet.run('2m');
  fleet.takeTexts();

  for (const machine of [first, second]) machine.cutPower();
  for (const machine of [first, second]) machine.boot();
  await fleet.run('6m');
  expect(causesAt(fleet, 'host-3')).toEqual(['no-seed']);
  expect(fleet.takeTexts().join()).not.toMatch(/cut off|unreachable|missing|seed/);

  const value = seedListCodec.encode({ seeds: [`${second.address}:9740`], retired: fleet.seeds });
  const draft = { key: seedsEntryKey, expiresAtMs: null, value };
  const entry = signEntry({ cluster, kind: seedsKind }, draft, fleet.operator, { nowMs: epochMs + fleet.nowMs });
  await fleet.api('replaceSeeds', { query: { entry: Buffer.from(seedsKind.encode([entry])).toString('base64url') } });
  await fleet.run('30s');
  expect([causesAt(fleet, 'host-3'), causesAt(fleet, 'host-4')]).toEqual([[], []]);
});

it('a sender that is restored from a snapshot revives no cancelled silence and no old policy', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), policy: { missing: { notifyAfter: '1h' } }, warmUp: '10s' });
  const restored = fleet.machine('host-1');
  const { silences } = await fleet.api('addSilence', { query: { node: 'host-3', for: '2d' } });
  await fleet.run('10s');
  const snapshot = new Map(restored.node.storedFiles);
  await fleet.api('cancelSilence', { params: { id: silences[0]?.id ?? '' } });
  const { version } = await fleet.apply({ rules: {} });
  await fleet.run('10s');

  restored.cutPower();
  restored.node.storedFiles.clear();
  for (const [name, text] of snapshot) restored.node.storedFiles.set(name, text);
  restored.boot();
  await fleet.run('1m');
  for (const { name: from } of fleet.machines) {
    expect((await fleet.api('listSilences', { from })).silences).toEqual([]);
    expect((await fleet.api('getPolicy', { from })).version).toBe(version);
  }
});

it.each([-20, 20, 525_600])(
  'a sender whose clock is off by %i minutes keeps the time of the others',
  async (minutes) => {
    const sender = { STARLING_NOTIFY: 'slack:http://chat.example/,alertmanager:http://alerts.example/' };
    const windowStart = new Date(epochMs + toMs('5m')).toISOString().slice(11, 16);
    const windowEnd = new Date(epochMs + toMs('9m')).toISOString().slice(11, 16);
    const fleet = await Fleet.start({
      machines: hosts(3, (number) => ({
        isSender: false,
        services: [nginx],
        ...(number === 1 && { settings: sender }),
      })),
      policy: {
        checks: { shop: { url: 'http://host-3/' } },
        windows: { nightly: { from: windowStart, to: windowEnd, timezone: 'UTC', rule: 'check:shop' } },
      },
      warmUp: '30s',
    });
    const shopMessages = (): string[] => fleet.takeTexts().filter((text) => text.includes('shop'));
    const runUntil = (time: `${number}m`): Promise<void> => fleet.run(toMs(time) - fleet.nowMs);
    await fleet.api('addSilence', { from: 'host-2', query: { rule: 'check:shop', for: '5m' } });
    await fleet.run('5s');
    fleet.machine('host-1').clockOffsetMs = minutes * toMs('1m');
    fleet.machine('host-3').service('nginx').failureShare = 1;

    // The window begins before the silence ends.
    await runUntil('8m');
    expect(shopMessages()).toEqual([]);
    await runUntil('11m');
    expect(shopMessages()).toEqual([expect.stringContaining('Critical: shop is down')]);
    const alerts = fleet.receivers.deliveries
      .filter(({ type }) => type === 'alertmanager')
      .flatMap(({ atMs, body }) =>
        (JSON.parse(body) as { endsAt: string }[]).map(({ endsAt }) => Date.parse(endsAt) - epochMs - atMs),
      );
    expect(Math.round(Math.min(...alerts) / toMs('1m'))).toBe(15 + Math.max(0, minutes));

    await fleet.api('acknowledge', { from: 'host-1', query: { name: 'shop' } });
    await fleet.run('10s');
    const acknowledgedAt = (): number =>
      fleet.machines.filter(({ name }) => fleet.findings(name).some((one) => one.acknowledged !== undefined)).length;
    expect(acknowledgedAt()).toBe(3);
    fleet.machine('host-1').clockOffsetMs = 0;
    await fleet.run('2m');
    expect(acknowledgedAt()).toBe(3);
    expect(shopMessages().filter((text) => !text.includes('cknowledged'))).toEqual([]);
  },
);
