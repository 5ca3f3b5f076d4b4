/** A node that was away tells the same past as its peers, and a later decision changes no earlier moment. */
import type { IncidentInfo } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { Fleet, type FleetSpec } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import { differingPasts } from './rig/pasts.ts';
import { epochMs } from './rig/time.ts';

/** The probes of the shop come every 3 s, so every date must be this close to the truth. */
const toleranceMs = 10_000;

function startShop(count = 4, changes: Partial<FleetSpec> = {}): Promise<Fleet> {
  return Fleet.start({
    machines: hosts(count, (number) => (number === count ? { services: [nginx] } : {})),
    policy: { checks: { shop: { url: `http://host-${count}/`, every: '3s', timeout: '2s' } } },
    warmUp: '1m',
    ...changes,
  });
}

const timeOf = (atMs: number): string => new Date(epochMs + atMs).toISOString();

function expectNear(time: string | null | undefined, atMs: number): void {
  expect(Math.abs(Date.parse(time ?? '') - epochMs - atMs), `${time} for ${timeOf(atMs)}`).toBeLessThan(toleranceMs);
}

async function incidentsOf(fleet: Fleet, cause: string, from = 'host-1'): Promise<IncidentInfo[]> {
  return [...(await fleet.api('listIncidents', { from, query: { cause } })).incidents].reverse();
}

async function sentencesAt(fleet: Fleet, atMs: number, from = 'host-1'): Promise<string[]> {
  const { findings = [] } = await fleet.api('listNodes', { from, query: { at: timeOf(atMs) } });
  return findings.map(({ sentence }) => sentence);
}

/** Each way to be away returns the function that ends the absence after 100 s. */
const absences = {
  crash: ({ node }) => (node.crash(), () => node.start()),
  stop: ({ node }) => (node.stop(), () => node.start()),
  stall: ({ node }) => (node.pause('100s'), () => undefined),
} satisfies Record<string, (machine: Machine) => () => void>;

it.for(['crash', 'stop', 'stall'] as const)(
  'a node takes from its peers an end that it missed in a %s',
  async (way) => {
    const fleet = await startShop();
    const shop = fleet.machine('host-4').service('nginx');
    const startMs = fleet.nowMs;
    shop.isBlocked = true;
    await fleet.run('36s');
    const comeBack = absences[way](fleet.machine('host-1'));
    await fleet.run('5s');
    shop.isBlocked = false;
    const endMs = fleet.nowMs;
    await fleet.run('95s');
    comeBack();
    await fleet.run('1m');
    expect(await differingPasts(fleet)).toEqual([]);
    const outages = await incidentsOf(fleet, 'check-down');
    expect(outages.map(({ outcome }) => outcome)).toEqual(['resolved']);
    expectNear(outages[0]?.start, startMs);
    expectNear(outages[0]?.end, endMs);
    expect((await sentencesAt(fleet, endMs + 40_000)).join()).not.toContain('shop');

    fleet.machine('host-1').node.crash();
    await fleet.run('2m');
    fleet.machine('host-1').node.start();
    await fleet.run('1m');
    expect(await incidentsOf(fleet, 'check-down')).toEqual(outages);
  },
);

it('a node does not join two outages whose pause it has missed', async () => {
  const fleet = await startShop();
  const shop = fleet.machine('host-4').service('nginx');
  shop.isBlocked = true;
  await fleet.run('40s');
  fleet.machine('host-1').node.crash();
  shop.isBlocked = false;
  await fleet.run('60s');
  shop.isBlocked = true;
  const secondMs = fleet.nowMs;
  await fleet.run('50s');
  fleet.machine('host-1').node.start();
  await fleet.run('40s');
  shop.isBlocked = false;
  await fleet.run('1m');
  expect(await differingPasts(fleet)).toEqual([]);
  const outages = await incidentsOf(fleet, 'check-down');
  expect(outages).toHaveLength(2);
  expectNear(outages[1]?.start, secondMs);
});

