/** What the owner has set outlasts a new operator key, a partition, a wrong clock and a restored backup. */
import { expect, it } from 'vitest';
import { type ReplicatedEntry, signEntry } from '@starling/gossip/format';
import { packSuccessor, policyEntryKey, policyKind } from '@starling/monitor/policy';
import { encodeRevocations, revocationsKind } from '../../services/telemetry/src/members/revocations/record.ts';
import { cluster } from '../protocol/simulator/src/toy-crypto.ts';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { createKey, type Key } from './rig/keys.ts';
import { hosts, nginx } from './rig/layouts.ts';
import { epochMs, toMs } from './rig/time.ts';

const checking = (...names: string[]): string =>
  JSON.stringify({ checks: Object.fromEntries(names.map((name) => [name, 'http://host-1/'])) });
const startFleet = (count: number): Promise<Fleet> =>
  Fleet.start({
    machines: hosts(count, (number) => ({ isSender: number < 4, services: number === 1 ? [nginx] : [] })),
    warmUp: '20s',
  });
const format = (kind: typeof policyKind, entry: ReplicatedEntry): string =>
  Buffer.from(kind.encode([entry])).toString('base64url');

/** Replaces the policy that one node shows, as `starling apply` does. */
async function apply(fleet: Fleet, from: string, text: string, key: Key = fleet.operator): Promise<void> {
  const shown = await fleet.api('getPolicy', { from });
  const [previous] = policyKind.decode(Buffer.from(shown.entry ?? '', 'base64url')) ?? [];
  const draft = { key: policyEntryKey, expiresAtMs: null, value: packSuccessor(text, previous) };
  const entry = signEntry({ cluster, kind: policyKind }, draft, key, { nowMs: epochMs + fleet.nowMs });
  await fleet.api('applyPolicy', { from, query: { entry: format(policyKind, entry) } });
}

async function restartInTurn(fleet: Fleet): Promise<void> {
  for (const { node } of fleet.machines) {
    node.restart();
    await fleet.run('7s');
  }
}

