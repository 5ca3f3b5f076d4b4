/** Real nodes crash and return, and then tell the same past as their peers. */
import { appendFileSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EventsResponse, HistoryResponse } from '@starling/contract';
import type { IncidentInfo, IncidentsResponse, MonitorNodesResponse, SilencesResponse } from '@starling/monitor/api';
import { it, type TestContext } from 'vitest';
import { describeEnd, type TimelineEntry } from '../../../ui/src/domain/timeline-entries.ts';
import { entriesWithIncidents } from '../../../ui/src/monitor/domain/incident-entries.ts';
import { datedIncidents } from '../../../ui/src/monitor/domain/logged-incidents.ts';
import { noRules } from '../../support/cluster-process.ts';
import { type NodeProcess, ProcessNetwork } from './node-process.ts';
import { NotificationServer } from './notification-server.ts';
import { get, poll as shortPoll, starling } from './notifying-hosts.ts';

const options = { timeout: 600_000, concurrent: true };
const poll = { ...shortPoll, timeout: 200_000, interval: 500 };
/** Two nodes may notice an event this far apart. Each absence in these tests is much longer. */
const toleranceMs = 10_000;

async function incidentsOf(node: NodeProcess, cause: string): Promise<IncidentInfo[]> {
  return (await get<{ incidents: IncidentInfo[] }>(node, `/v1/incidents?cause=${cause}`))?.incidents ?? [];
}

/** Returns the entries that the web UI's timeline makes of the node's incidents with this cause, oldest first. */
async function timelineOf(node: NodeProcess, cause: string): Promise<TimelineEntry[]> {
  const response = await get<IncidentsResponse>(node, `/v1/incidents?cause=${cause}`);
  return response === null ? [] : entriesWithIncidents([], datedIncidents(response, Date.now())).toReversed();
}

/** Starts one node in each of the given zones. The first node is the only sender. */
async function startNodes(
  { expect, onTestFinished }: TestContext,
  zones: readonly string[],
  policy: object = {},
  firstSettings: Record<string, string> = {},
) {
  const network = await ProcessNetwork.open();
  const webhook = await NotificationServer.open();
  onTestFinished(() => (webhook.close(), network.close()));
  const [rulesFile, policyFile] = [join(network.folder, 'rules.json'), join(network.folder, 'policy.json')];
  writeFileSync(rulesFile, noRules);
  writeFileSync(policyFile, JSON.stringify(policy));
  const nodes: NodeProcess[] = [];
  for (const [i, zone] of zones.entries()) {
    const seeds = nodes.slice(0, 2).map(({ address }) => address);
    const node = await network.start(`node-${i + 1}`, seeds, {
      STARLING_RULES: rulesFile,
      STARLING_POLICY: policyFile,
      STARLING_LABELS: `zone=${zone}`,
      STARLING_SAMPLE_INTERVAL: '1s',
      STARLING_API_PLAINTEXT: 'true',
      ...(i === 0 && { STARLING_NOTIFY: `http://127.0.0.1:${webhook.port}`, ...firstSettings }),
    });
    nodes.push(node);
  }
  for (const node of nodes)
    await expect.poll(() => get(node, '/v1/self'), poll).toMatchObject({ counts: { alive: zones.length } });
  const [first, witness] = nodes as [NodeProcess, NodeProcess];
  /** Waits until the witness, which measures each second, has made this many further measurements. */
  const pass = async (samples: number): Promise<void> => {
    const sequence = async (): Promise<number> =>
      (await get<{ node: { sequence: number } }>(witness, '/v1/self'))?.node.sequence ?? 0;
    await expect.poll(sequence, poll).toBeGreaterThan((await sequence()) + samples);
  };
  const expectNear = (time: string | null | undefined, other: string | null | undefined): void =>
    expect(Math.abs(Date.parse(time ?? '') - Date.parse(other ?? '')), `${time}, ${other}`).toBeLessThan(toleranceMs);
  return { network, webhook, nodes, first, witness, pass, expectNear };
}

