/** The past has true durations, and neither a restart nor a later decision changes it. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { application, hosts, nginx, postgresql } from './rig/layouts.ts';
import type { Machine, MachineSpec } from './rig/machine.ts';
import { differingMoments, differingPasts } from './rig/pasts.ts';
import { countRequests, type SiteTraffic } from './rig/router.ts';
import { starve } from './rig/starvation.ts';
import { epochMs } from './rig/time.ts';

const fleetMsOf = (time: string | null | undefined): number => Date.parse(time ?? '') - epochMs;
const alive = (...names: string[]): string[] => names.map((name) => `${name} alive`);
const checkOf = (host: string) => ({ checks: { shop: { url: `http://${host}/`, every: '3s', timeout: '2s' } } });

/** Restarts all nodes without their lists of members, as the demo does. The given machine is the first to start. */
async function restartAll(fleet: Fleet, first: string): Promise<void> {
  for (const { node } of fleet.machines) node.stop();
  await fleet.run('20s');
  for (const { node } of fleet.machines) node.storedFiles.delete('nodes.json');
  fleet.machine(first).node.start();
  await fleet.run('5s');
  for (const { node } of fleet.machines) if (node.process === null) node.start();
  await fleet.run('2m');
}

it('a silenced machine that dies, is forgotten and returns changes no earlier moment', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '100s' });
  const { silences } = await fleet.api('addSilence', { query: { node: 'host-3', for: '2h' } });
  // The crash comes long after the node's last save.
  await fleet.run('80s');
  const crashMs = fleet.nowMs;
  fleet.machine('host-3').node.crash();
  await fleet.run('40s');
  await fleet.api('cancelSilence', { params: { id: silences[0]?.id ?? '' } });
  await fleet.run('30s');
  await fleet.api('forgetNode', { params: { id: 'host-3' } });
  const forgottenMs = fleet.nowMs;
  await fleet.run('30s');
  const others = alive('host-1', 'host-2');
  const moments = new Map([
    [crashMs - 100_000, alive('host-1', 'host-2', 'host-3')],
    [crashMs - 20_000, [...alive('host-1', 'host-2', 'host-3'), 'silence of host-3']],
    [crashMs + 30_000, [...others, 'host-3 failed', 'host-3: missing, silenced', 'silence of host-3']],
    [crashMs + 60_000, [...others, 'host-3 failed', 'host-3: missing']],
    [forgottenMs + 20_000, others],
  ]);
  expect(await differingMoments(fleet, moments)).toEqual([]);
  const [missing] = (await fleet.api('listIncidents')).incidents;
  const { report } = await fleet.api('getIncidentReport', { params: { id: missing?.id ?? '' } });
  expect(report.rows.map(({ name }) => name)).toEqual(['host-3']);

  await restartAll(fleet, 'host-3');
  expect(await differingMoments(fleet, moments)).toEqual([]);
  expect(await differingPasts(fleet)).toEqual([]);
  for (const { name: from } of fleet.machines) {
    const { incidents } = await fleet.api('listIncidents', { from });
    expect(
      incidents.map(({ title }) => title),
      from,
    ).toEqual(['host-3 is missing']);
    const { events } = await fleet.api('listEvents', { from, query: { all: 'true', node: 'host-3' } });
    const [failed, forgotten, ...more] = events.filter(({ type }) => type === 'failed' || type === 'forgotten');
    expect([failed?.type, forgotten?.type, more], from).toEqual(['failed', 'forgotten', []]);
    expect(Math.abs(fleetMsOf(failed?.time) - crashMs), from).toBeLessThan(15_000);
    expect(Math.abs(fleetMsOf(forgotten?.time) - forgottenMs), from).toBeLessThan(2_000);
  }
});

it('a silence for one machine does not become a silence for all when the other machine stops', async () => {
  const fleet = await Fleet.start({ machines: hosts(2), warmUp: '30s' });
  await fleet.api('addSilence', { query: { node: 'host-1', for: '2h' } });
  await fleet.run('30s');
  fleet.machine('host-2').node.stop();
  await fleet.run('30s');
  expect(fleet.sentences('host-1').join()).not.toContain('silenced');
});

