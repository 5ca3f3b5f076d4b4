/** A node with telemetry only and a program that embeds the network, among full nodes. */
import { incrementKind, seedListCodec, seedsEntryKey, seedsKind } from '@starling/telemetry/kinds';
import { signEntry } from '@starling/gossip/format';
import { expect, it } from 'vitest';
import { encodeRevocations, revocationsKind } from '../../services/telemetry/src/members/revocations/record.ts';
import { cluster } from '../protocol/simulator/src/toy-crypto.ts';
import { sumOfMetric } from '../support/exposition.ts';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';
import type { MachineSpec } from './rig/machine.ts';
import { type Duration, epochMs } from './rig/time.ts';

const telemetryOnly = { STARLING_TELEMETRY_ONLY: 'true' };
const sensor: MachineSpec = { name: 'sensor', services: [nginx], isSender: true, settings: telemetryOnly };
const program = (name: string): MachineSpec => ({ name, prepare: ({ node }) => void (node.isProgram = true) });

const startFleet = (warmUp: Duration, ...more: MachineSpec[]): Promise<Fleet> =>
  Fleet.start({ machines: [...hosts(2), sensor, program('app'), ...more], warmUp });

function signed(fleet: Fleet, kind: typeof seedsKind, key: string, value: Uint8Array): { entry: string } {
  const history = { nowMs: epochMs + fleet.nowMs };
  const entry = signEntry({ cluster, kind }, { key, expiresAtMs: null, value }, fleet.operator, history);
  return { entry: Buffer.from(kind.encode([entry])).toString('base64url') };
}

/** Returns the names of the members that the member on this machine considers alive. */
function aliveAt(fleet: Fleet, name: string): string[] {
  const { program: running, api } = fleet.machine(name).node;
  const members = running?.members() ?? api?.view.statuses() ?? [];
  return members.flatMap((member) => (member.state === 'alive' ? member.name : [])).sort();
}

it('full nodes rest beside both kinds, wait for neither, and list them as not watched', async () => {
  const fleet = await startFleet('4m');
  for (const name of ['host-1', 'sensor'])
    expect(sumOfMetric(await fleet.metrics(name), 'starling_sample_interval_seconds')).toBe(15);

  const { api, key } = fleet.machine('host-1').node;
  const increment = api?.view.record(incrementKind, key.id);
  await fleet.until(() => api?.view.record(incrementKind, key.id) !== increment, '3m');

  await fleet.apply({ checks: { site: 'http://sensor/' } });
  await fleet.run('10s');
  expect(await fleet.api('getPolicy')).toMatchObject({ appliedBy: 2, pending: [] });
  expect(await fleet.api('getPage')).toMatchObject({ tooOld: [] });
  expect(await fleet.api('addSilence', { query: { node: 'app', for: '1h' } })).toMatchObject({ oldSenders: [] });
  const chart = await fleet.api('getSeries', { query: { metric: 'system.cpu.utilization' } });
  expect(chart.machines).toEqual({ answered: 2, unanswered: [], notAsked: 0 });

  const doctor = await runCommand(fleet.machine('host-1'), ['doctor']);
  expect(doctor.code).toBe(0);
  expect(doctor.output).toContain(
    'Watched: 3 machines and 1 program, CPU on 2 machines, memory on 2 machines, disks on 2 machines',
  );
  const { gaps, isStarting } = await fleet.api('getCoverage');
  expect(isStarting).toBe(false);
  const ofBoth = gaps.filter(({ machines }) => machines.includes('sensor') || machines.includes('app'));
  expect(ofBoth.map(({ reason }) => reason).sort()).toEqual(['embedding-program', 'telemetry-only']);
  expect(doctor.output).toContain('disks and services on sensor: the node runs with telemetry only');
  expect(doctor.output).toContain('disks and services on app: the member is a program that embeds the network');
  expect([fleet.findings(), fleet.takeTexts()]).toEqual([[], []]);
  expect(fleet.probes.filter(({ from }) => from === 'sensor')).toEqual([]);
});