it('a node has an incident that began and ended in its absence, with the note', async () => {
  const fleet = await startShop();
  const shop = fleet.machine('host-4').service('nginx');
  fleet.machine('host-1').node.stop();
  shop.isBlocked = true;
  await fleet.run('50s');
  shop.isBlocked = false;
  await fleet.run('30s');
  const [seen] = await incidentsOf(fleet, 'check-down', 'host-2');
  const params = { id: seen?.id ?? '' };
  await fleet.api('addIncidentNote', { from: 'host-2', params, query: { text: 'Unlocked the table' } });
  fleet.machine('host-1').node.start();
  await fleet.run('1m');
  expect(await differingPasts(fleet)).toEqual([]);
  const { report } = await fleet.api('getIncidentReport', { from: 'host-1', params });
  expect(report.title).toBe((await fleet.api('getIncidentReport', { from: 'host-2', params })).report.title);
  expect(report.events.map(({ text }) => text)).toContainEqual(expect.stringContaining('Unlocked the table'));
});

it.for(['before', 'during'] as const)(
  'a node that has crashed %s an outage takes its acknowledgements from the peers',
  async (moment) => {
    const fleet = await startShop();
    const shop = fleet.machine('host-4').service('nginx');
    const { node } = fleet.machine('host-1');
    const request = { from: 'host-2', query: { name: 'shop' } };
    if (moment === 'before') node.crash();
    shop.isBlocked = true;
    await fleet.run('40s');
    await fleet.api('acknowledge', { from: 'host-2', query: { name: 'shop', comment: 'Looking' } });
    await fleet.run('15s');
    if (moment === 'during') node.crash();
    await fleet.api('withdrawAcknowledgement', request);
    await fleet.run('15s');
    await fleet.api('acknowledge', request);
    await fleet.run('15s');
    shop.isBlocked = false;
    await fleet.run('30s');
    node.start();
    await fleet.run('30s');
    const [[seen], [taken]] = [
      await incidentsOf(fleet, 'check-down', 'host-2'),
      await incidentsOf(fleet, 'check-down'),
    ];
    expect(seen?.acknowledgements).toMatchObject([{ comment: 'Looking', withdrawn: {} }, { comment: '' }]);
    expect(taken?.acknowledgements).toEqual(seen?.acknowledgements);
    expect(taken?.finding.acknowledged).toEqual(seen?.finding.acknowledged);
  },
);

it.for(['crash', 'stall'] as const)('an end that all nodes have missed in a %s is called not seen', async (way) => {
  const fleet = await startShop(3);
  const shop = fleet.machine('host-3').service('nginx');
  shop.isBlocked = true;
  await fleet.run('40s');
  const returns = fleet.machines.map(absences[way]);
  await fleet.run('5s');
  shop.isBlocked = false;
  const endMs = fleet.nowMs;
  await fleet.run('95s');
  for (const comeBack of returns) comeBack();
  await fleet.run('3m');
  for (const { name: from } of fleet.machines) {
    const outages = await incidentsOf(fleet, 'check-down', from);
    expect(outages.map(({ outcome }) => outcome)).toEqual(['unknown']);
    expect((await sentencesAt(fleet, endMs + 40_000, from)).join()).not.toContain('shop');
    const { events } = await fleet.api('listEvents', { from });
    expect(events.map(({ text }) => text)).toContainEqual(expect.stringMatching(/^shop.*; end not seen\.$/));
    const { markdown } = await fleet.api('getIncidentReport', { from, params: { id: outages[0]?.id ?? '' } });
    expect(markdown).toContain('**End not seen**');
  }
});

it('the memory of a restarted node raises no finding about the zone of a dead machine', async () => {
  const machines = hosts(6, (number) => ({ zone: number > 3 ? 'zone-a' : 'zone-b' }));
  const fleet = await Fleet.start({ machines, warmUp: '1m' });
  fleet.machine('host-6').node.crash();
  await fleet.run('100s');
  fleet.machine('host-1').node.crash();
  await fleet.run('30s');
  fleet.machine('host-1').node.start();
  const sentences = new Set<string>();
  for (let step = 0; step < 100; step++) {
    await fleet.run(100);
    if (fleet.isAnswering('host-1')) for (const sentence of fleet.sentences('host-1')) sentences.add(sentence);
  }
  await fleet.run('3m');
  expect([...sentences, ...fleet.takeTexts()].filter((text) => /zone-a is|host-[2-5]: /.test(text))).toEqual([]);
  expect(await incidentsOf(fleet, 'zone-unreachable')).toEqual([]);
});