it('the announcement of silences that cover all machines outlasts a restart', async () => {
  const fleet = await Fleet.start({ machines: hosts(2), warmUp: '30s' });
  for (const { name } of fleet.machines) await fleet.api('addSilence', { query: { node: name, for: '2h' } });
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringContaining('silenced on all machines')]);
  fleet.machine('host-1').node.restart();
  await fleet.run('1m');
  expect(fleet.findings('host-1').map(({ cause }) => cause)).toEqual(['silenced-everywhere']);
  expect(fleet.takeTexts()).toEqual([]);
});

it('a past moment has its programs, also after restarts of the program and of all nodes', async () => {
  const program: MachineSpec = { name: 'shop', prepare: ({ node }) => void (node.isProgram = true) };
  const fleet = await Fleet.start({ machines: [...hosts(2), program], warmUp: '1m' });
  const { node } = fleet.machine('shop');
  const stopMs = fleet.nowMs;
  node.stop();
  await fleet.run('40s');
  node.start();
  await fleet.run('1m');
  const moments = new Map([
    [stopMs - 30_000, alive('host-1', 'host-2', 'shop')],
    [stopMs + 20_000, [...alive('host-1', 'host-2'), 'shop left']],
    [stopMs + 70_000, alive('host-1', 'host-2', 'shop')],
  ]);
  expect(await differingMoments(fleet, moments)).toEqual([]);
  node.restart();
  await fleet.run('30s');
  moments.set(fleet.nowMs, alive('host-1', 'host-2', 'shop'));
  await fleet.run('10s');
  await restartAll(fleet, 'host-1');
  expect(await differingMoments(fleet, moments)).toEqual([]);
});

it('a past moment has an acknowledgement only while that acknowledgement held', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '30s' });
  fleet.machine('host-3').cutPower();
  await fleet.run('1m');
  const givenMs = fleet.nowMs;
  await fleet.api('acknowledge', { query: { name: 'host-3' } });
  await fleet.run('30s');
  await fleet.api('withdrawAcknowledgement', { query: { name: 'host-3' } });
  await fleet.run('30s');
  const states = [];
  for (const afterMs of [-15_000, 15_000, 45_000]) {
    const at = new Date(epochMs + givenMs + afterMs).toISOString();
    const { findings = [] } = await fleet.api('listNodes', { query: { at } });
    states.push(findings.map(({ acknowledged }) => acknowledged !== undefined));
  }
  expect(states).toEqual([[false], [true], [false]]);
});

it('a second crash in one outage keeps its incident, although the stalling peers have not noticed it', async () => {
  const machines = hosts(3, (number) => (number === 3 ? { services: [nginx] } : {}));
  const fleet = await Fleet.start({ seed: 4, machines, policy: checkOf('host-3'), warmUp: '1m' });
  const stalls = [2, 3].map((number) =>
    starve(fleet.machine(`host-${number}`), { longestMs: 30_000, seed: 34 + number }),
  );
  fleet.machine('host-3').service('nginx').isBlocked = true;
  await fleet.run('20s');
  const { node } = fleet.machine('host-1');
  let crashMs = 0;
  for (const [down, up] of [
    ['30s', '105s'],
    ['54s', '0s'],
  ] as const) {
    crashMs = fleet.nowMs;
    node.crash();
    await fleet.run(down);
    node.start();
    await fleet.run(up);
  }
  const expectSecondCrashOn = async (from: string): Promise<void> => {
    const { incidents } = await fleet.api('listIncidents', { from, query: { cause: 'missing', node: 'host-1' } });
    const seconds = incidents
      .filter(({ start }) => Math.abs(fleetMsOf(start) - crashMs) < 60_000)
      .map(({ durationSeconds }) => durationSeconds);
    expect(seconds, from).toHaveLength(1);
    expect(Math.abs((seconds[0] ?? 0) - 54), from).toBeLessThan(20);
  };
  await fleet.run('30s');
  await expectSecondCrashOn('host-2');
  await fleet.run('1m');
  for (const endStalls of stalls) endStalls();
  await fleet.run('1m');
  for (const { name } of fleet.machines) await expectSecondCrashOn(name);
  expect(await differingPasts(fleet)).toEqual([]);
});