it('a node with telemetry only serves values, claims no health, and keeps the files of the monitor', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), policy: { checks: { ssh: 'tcp://host-1:22' } }, warmUp: '1m' });
  const machine = fleet.machine('host-2');
  const { node } = machine;
  const restartWith = async (value: string): Promise<Map<string, unknown>> => {
    node.stop();
    await fleet.run('3s');
    const files = new Map<string, unknown>([...node.storedFiles, ...structuredClone(node.blockFiles.files)]);
    node.settings['STARLING_TELEMETRY_ONLY'] = value;
    node.start();
    await fleet.run('30s');
    return files;
  };
  const before = await restartWith('true');
  const disk = machine.mount('/srv');
  disk.usedBytes = disk.sizeBytes;
  await fleet.run('90s');
  expect(fleet.sentences().join()).not.toContain('/srv');

  const { code, output } = await runCommand(machine, ['status']);
  expect(output).toMatch(/^All 3 machines report\.\nhost-2 runs with telemetry only, so it looks for no faults/);
  expect(output).toMatch(/host-2 .* 100\.0 %/);
  expect(code).toBe(3);
  expect(await fleet.api('listNodes', { from: 'host-2' })).not.toHaveProperty('findings');
  for (const route of ['listFindings', 'getCoverage', 'listIncidents', 'getSummary', 'getPolicy'] as const)
    await expect(fleet.api(route, { from: 'host-2' })).rejects.toMatchObject({ problem: 'telemetry-only' });
  expect(await fleet.metrics('host-1')).toContain('starling_findings_omitted');
  expect(await fleet.metrics('host-2')).not.toContain('starling_findings_omitted');

  const after = await restartWith('false');
  const changed = [...before].filter(([name, content]) => JSON.stringify(after.get(name)) !== JSON.stringify(content));
  const filesOfNetwork = ['nodes.json', 'peer-addresses.json'];
  expect([...before.keys()]).toEqual(expect.arrayContaining(['policy.json', 'history', 'series-0']));
  expect(changed.map(([name]) => name).filter((name) => !filesOfNetwork.includes(name))).toEqual([]);
  expect(await fleet.api('getPolicy', { from: 'host-2' })).toMatchObject({ source: 'signed', appliedBy: 3 });
  await fleet.until(() => fleet.sentences().join().includes('/srv'), '2m');
});

it("the planned stop and the death of both kinds are treated like any machine's", async () => {
  const fleet = await startFleet('30s');
  const machines = [fleet.machine('sensor'), fleet.machine('app')];
  for (const { node } of machines) node.stop();
  await fleet.run('2m');
  for (const { name: id } of machines) expect((await fleet.api('getNode', { params: { id } })).node.state).toBe('left');
  expect(fleet.takeTexts()).toEqual([]);
  for (const { node } of machines) node.start();
  await fleet.run('30s');
  for (const machine of machines) {
    machine.cutPower();
    await fleet.run('1m');
    expect(fleet.takeTexts()).toEqual([
      expect.stringContaining(`${machine.name} is missing because it stopped answering`),
    ]);
  }
  expect(fleet.messages.map(({ sender }) => sender)).not.toContain('sensor');
});

it('both kinds obey a revocation and signed seeds, also after a restart', async () => {
  const fleet = await startFleet('20s', { name: 'stolen' });
  const list = encodeRevocations([
    { name: 'stolen', node: fleet.machine('stolen').node.key.id, key: null, atMs: epochMs },
  ]);
  await fleet.api('addRevocations', { query: signed(fleet, revocationsKind, 'list', list) });
  // The new seed has no seed that leads to the others, so only a member that dials the signed seeds can meet it.
  const newSeed = fleet.add({ name: 'new-seed', settings: { STARLING_SEEDS: '' } });
  newSeed.cutPower();
  const seeds = seedListCodec.encode({ seeds: [`${newSeed.address}:9740`], retired: fleet.seeds });
  const answer = await fleet.api('replaceSeeds', { query: signed(fleet, seedsKind, seedsEntryKey, seeds) });
  expect(answer.tooOld).toEqual([]);
  await fleet.run('20s');
  expect(await fleet.api('listRevocations')).toMatchObject({ appliedBy: 4, pending: [] });
  for (const name of ['sensor', 'app']) expect(aliveAt(fleet, name)).toEqual(['app', 'host-1', 'host-2', 'sensor']);

  for (const name of ['host-1', 'host-2', 'sensor', 'app']) fleet.machine(name).cutPower();
  for (const name of ['sensor', 'app']) {
    // Each member is alone with the revoked node and a seed that knows nothing, so it has only its own files.
    newSeed.node.wipe();
    newSeed.boot();
    fleet.machine(name).boot();
    await fleet.run('1m');
    expect(aliveAt(fleet, name)).toEqual([name, 'new-seed'].sort());
    for (const machine of [fleet.machine(name), newSeed]) machine.cutPower();
  }
});

it('values reach a program through full nodes, and questions pass through a program', async () => {
  const fleet = await Fleet.start({ machines: [...hosts(2), program('app'), program('reader')], warmUp: '10s' });
  fleet.network.impair({ from: ['app'], to: ['reader'] });
  fleet.network.impair({ from: ['host-1'], to: ['host-2'] });
  await fleet.run('30s');
  const received: string[] = [];
  fleet.machine('reader').node.program?.subscribe('temperature', ({ origin, value }) => {
    received.push(`${origin.name}: ${Buffer.from(value).toString()}`);
  });
  const { node } = fleet.machine('app');
  node.process?.after(0, () => void node.program?.publish('temperature', Buffer.from('21.5')));
  await fleet.run('3s');
  expect(received).toEqual(['app: 21.5']);
  expect((await fleet.api('listSeries')).machines).toMatchObject({ answered: 2, unanswered: [] });
});