interface Fault {
  readonly name: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

function expectOneEntryEach({ expect }: TestContext, entries: TimelineEntry[], faults: readonly Fault[]): void {
  const near = (timeMs: number): unknown =>
    expect.toSatisfy((shownMs: number) => Math.abs(shownMs - timeMs) < toleranceMs, `near ${timeMs}`);
  expect(entries.map((entry) => [entry.text, entry.fromMs, entry.untilMs, describeEnd(entry)])).toEqual(
    faults.map(({ name, fromMs, untilMs }) => [
      expect.stringContaining(name),
      near(fromMs),
      near(untilMs),
      expect.stringMatching(/^resolved after (?:\d+ min )?\d+ s$/),
    ]),
  );
}

it('a node that crashes during an outage gets the missed events from its peers', options, async (context) => {
  const { expect, onTestFinished } = context;
  let status = 200;
  const shop = createServer((_, response) => response.writeHead(status).end());
  await new Promise<void>((resolve) => shop.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => shop.close().closeAllConnections());
  const url = `http://127.0.0.1:${(shop.address() as AddressInfo).port}`;
  const { network, nodes, first, witness, pass, expectNear } = await startNodes(context, ['a', 'b', 'c', 'd'], {
    checks: { shop: { url, every: '3s', timeout: '2s', slow: false, unreliable: false } },
  });
  const post = (path: string) => fetch(`http://127.0.0.1:${witness.program.apiPort}${path}`, { method: 'POST' });
  await pass(35);
  const brokenAt = new Date().toISOString();
  status = 500;
  await expect.poll(() => incidentsOf(first, 'check-down'), poll).toHaveLength(1);
  await expect.poll(() => incidentsOf(witness, 'check-down'), poll).toHaveLength(1);
  await first.kill();
  const crashedAt = new Date().toISOString();
  const [{ id }] = (await incidentsOf(witness, 'check-down')) as [IncidentInfo];
  const acknowledgements = async () => (await incidentsOf(witness, 'check-down'))[0]?.acknowledgements;
  await starling(witness, 'ack', 'shop', '--comment', 'Looking');
  await expect.poll(acknowledgements, poll).toHaveLength(1);
  await pass(5);
  expect((await post('/v1/acknowledgements/withdraw?name=shop')).ok).toBe(true);
  await expect.poll(acknowledgements, poll).toMatchObject([{ withdrawn: {} }]);
  expect((await post(`/v1/incidents/${id}/notes?text=Unlocked`)).ok).toBe(true);
  await pass(5);
  status = 200;
  // A node that nobody reads evaluates only every ten seconds. All peers are read, so that they date the end alike.
  const outagesOfPeers = () => Promise.all(nodes.slice(1).map((peer) => incidentsOf(peer, 'check-down')));
  await expect.poll(outagesOfPeers, poll).toMatchObject(nodes.slice(1).map(() => [{ outcome: 'resolved' }]));
  const [seen] = (await incidentsOf(witness, 'check-down')) as [IncidentInfo];
  await pass(20);
  const healthyAt = new Date().toISOString();
  await pass(20);

  const expectSamePast = async (node: NodeProcess): Promise<void> => {
    await expect
      .poll(() => incidentsOf(node, 'check-down'), poll)
      .toMatchObject([{ outcome: 'resolved', acknowledgements: seen.acknowledgements }]);
    const [own] = await incidentsOf(node, 'check-down');
    expectNear(own?.start, seen.start);
    expectNear(own?.end, seen.end);
    const moment = await get<MonitorNodesResponse>(node, `/v1/nodes?at=${healthyAt}`);
    expect(moment?.findings?.map(({ cause }) => cause)).toEqual(['missing', 'no-sender']);
    const report = () => get<{ report: { start: string }; markdown: string }>(node, `/v1/incidents/${id}/report`);
    await expect.poll(async () => (await report())?.markdown, poll).toContain('Unlocked');
    expect((await report())?.markdown).toMatch(/acknowledgement withdrawn/i);
    expect(Date.parse((await report())?.report.start ?? '')).toBeGreaterThanOrEqual(Date.parse(brokenAt) - 1_000);
  };
  const returned = network.run(first.program);
  await expectSamePast(returned);
  await expect.poll(() => incidentsOf(returned, 'missing'), poll).toHaveLength(1);
  expectNear((await incidentsOf(returned, 'missing'))[0]?.start, crashedAt);
  const history = `/v1/nodes/node-3/history?metric=system.memory.utilization&from=${crashedAt}&to=${healthyAt}`;
  const means = async (node: NodeProcess) => (await get<HistoryResponse>(node, history))?.series[0]?.means;
  expect(await means(witness)).not.toHaveLength(0);
  await expect.poll(() => means(returned), poll).not.toContain(null);

  await returned.kill();
  await pass(16);
  const again = network.run(first.program);
  await expectSamePast(again);
  await expect.poll(() => incidentsOf(again, 'missing'), poll).toHaveLength(2);
});

it(
  'a restarted node blames no zone for one dead machine, and `forget` changes no earlier moment',
  options,
  async (context) => {
    const { expect } = context;
    const { network, webhook, nodes, first, witness, pass } = await startNodes(context, ['b', 'b', 'b', 'a', 'a', 'a']);
    await pass(20);
    const healthyAt = new Date().toISOString();
    await pass(15);
    await nodes[5]?.kill();
    await pass(100);
    const missingAt = new Date().toISOString();
    await pass(5);
    await first.kill();
    await pass(30);
    const returned = network.run(first.program);
    await expect.poll(() => get(returned, '/v1/self'), poll).toMatchObject({ counts: { alive: 5 } });
    await pass(40);
    expect(webhook.about('node-6', 'missing')).toHaveLength(1);
    expect(
      webhook.texts.filter((text) => /zone[ -]a (?:is|was)|partly|node-[2-5]/.test(text.split('\n')[0] ?? '')),
    ).toEqual([]);
    const all = (await get<{ incidents: IncidentInfo[] }>(returned, '/v1/incidents'))?.incidents ?? [];
    const critical = all.filter(({ finding }) => finding.severity === 'critical');
    expect(critical.map(({ finding }) => finding.name).sort(), JSON.stringify(critical)).toEqual(['node-1', 'node-6']);

    const momentsOn = async (node: NodeProcess): Promise<unknown[]> => {
      const moments = await Promise.all(
        [healthyAt, missingAt].map((at) => get<MonitorNodesResponse>(node, `/v1/nodes?at=${at}`)),
      );
      return moments.map((moment) => ({
        counts: moment?.counts,
        names: moment?.nodes.map(({ name }) => name).sort(),
        sentences: moment?.findings?.map(({ sentence }) => sentence),
      }));
    };
    const before = await momentsOn(witness);
    expect(before).toMatchObject([{ counts: { alive: 6 } }, { counts: { alive: 5, failed: 1 } }]);
    await starling(witness, 'forget', 'node-6');
    await expect.poll(() => get(witness, '/v1/self'), poll).toMatchObject({ counts: { failed: 0 } });
    await pass(5);
    expect(await momentsOn(witness)).toEqual(before);
  },
);

it('a silenced machine that dies, is forgotten and returns changes no earlier moment', options, async (context) => {
  const { expect } = context;
  const { network, nodes, first, witness, pass, expectNear } = await startNodes(context, ['a', 'b', 'c']);
  const victim = nodes[2] as NodeProcess;
  // Like a program, a node with telemetry only publishes no history.
  await network.start('lean', [first.address, witness.address], { STARLING_TELEMETRY_ONLY: 'true' });
  await expect.poll(() => get(witness, '/v1/self'), poll).toMatchObject({ counts: { alive: 4 } });
  await starling(witness, 'silence', 'node-3', '--for', '2h');
  await pass(8);
  const times = [new Date().toISOString()];
  await pass(8);
  await victim.kill();
  const crashedAt = new Date().toISOString();
  // On a busy machine, another node may have been missing for a moment.
  const absence = expect.objectContaining({ outcome: 'open', finding: expect.objectContaining({ name: 'node-3' }) });
  for (const peer of [first, witness])
    await expect.poll(() => incidentsOf(peer, 'missing'), poll).toContainEqual(absence);
  times.push(new Date().toISOString());
  await starling(
    witness,
    'silence',
    'cancel',
    (await get<SilencesResponse>(witness, '/v1/silences'))?.silences[0]?.id ?? '',
  );
  await starling(witness, 'forget', 'node-3');
  await pass(8);
  times.push(new Date().toISOString());
  await pass(2);

  const momentsOn = (node: NodeProcess): Promise<string[][]> =>
    Promise.all(
      times.map(async (at) => {
        const { nodes: members = [], findings = [] } =
          (await get<MonitorNodesResponse>(node, `/v1/nodes?at=${at}`)) ?? {};
        const { silences = [] } = (await get<SilencesResponse>(node, `/v1/silences?at=${at}`)) ?? {};
        return [
          ...members.map(({ name, state }) => `${name} ${state}`).sort(),
          ...findings.flatMap(({ cause, isQuiet, silence }) =>
            isQuiet ? [] : `${cause}${silence ? ', silenced' : ''}`,
          ),
          ...silences.map(({ node: name }) => `silence of ${name}`),
        ];
      }),
    );
  const others = ['lean alive', 'node-1 alive', 'node-2 alive'];
  const expected = [
    [...others, 'node-3 alive', 'silence of node-3'],
    [...others, 'node-3 failed', 'missing, silenced', 'silence of node-3'],
    others,
  ];
  expect(await momentsOn(witness)).toEqual(expected);

  // The demo restarts its nodes without their lists of members.
  await Promise.all([first, witness].map((node) => node.kill('SIGTERM')));
  for (const { program } of nodes) rmSync(join(program.dataDir, 'nodes.json'), { force: true });
  const returned = network.run(victim.program);
  await expect.poll(() => get(returned, '/v1/self'), poll).not.toBeNull();
  for (const node of [network.run(first.program), network.run(witness.program), returned]) {
    await expect.poll(() => momentsOn(node), poll).toEqual(expected);
    expect(await incidentsOf(node, 'silenced-everywhere')).toEqual([]);
    const { events = [] } = (await get<EventsResponse>(node, '/v1/events?all=true&node=node-3')) ?? {};
    expect(events.filter(({ type }) => type === 'forgotten')).toHaveLength(1);
    expectNear(events.find(({ type }) => type === 'failed')?.time, crashedAt);
  }
});

it('a crash that the stalled peers have not noticed is an incident of its true length', options, async (context) => {
  const { expect } = context;
  const { network, nodes, first, pass, expectNear } = await startNodes(context, ['a', 'b', 'c']);
  // The nodes of another network measure the time while this network stands still.
  const { pass: passElsewhere } = await startNodes(context, ['a', 'b']);
  const peers = nodes.slice(1);
  // The node must have saved its history once.
  await pass(40);
  for (const peer of peers) peer.signal('SIGSTOP');
  await first.kill();
  const crashedAt = new Date().toISOString();
  await passElsewhere(35);
  const returned = network.run(first.program);
  const returnedAt = new Date().toISOString();
  for (const peer of peers) peer.signal('SIGCONT');
  for (const node of [...peers, returned]) {
    const crashes = async () => (await incidentsOf(node, 'missing')).filter(({ finding }) => finding.name === 'node-1');
    await expect.poll(crashes, poll).toMatchObject([{ outcome: 'resolved' }]);
    const [crash] = await crashes();
    expectNear(crash?.start, crashedAt);
    expectNear(crash?.end, returnedAt);
  }
});

it('only the message about its end follows a repaired outage with failed requests', options, async (context) => {
  const { expect, onTestFinished } = context;
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'starling-log-')));
  const accessLog = join(folder, 'access.log');
  writeFileSync(accessLog, '');
  let status = 200;
  const shop = createServer((_, response) => response.writeHead(status).end());
  await new Promise<void>((resolve) => shop.listen(0, '127.0.0.1', resolve));
  let visitors = 0;
  const visits = setInterval(() => {
    const [, day, month, year, time] = new Date().toUTCString().split(' ');
    const request = `[${day}/${month}/${year}:${time} +0000] "GET / HTTP/1.1" ${status} 12 "-" "Mozilla/5.0"`;
    appendFileSync(accessLog, `203.0.113.${1 + (visitors++ % 250)} - - ${request}\n`);
  }, 200);
  onTestFinished(() => {
    clearInterval(visits);
    shop.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });
  const url = `http://127.0.0.1:${(shop.address() as AddressInfo).port}`;
  const { webhook, first, pass } = await startNodes(
    context,
    ['a', 'b'],
    { checks: { shop: { url, every: '3s', timeout: '2s', slow: false, unreliable: false } } },
    { STARLING_REQUESTS: 'true', STARLING_REQUESTS_FROM: `shop=${accessLog}` },
  );
  // The node learns the usual answers in six steps of 30 s, and raises an alarm in the fifth step with failures.
  await pass(215);
  status = 500;
  await pass(122);
  status = 200;
  await expect.poll(() => incidentsOf(first, 'requests-failing'), poll).toMatchObject([{ outcome: 'resolved' }]);
  await pass(20);
  const headlines = webhook.texts.map((text) => text.split('\n')[0] ?? '').filter((line) => line.includes('shop'));
  expect(headlines).toEqual([expect.stringMatching(/shop is down/), expect.stringMatching(/^Resolved/)]);
});