/** Plays an outage of 135 s, whose failed requests raise their alarm only after the repair. */
async function playShortOutage(brokenShareAfterwards: number): Promise<string[]> {
  const shop: SiteTraffic = { perSecond: 3 };
  const prepare = (machine: Machine): void => void countRequests(machine, 'nginx', { shop });
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [nginx], prepare }],
    settings: { STARLING_LOGS: 'true', STARLING_REQUESTS_FROM: 'shop=/var/log/nginx/access.log' },
    policy: checkOf('web-1'),
  });
  const server = fleet.machine('web-1').service('nginx');
  server.isBlocked = true;
  shop.brokenShare = 1;
  await fleet.run('135s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop is down/)]);
  server.isBlocked = false;
  shop.brokenShare = brokenShareAfterwards;
  await fleet.run('3m');
  return fleet.takeTexts();
}

it('only the message about its end follows a repaired outage', async () => {
  expect(await playShortOutage(0)).toEqual([expect.stringMatching(/^Resolved: shop works again/)]);
});

it('requests that keep failing after the repair of the front page are announced', async () => {
  expect(await playShortOutage(0.3)).toContainEqual(expect.stringMatching(/^\w+: requests to shop are failing/));
});

it.for([122, 148])('a hang of %i s without a checked victim ends with the next scan', async (seconds) => {
  const fleet = await Fleet.start({
    machines: [
      { name: 'app-1', isSender: true, services: [{ ...application, polls: ['db-1:5432'] }] },
      { name: 'db-1', services: [{ ...postgresql, name: 'postgresql' }] },
    ],
  });
  const database = fleet.machine('db-1').service('postgresql');
  database.isHung = true;
  await fleet.run(1_000 * seconds);
  database.isHung = false;
  const endMs = fleet.nowMs;
  await fleet.run('2m');
  for (const { name: from } of fleet.machines) {
    const [hang] = (await fleet.api('listIncidents', { from, query: { cause: 'port-stalled' } })).incidents;
    expect(hang?.outcome).toBe('resolved');
    expect(fleetMsOf(hang?.end) - endMs).toBeGreaterThanOrEqual(0);
    expect(fleetMsOf(hang?.end) - endMs).toBeLessThanOrEqual(15_000);
  }
});

it('a past moment has the maintenance window and the mute of its time, also on a node that was off', async () => {
  const windows = { backup: { from: '00:02', to: '00:03', timezone: 'UTC' } };
  const fleet = await Fleet.start({ machines: hosts(4), warmUp: '30s' });
  await fleet.apply({ windows });
  fleet.machine('host-4').cutPower();
  await fleet.run(100_000 - fleet.nowMs);
  fleet.machine('host-3').node.stop();
  await fleet.run(210_000 - fleet.nowMs);
  await fleet.apply({ mutes: { gone: { rule: 'missing', machine: 'host-4' } } });
  await fleet.run('50s');
  fleet.machine('host-3').node.start();
  await fleet.run('50s');
  const expectPast = async (): Promise<void> => {
    for (const from of ['host-1', 'host-3']) {
      const states = [];
      for (const atMs of [90_000, 150_000, 195_000, 240_000]) {
        const query = { at: new Date(epochMs + atMs).toISOString() };
        const { findings = [] } = await fleet.api('listNodes', { from, query });
        for (const { name, silence, isQuiet = false } of findings)
          if (name === 'host-4') states.push(`${silence?.id ?? 'none'} ${isQuiet}`);
      }
      expect(states, from).toEqual(['none false', 'window:backup false', 'none false', 'mute:gone true']);
    }
  };
  await expectPast();
  await fleet.apply({});
  await fleet.run('30s');
  fleet.machine('host-1').node.restart();
  await fleet.run('20s');
  await expectPast();
});