it.for([16, 120])('all nodes give a crash of %i s its true start, also the crashed node', async (seconds) => {
  const fleet = await startShop(3, { warmUp: '80s' });
  fleet.every('5s', () => void fleet.request('listNodes', { from: 'host-2' }));
  await fleet.run('25s');
  const crashMs = fleet.nowMs;
  fleet.machine('host-1').node.crash();
  await fleet.run(1_000 * seconds);
  fleet.machine('host-1').node.start();
  await fleet.run('3m');
  for (const { name: from } of fleet.machines) {
    const outages = await incidentsOf(fleet, 'missing', from);
    expect(outages, from).toHaveLength(1);
    expectNear(outages[0]?.start, crashMs);
    const { events } = await fleet.api('listEvents', { from });
    expectNear(events.find(({ type }) => type === 'failed')?.time, crashMs);
    expect(await sentencesAt(fleet, crashMs - toleranceMs, from)).toEqual([]);
  }
});

it('a restarted node has the values that other machines have sent in its absence', async () => {
  const fleet = await startShop(3, { warmUp: '10m' });
  fleet.machine('host-1').node.crash();
  await fleet.run('4m');
  fleet.machine('host-1').node.start();
  await fleet.run('10s');
  const gapsOf = async (from: string): Promise<number | undefined> => {
    const query = { from: '10m', to: '1m', metric: 'system.memory.utilization' };
    const { series } = await fleet.api('getNodeHistory', { from, params: { id: 'host-3' }, query });
    return series[0]?.means.filter((mean) => mean === null).length;
  };
  expect([await gapsOf('host-1'), await gapsOf('host-2')]).toEqual([0, 0]);
});

it('a forgotten machine keeps its name and its place in earlier moments', async () => {
  const fleet = await startShop();
  const healthyMs = fleet.nowMs;
  await fleet.run('30s');
  fleet.machine('host-3').cutPower();
  await fleet.run('90s');
  const missingMs = fleet.nowMs - 10_000;
  const momentsOn = async (from: string): Promise<unknown[]> => {
    const moments: unknown[] = [];
    for (const atMs of [healthyMs, missingMs]) {
      const { nodes, counts } = await fleet.api('listNodes', { from, query: { at: timeOf(atMs) } });
      moments.push({ counts, nodes: nodes.map(({ name, state }) => `${name} ${state}`).sort() });
    }
    return moments;
  };
  const before = await momentsOn('host-1');
  expect(before).toMatchObject([{ counts: { alive: 4 } }, { counts: { alive: 3, failed: 1 } }]);
  await fleet.api('forgetNode', { params: { id: 'host-3' } });
  await fleet.run('30s');
  expect(await momentsOn('host-1')).toEqual(before);
  const { nodes } = await fleet.api('listNodes', { query: { at: timeOf(fleet.nowMs - 5_000) } });
  expect(nodes.map(({ name }) => name)).not.toContain('host-3');

  fleet.machine('host-1').node.crash();
  fleet.machine('host-1').node.start();
  await fleet.run('30s');
  expect(await momentsOn('host-1')).toEqual(before);
});

it('a report dates a closed port no earlier than it closed, and lists a withdrawn acknowledgement', async () => {
  const fleet = await startShop(3, { warmUp: '4m' });
  const closedMs = fleet.nowMs;
  fleet.machine('host-3').service('nginx').exit(1);
  await fleet.run('1m');
  await fleet.api('acknowledge', { query: { name: 'shop', comment: 'Looking' } });
  await fleet.run('20s');
  await fleet.api('withdrawAcknowledgement', { query: { name: 'shop' } });
  const withdrawnMs = fleet.nowMs;
  await fleet.run('20s');
  for (const { name: from } of fleet.machines) {
    const [outage] = await incidentsOf(fleet, 'check-down', from);
    const { report } = await fleet.api('getIncidentReport', { from, params: { id: outage?.id ?? '' } });
    expect(Date.parse(report.start) - epochMs).toBeGreaterThanOrEqual(closedMs - 1_000);
    const onCall = report.events.filter(({ type }) => type === 'acknowledgement');
    expect(onCall.map(({ text }) => text)).toEqual([
      expect.stringMatching(/^acknowledged by .*: Looking$/),
      expect.stringMatching(/^acknowledgement withdrawn/),
    ]);
    expectNear(onCall[1]?.time, withdrawnMs);
  }
});