it('the timeline shows two short outages of one site as two, each with its own times', options, async (context) => {
  const { expect, onTestFinished } = context;
  let status = 200;
  const shop = createServer((_, response) => response.writeHead(status).end());
  await new Promise<void>((resolve) => shop.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => shop.close().closeAllConnections());
  const url = `http://127.0.0.1:${(shop.address() as AddressInfo).port}`;
  const { nodes, pass } = await startNodes(context, ['a', 'b'], {
    checks: { shop: { url, every: '3s', timeout: '2s', slow: false, unreliable: false } },
  });
  const outcomes = () =>
    Promise.all(nodes.map(async (node) => (await incidentsOf(node, 'check-down')).map(({ outcome }) => outcome)));
  const outages: Fault[] = [];
  for (const samples of [20, 5]) {
    await pass(35);
    const fromMs = Date.now();
    status = 500;
    await expect.poll(outcomes, poll).toEqual(nodes.map(() => expect.arrayContaining(['open'])));
    await pass(samples);
    status = 200;
    outages.push({ name: 'shop', fromMs, untilMs: Date.now() });
    await expect.poll(async () => (await outcomes()).flat(), poll).not.toContain('open');
  }
  for (const node of nodes) expectOneEntryEach(context, await timelineOf(node, 'check-down'), outages);
});

it('the timeline shows two machines that are missing one after the other as two', options, async (context) => {
  const { expect } = context;
  const { network, nodes, first, witness, pass } = await startNodes(context, ['a', 'b', 'c', 'd']);
  const absences: Fault[] = [];
  for (const victim of nodes.slice(2)) {
    const { name } = victim.program;
    const expectOutcome = async (outcome: string): Promise<void> => {
      const absence = expect.objectContaining({ outcome, finding: expect.objectContaining({ name }) });
      for (const peer of [first, witness])
        await expect.poll(() => incidentsOf(peer, 'missing'), poll).toContainEqual(absence);
    };
    await pass(20);
    await victim.kill();
    const fromMs = Date.now();
    await expectOutcome('open');
    await pass(20);
    const returned = network.run(victim.program);
    await expect.poll(() => get(returned, '/v1/self'), poll).not.toBeNull();
    absences.push({ name, fromMs, untilMs: Date.now() });
    await expectOutcome('resolved');
  }
  for (const peer of [first, witness]) expectOneEntryEach(context, await timelineOf(peer, 'missing'), absences);
});