it('the checks outlast their operator key, which can set nothing new, and each lapse is told once', async () => {
  const fleet = await startFleet(3);
  await apply(fleet, 'host-1', checking('shop'));
  const value = encodeRevocations([{ name: 'stolen', node: 'ab'.repeat(32), key: null, atMs: epochMs }]);
  const draft = { key: 'list', expiresAtMs: null, value };
  const list = signEntry({ cluster, kind: revocationsKind }, draft, fleet.operator, { nowMs: epochMs });
  await fleet.api('addRevocations', { query: { entry: format(revocationsKind, list) } });
  await fleet.run('20s');
  const newKey = createKey(fleet.random);
  for (const { node } of fleet.machines) node.settings['STARLING_OPERATOR_KEYS'] = newKey.id;
  await restartInTurn(fleet);
  await fleet.run('200s');
  const told = fleet.takeTexts().join('\n');
  expect(told.match(/policy is signed by a removed operator key/g)).toHaveLength(1);
  expect(told.match(/revocation of stolen lapsed/g)).toHaveLength(1);
  expect((await fleet.api('listRevocations')).revocations).toEqual([]);
  await expect(apply(fleet, 'host-1', checking())).rejects.toThrow('STARLING_OPERATOR_KEYS');

  await restartInTurn(fleet);
  await fleet.run('30s');
  expect(fleet.takeTexts()).toEqual([]);
  const { output } = await runCommand(fleet.machine('host-2'), ['policy']);
  expect(output).toContain(checking('shop'));
  expect(output).toContain('signed by a removed operator key');
  fleet.machine('host-1').service('nginx').kill();
  await fleet.run('90s');
  expect(fleet.takeTexts().join('\n')).toContain('shop');

  await apply(fleet, 'host-1', checking('shop'), newKey);
  await fleet.run('90s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: the policy no longer depends/)]);
});

it('the policy of a removed operator key hides neither the warning about that key nor an outage', async () => {
  const fleet = await startFleet(2);
  const policy = {
    mutes: { hidden: { rule: 'policy-lapsed' } },
    windows: { night: { from: '23:00', to: '02:00', timezone: 'UTC' } },
    routes: { slack: { severity: 'critical' } },
  };
  await apply(fleet, 'host-1', JSON.stringify(policy));
  await fleet.run('10s');
  expect(await fleet.api('getPolicy')).toMatchObject({ error: null, appliedBy: 2 });
  const newKey = createKey(fleet.random);
  for (const { node } of fleet.machines) node.settings['STARLING_OPERATOR_KEYS'] = newKey.id;
  await restartInTurn(fleet);
  await fleet.run('200s');
  expect(fleet.takeTexts()).toEqual([expect.stringContaining('the policy is signed by a removed operator key')]);
  fleet.machine('host-1').service('nginx').kill();
  await fleet.run('150s');
  expect(fleet.takeTexts().join()).toContain('nginx');
});

it('an edit that is lost in a partition is named once, and edits that a node has only missed are not', async () => {
  const fleet = await startFleet(4);
  await apply(fleet, 'host-1', checking('shop'));
  await fleet.run('10s');
  fleet.machine('host-4').node.stop();
  await fleet.run('5s');
  for (const name of ['first', 'shop']) await apply(fleet, 'host-1', checking(name, 'blog'));
  fleet.machine('host-4').node.start();
  await fleet.run('30s');
  expect(fleet.takeTexts()).toEqual([]);

  const heal = fleet.network.isolate(['host-3', 'host-4']);
  await fleet.run('30s');
  await apply(fleet, 'host-1', checking('shop', 'blog', 'left'));
  await fleet.run('2s');
  await apply(fleet, 'host-3', checking('shop', 'blog', 'right'));
  heal();
  await fleet.run('60s');
  const aboutPolicy = (): string[] => fleet.takeTexts().filter((text) => text.includes('policy'));
  expect(aboutPolicy()).toEqual([
    expect.stringMatching(/an edit of the policy was lost.*lacks checks\.left.*kept on host-1/s),
  ]);

  await restartInTurn(fleet);
  await fleet.run('30s');
  const { output } = await runCommand(fleet.machine('host-1'), ['policy', '--lost']);
  expect(output).toContain(checking('shop', 'blog', 'left'));
  await apply(fleet, 'host-3', checking('shop', 'blog', 'right', 'left'));
  await fleet.run('60s');
  expect(aboutPolicy()).toEqual([]);
  expect(fleet.findings().map(({ cause }) => cause)).not.toContain('policy-edit-lost');
});

it('a restored backup that knows a retired machine and repeats an incarnation pages nobody', async () => {
  const fleet = await startFleet(4);
  const restored = fleet.machine('host-3').node;
  restored.restart();
  await fleet.run('20s');
  const restore = restored.backUp();
  fleet.machine('host-4').node.leave();
  await fleet.run('30s');
  const staying = fleet.machines.slice(0, 3);
  for (const { node } of staying) node.stop();
  await fleet.run('3s');
  for (const machine of staying) {
    machine.clockOffsetMs = toMs('2d');
    machine.node.start();
  }
  await fleet.run('40s');
  restored.stop();
  await fleet.run('1s');
  restore();
  restored.start();
  await fleet.run('150s');
  expect(fleet.takeTexts()).toEqual([]);
  for (const { name } of staying)
    expect((await fleet.api('listNodes', { from: name })).nodes.map(({ state }) => state)).toEqual(
      Array(3).fill('alive'),
    );
});

it('a silence whose signer has retired outlasts a time in which all clocks are ahead', async () => {
  const fleet = await startFleet(3);
  await fleet.api('addSilence', { from: 'host-3', query: { node: 'host-1', for: '2h' } });
  await fleet.run('10s');
  fleet.machine('host-3').node.leave();
  await fleet.run('10s');
  for (const machine of fleet.machines) machine.clockOffsetMs = toMs('2d');
  await fleet.run('20s');
  for (const { node } of fleet.machines.slice(0, 2)) node.restart();
  await fleet.run('20s');
  expect((await fleet.api('listSilences')).silences).toEqual([]);
  for (const machine of fleet.machines) machine.clockOffsetMs = 0;
  await fleet.run('20s');
  expect((await fleet.api('listSilences')).silences).toMatchObject([{ node: 'host-1' }]);
});
