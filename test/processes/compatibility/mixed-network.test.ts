/** Nodes, gateways and command lines of the last release and of today, in one network. The tests build on one another. */
import { readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { RevocationsResponse, TraceResponse } from '@starling/contract';
import type { ChecksResponse, MonitorNodesResponse, MonitorSnapshotMessage } from '@starling/monitor/api';
import { revocationsKind } from '@starling/telemetry/kinds';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { formatProgress, planEntries } from '../../../services/cli/src/hosts/revocation-plan.ts';
import { disagreementOf, failedIn } from '../integration/local-nodes.ts';
import { cluster, type NodeProcess, ProcessNetwork, requestApi } from '../integration/node-process.ts';
import type { ReceivedNotification } from '../integration/notification-server.ts';
import { expectRecordedHour, expectWhole, recordedMetric, recordHour } from './data-directory.ts';
import { deadlineMs, fillQueues, queueSettings, readStream, run, startGateway, today } from './programs.ts';
import { released } from './released-build.ts';
import { currentVersion, lastRelease, skipReason } from './releases.ts';

/** The name of each version begins the names of its nodes. */
const programs = { last: released, new: today };
type Version = keyof typeof programs;

const directions: [Version, Version][] = [
  ['last', 'new'],
  ['new', 'last'],
];
const senders = ['last-1', 'new-1'];
const poll = { timeout: deadlineMs, interval: 250 };

let network: ProcessNetwork;
let operator: OperatorFolder;
const nodes = new Map<string, NodeProcess>();
const node = (name: string) => nodes.get(name) as NodeProcess;
const view = (name: string) => node(name).get<MonitorNodesResponse>('/v1/nodes');
const gateways = { last: '', new: '' };

/** What the webhook accepted about the queues of `last-1`, such as "begun a by new-1". */
const notifications: string[] = [];
/** The senders whose messages the webhook accepts. */
let acceptedSenders = senders;
const webhook = createServer((request, response) => {
  void json(request).then((body) => {
    const { sender, status, findings } = body as ReceivedNotification;
    if (!acceptedSenders.includes(sender)) return void response.writeHead(503).end();
    for (const { name, text } of findings) {
      const queue = /Queue (\w) is full/.exec(text)?.[1];
      if (name === 'last-1' && queue !== undefined) notifications.push(`${status} ${queue} by ${sender}`);
    }
    response.end();
  });
});

const service = createServer((_request, response) => response.end());

async function start(name: string, version: Version, settings: Record<string, string> = {}): Promise<void> {
  const seeds = [...nodes.values()].map(({ address }) => address);
  const keys = { STARLING_OPERATOR_KEYS: operator.signer().id };
  const program = await network.prepare(name, seeds, { ...queueSettings(network, name), ...keys, ...settings });
  await recordHour(program.dataDir);
  nodes.set(name, network.run({ ...program, script: programs[version].node }));
}

async function starling(cli: Version, gateway: Version, from: Version, ...args: string[]) {
  const target = ['--url', gateways[gateway], '--from', `${from}-1`];
  const { code, stdout, stderr } = await run(programs[cli].cli, [...args, ...target]);
  return { code, output: stdout + stderr };
}

function ended(code: number, text: string | RegExp) {
  return { code, output: expect.stringMatching(text) as string };
}

describe.skipIf(skipReason !== '')(`${lastRelease} ("last") beside today's ("new")${skipReason}`, () => {
  beforeAll(async () => {
    network = await ProcessNetwork.open();
    await new Promise<void>((resolve) => webhook.listen(0, '127.0.0.1', resolve));
    await new Promise<void>((resolve) => service.listen(0, '127.0.0.1', resolve));
    const notify = { STARLING_NOTIFY: `http://127.0.0.1:${(webhook.address() as AddressInfo).port}` };
    operator = new OperatorFolder(join(network.folder, 'operator'));
    await operator.create(cluster, ['web-1:9740']);
    for (const version of ['new', 'last'] as const) await start(`${version}-1`, version, notify);
    await start('new-2', 'new');
  });

  afterAll(async () => {
    await network.close();
    for (const server of [webhook, service]) server.close().closeAllConnections();
  });

  it('old and new nodes form one network and agree on its state', async () => {
    for (const name of nodes.keys())
      await expect.poll(async () => disagreementOf(await view(name), [...nodes.keys()]), poll).toBe('');
    for (const name of senders) fillQueues(node(name), { a: 2 });
  });

  it.each(directions)('%s nodes show the values, conditions and history of %s nodes', async (viewer, other) => {
    const seen = () => node(`${viewer}-1`).node(`${other}-1`);
    await expect.poll(seen, poll).toMatchObject({
      values: { 'queue_length{queue="a"}': 2, 'system.memory.utilization': expect.any(Number) as number },
      conditions: [{ severity: 'warning', text: 'Queue a is full' }],
    });
    await expectRecordedHour((path) => node(`${viewer}-1`).get(path), `${other}-1`);
  });

  it.each(['new-1', 'last-1'])('%s gets a trace with the reports of both versions', async (reader) => {
    const traced = async () => (await node(reader).get<TraceResponse>('/v1/trace?origin=new-2'))?.trace;
    const earlier = await traced();
    const nextTrace = async () => ((await traced())?.id === earlier?.id ? null : traced());
    await expect.poll(nextTrace, poll).toMatchObject({ arrivals: [{}, {}], unreported: [] });
  });

  it.each(directions)('the %s gateway streams the view of %s nodes', async (gateway, target) => {
    const others = senders.filter((name) => name !== `${target}-1`).map(node);
    gateways[gateway] ||= (
      await startGateway(network, programs[gateway].gateway, [node(`${target}-1`), ...others])
    ).url;
    const messages = await readStream<MonitorSnapshotMessage>(`${gateways[gateway]}/v1/stream?target=${target}-1`);
    const snapshot = messages.find(({ type }) => type === 'snapshot');
    expect(snapshot?.asOf.name).toBe(`${target}-1`);
    expect(snapshot?.nodes.map(({ name }) => name).sort()).toEqual([...nodes.keys()].sort());
  });

  it.each(directions)('the %s command line works against %s nodes', async (cli, other) => {
    const status = ended(3, new RegExp(['Queue a is full', ...[...nodes.keys()].sort()].join('[^]*')));
    const command = (...args: string[]) => starling(cli, other, other, ...args);
    const trust = node('last-1').program.trustDir;
    expect(await starling(cli, cli, other, 'status')).toEqual(status);
    expect(await command('status')).toEqual(status);
    expect(await command('verify', `${other}-1`, '--history', '--trust', trust)).toEqual(ended(0, /verified[^]*▁.*█/));
    expect(await command('history', `${other}-1`, '--csv')).toEqual(ended(0, recordedMetric));
    expect(await command('history', '--events')).toEqual(ended(0, 'Queue a is full'));
    expect(await command('notify', 'test')).toEqual(ended(0, 'webhook'));
  });

  it.each(directions)(
    'the %s command line applies a policy, and reads checks, incidents and changes, through %s nodes',
    async (cli, other) => {
      const command = (...args: string[]) => starling(cli, other, other, ...args);
      const file = join(network.folder, 'policy.yaml');
      const { port } = service.address() as AddressInfo;
      writeFileSync(file, `checks:\n  shop-${cli}: { url: "http://127.0.0.1:${port}", every: 1s }\n`);
      const applied = await command('apply', file, '--dir', operator.path);
      expect(applied).toEqual(ended(0, 'applied by 3 of 3'));
      // Each version counts the votes of the other version.
      const checks = async () => (await node(`${other}-1`).get<ChecksResponse>('/v1/checks'))?.checks;
      const votes = Array<object>(3).fill({ state: 'up' });
      await expect.poll(checks, poll).toMatchObject([{ name: `shop-${cli}`, state: 'up', places: votes }]);
      expect(await command('checks')).toEqual(ended(0, `shop-${cli}`));
      expect(await command('incidents')).toEqual(ended(0, 'Queue a is full'));
      expect(await command('mark', `deploy-${cli}`)).toEqual(ended(0, 'Marked'));
      const changes = async () => JSON.stringify(await node(`${cli}-1`).get('/v1/changes'));
      await expect.poll(changes, poll).toContain(`deploy-${cli}`);
    },
  );

  it("today's status names the nodes of the last release", async () => {
    const { output } = await starling('new', 'new', 'new', 'status');
    expect(output).toContain(`\nVersions are mixed: ${currentVersion} on 2 machines; ${lastRelease} on last-1.\n`);
  });

  it('senders of both versions send each notification once, and each continues what the other sent', async () => {
    await expect.poll(() => notifications, poll).not.toEqual([]);
    const first = notifications[0]?.split(' ').at(-1) ?? '';
    const second = senders.find((name) => name !== first) ?? '';
    // A sender reports the end of a problem only if it knows that the other sender has reported the beginning.
    acceptedSenders = [second];
    fillQueues(node('last-1'), { a: 0, b: 2 });
    await expect.poll(() => notifications.length, poll).toBeGreaterThanOrEqual(3);
    acceptedSenders = [first];
    fillQueues(node('last-1'), { a: 0, b: 0 });
    await expect.poll(() => notifications.length, poll).toBeGreaterThanOrEqual(4);
    expect([...notifications].sort()).toEqual([
      `begun a by ${first}`,
      `begun b by ${second}`,
      `ended a by ${second}`,
      `ended b by ${first}`,
    ]);
  });

  it('no node has banned a peer or rejected a record as invalid', async () => {
    const reasons = [
      'oversized',
      'malformed',
      'signature-invalid',
      'unsupported-version',
      'too-many-kinds',
      'too-many-bytes',
    ];
    for (const [name, one] of nodes) {
      expect(await one.metric('starling_peers_refused_total'), name).toBe(0);
      const { refused } = await one.self();
      expect(
        reasons.filter((reason) => (refused[reason] ?? 0) > 0),
        name,
      ).toEqual([]);
    }
  });

  it('nodes of both versions apply a revocation', async () => {
    await start('stolen', 'new');
    const current = node('new-1');
    const names = async () => (await current.nodes()).map(({ name }) => name);
    await expect.poll(names, poll).toContain('stolen');
    const wanted = [{ name: 'stolen', node: await node('stolen').id(), key: null, atMs: Date.now() }];
    const signer = operator.signer();
    const entries = planEntries(wanted, { cluster, signer, listId: 'test', present: [], nowMs: Date.now() });
    const path = `/v1/revocations?entry=${Buffer.from(revocationsKind.encode(entries)).toString('base64url')}`;
    await requestApi(current.program.apiPort, path, network.client, { method: 'POST' });
    const progress = async () => formatProgress((await current.get('/v1/revocations')) as RevocationsResponse);
    await expect.poll(progress, poll).toBe('applied by 3 of 3');
    await expect.poll(async () => (await node('last-1').nodes()).map(({ name }) => name), poll).not.toContain('stolen');
    expect(await names()).not.toContain('stolen');
    await node('stolen').kill('SIGTERM');
    nodes.delete('stolen');
  });

  it('a released node that is upgraded keeps its identity, history, missing nodes and forgotten nodes', async () => {
    await start('last-2', 'last');
    await start('last-3', 'last');
    const missing = await node('new-2').id();
    const forgotten = await node('last-2').id();
    for (const name of senders)
      await expect.poll(async () => disagreementOf(await view(name), [...nodes.keys()]), poll).toBe('');
    await Promise.all(['new-2', 'last-2', 'last-3'].map((name) => node(name).kill()));
    const failedAt = (viewer: string) =>
      expect.poll(async () => failedIn(await view(viewer)), { ...poll, message: `the failed nodes of ${viewer}` });
    for (const name of senders) await failedAt(name).toEqual(['last-2', 'last-3', 'new-2']);
    // Each version follows what the other version forgets.
    expect(await starling('last', 'new', 'new', 'forget', 'last-3')).toEqual(ended(0, 'last-3'));
    expect(await starling('new', 'last', 'last', 'forget', 'last-2')).toEqual(ended(0, 'last-2'));
    for (const name of senders) await failedAt(name).toEqual(['new-2']);

    const { id, incarnation } = (await node('last-1').self()).node;
    // No other node remains from which the upgraded node could learn anything.
    await node('new-1').kill('SIGTERM');
    await node('last-1').kill('SIGTERM');
    const { program } = node('last-1');
    const upgraded = network.run({ ...program, script: today.node });
    await expectWhole((path) => upgraded.get(path), { id, incarnation, missing, forgotten });
    expect(readdirSync(program.dataDir).join()).not.toContain('damaged');
  });
});
