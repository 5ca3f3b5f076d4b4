/** Nodes, gateways and command lines of the releases and of today, in one network. The tests build on one another. */
import { readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type {
  ChecksResponse,
  NodeResponse,
  NodesResponse,
  PeersResponse,
  RevocationsResponse,
  SnapshotMessage,
} from '@starling/contract';
import { revocationsKind } from '@starling/features';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.js';
import { formatProgress, planEntries } from '../../../services/cli/src/hosts/revocation-plan.js';
import { disagreementOf, failedIn } from '../integration/local-nodes.js';
import { cluster, type NodeProcess, ProcessNetwork, requestApi } from '../integration/node-process.js';
import type { ReceivedNotification } from '../integration/notification-server.js';
import { expectRecordedHour, expectWhole, recordedMetric, recordHour } from './data-directory.js';
import { deadlineMs, fillQueues, getJson, queueSettings, readStream, run, startGateway, today } from './programs.js';
import { programsOf } from './released-build.js';
import { currentVersion, isRunning, lastRelease, oldestRelease, runningReleases, skipReason } from './releases.js';

/** The name of each version begins the names of its nodes. */
const releaseByVersion = { beta: oldestRelease, first: '0.1.0', second: '0.2.0', last: lastRelease } as const;
type ReleasedVersion = keyof typeof releaseByVersion;
type Version = ReleasedVersion | 'new';

const runningOf = (...versions: ReleasedVersion[]): ReleasedVersion[] =>
  versions.filter((version) => isRunning(releaseByVersion[version]));
const programsOfVersion = (version: Version) => (version === 'new' ? today : programsOf(releaseByVersion[version]));
/** Pairs each released version with today's version, in both orders. */
const directionsOf = (versions: readonly Version[]): [Version, Version][] => [
  ...versions.map((version): [Version, Version] => [version, 'new']),
  ...versions.map((version): [Version, Version] => ['new', version]),
];

const released = runningOf('beta', 'first', 'second', 'last');
const directions = directionsOf(released);
const senders = [...released, 'new'].map((version) => `${version}-1`);
const withoutPolicies = runningOf('beta', 'first').map((version) => `${version}-1`);
/** Beside the senders, the network has the node `new-2`. */
const size = senders.length + 1;
const appliedPolicy = `applied by ${size - withoutPolicies.length} of ${size}; too old: ${withoutPolicies.join(', ')}`;
const reason = skipReason(...released.map((version) => releaseByVersion[version]));
const releaseNames = released.map((version) => `${releaseByVersion[version]} ("${version}")`);
const title = `${releaseNames.join(', ')} beside today's ("new")${reason}`;
const poll = { timeout: deadlineMs, interval: 250 };

let network: ProcessNetwork;
let operator: OperatorFolder;
const nodes = new Map<string, NodeProcess>();
const node = (name: string) => nodes.get(name) as NodeProcess;
const view = (name: string) => node(name).get<NodesResponse>('/v1/nodes');
const gateways = { beta: '', first: '', second: '', last: '', new: '' };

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
  const keys = version === 'beta' ? {} : { STARLING_OPERATOR_KEYS: operator.signer().id };
  const program = await network.prepare(name, seeds, { ...queueSettings(network, name), ...keys, ...settings });
  await recordHour(program.dataDir);
  nodes.set(name, network.run({ ...program, script: programsOfVersion(version).node }));
}

async function starling(cli: Version, gateway: Version, from: Version, ...args: string[]) {
  const target = ['--url', gateways[gateway], '--from', `${from}-1`];
  const { code, stdout, stderr } = await run(programsOfVersion(cli).cli, [...args, ...target]);
  return { code, output: stdout + stderr };
}

function ended(code: number, text: string | RegExp) {
  return { code, output: expect.stringMatching(text) as string };
}

describe.skipIf(reason !== '')(title, () => {
  beforeAll(async () => {
    network = await ProcessNetwork.open();
    await new Promise<void>((resolve) => webhook.listen(0, '127.0.0.1', resolve));
    await new Promise<void>((resolve) => service.listen(0, '127.0.0.1', resolve));
    const notify = { STARLING_NOTIFY: `http://127.0.0.1:${(webhook.address() as AddressInfo).port}` };
    operator = new OperatorFolder(join(network.folder, 'operator'));
    await operator.create(cluster, ['web-1:9740']);
    for (const version of ['new', ...released] as const) await start(`${version}-1`, version, notify);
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

  it.each(directions)('the %s gateway streams the view of %s nodes', async (gateway, target) => {
    const others = senders.filter((name) => name !== `${target}-1`).map(node);
    gateways[gateway] ||= (
      await startGateway(network, programsOfVersion(gateway).gateway, [node(`${target}-1`), ...others])
    ).url;
    const messages = await readStream<SnapshotMessage>(`${gateways[gateway]}/v1/stream?target=${target}-1`);
    const snapshot = messages.find(({ type }) => type === 'snapshot');
    expect(snapshot?.asOf.name).toBe(`${target}-1`);
    expect(snapshot?.nodes.map(({ name }) => name).sort()).toEqual([...nodes.keys()].sort());
  });

  it('the beta gateway gets only signed values of one node, which its page verifies', async () => {
    const differences = async () => {
      const response = await fetch(`${gateways.beta}/v1/nodes/last-1`);
      if (!response.ok) return response.text();
      const shown = Object.keys(((await response.json()) as NodeResponse).node.values);
      const signed = Object.keys(
        (await node('last-1').get<NodeResponse>('/v1/self?deprecated=false'))?.node.values ?? {},
      );
      return [...shown.filter((id) => !signed.includes(id)), ...signed.filter((id) => !shown.includes(id))];
    };
    // A node that has just started still gains series.
    await expect.poll(differences, poll).toEqual([]);
  });

  it('beta nodes answer the requests of the new page', async () => {
    expect(await getJson(`${gateways.new}/v1/nodes/new-1?deprecated=false`)).toMatchObject({
      asOf: { name: 'beta-1' },
    });
    const messages = await readStream<SnapshotMessage>(`${gateways.new}/v1/stream?deprecated=false`);
    expect(messages.find(({ type }) => type === 'snapshot')?.asOf.name).toBe('beta-1');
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

  it.each(directionsOf(runningOf('second', 'last')))(
    'the %s command line applies a policy, and reads checks, incidents and changes, through %s nodes',
    async (cli, other) => {
      const command = (...args: string[]) => starling(cli, other, other, ...args);
      const file = join(network.folder, 'policy.yaml');
      const { port } = service.address() as AddressInfo;
      writeFileSync(file, `checks:\n  shop-${cli}: { url: "http://127.0.0.1:${port}", every: 1s }\n`);
      const applied = await command('apply', file, '--dir', operator.path);
      expect(applied).toEqual(ended(3, appliedPolicy));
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

  it.each(runningOf('second'))(
    "today's apply names what a %s node would skip, and signs only with --force",
    async () => {
      const file = join(network.folder, 'policy.yaml');
      writeFileSync(file, 'x-shared: {}\n');
      const apply = (...flags: string[]) =>
        starling('new', 'new', 'new', 'apply', file, '--dir', operator.path, ...flags);
      expect(await apply()).toEqual(ended(1, /on second-1 will skip the section x-shared[^]*Nothing was changed/));
      expect(await apply('--force')).toEqual(ended(3, /second-1: section x-shared: [^]*applied in part: second-1/));
      writeFileSync(file, '{}');
      expect(await apply()).toEqual(ended(3, appliedPolicy));
    },
  );

  it("today's status names the nodes of the releases", async () => {
    const { output } = await starling('new', 'new', 'new', 'status');
    // The prereleases report the version 0.1.0 too.
    const oldest = isRunning('0.1.0') ? '0.2.0 on second-1; 0.1.0 on beta-1 and first-1' : '0.1.0 on beta-1';
    expect(output).toContain(
      `\nVersions are mixed: ${currentVersion} on 2 machines; ${lastRelease} on last-1; ${oldest}.\n`,
    );
  });

  it('senders of all versions send each notification once, and each continues what another sent', async () => {
    await expect.poll(() => notifications, poll).not.toEqual([]);
    const firstSender = notifications[0]?.split(' ').at(-1) ?? '';
    const otherSenders = senders.filter((name) => name !== firstSender);
    const queues = [...'abcdef'].slice(0, otherSenders.length);
    const expected = [`begun a by ${firstSender}`];
    // Each further sender resolves one queue and reports the next. A sender reports the end of a problem only if it
    // knows that another sender has reported the beginning.
    for (const [index, sender] of otherSenders.entries()) {
      const fullQueue = queues[index + 1];
      acceptedSenders = [sender];
      const lengths = queues.slice(0, index + 2).map((queue) => [queue, queue === fullQueue ? 2 : 0] as const);
      fillQueues(node('last-1'), Object.fromEntries(lengths));
      expected.push(`ended ${queues[index]} by ${sender}`);
      if (fullQueue !== undefined) expected.push(`begun ${fullQueue} by ${sender}`);
      await expect.poll(() => notifications.length, poll).toBeGreaterThanOrEqual(expected.length);
    }
    expect([...notifications].sort()).toEqual(expected.sort());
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

  it('a beta node is named as too old for a revocation, and is not banned for the records that it still relays', async () => {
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
    await expect.poll(progress, poll).toBe(`applied by ${size - 1} of ${size}; too old: beta-1`);

    const rejectedBefore = await current.rejectedCount('revoked');
    await expect.poll(() => current.rejectedCount('revoked'), poll).toBeGreaterThan(rejectedBefore);
    expect(await names()).not.toContain('stolen');
    expect((await current.get<PeersResponse>('/v1/peers'))?.peers.map(({ name }) => name)).toContain('beta-1');
    await node('stolen').kill('SIGTERM');
    nodes.delete('stolen');
  });

  it('a beta node that is upgraded keeps its identity, history, missing nodes and forgotten nodes', async () => {
    await start('last-2', 'last');
    await start('beta-2', 'beta');
    const missing = await node('new-2').id();
    const forgotten = await node('last-2').id();
    for (const name of senders)
      await expect.poll(async () => disagreementOf(await view(name), [...nodes.keys()]), poll).toBe('');
    await Promise.all(['new-2', 'last-2', 'beta-2'].map((name) => node(name).kill()));
    // The beta node still knows the revoked node, and hears that node leave only if the two were connected.
    const failedAt = (viewer: string) =>
      expect.poll(async () => failedIn(await view(viewer)).filter((name) => viewer !== 'beta-1' || name !== 'stolen'), {
        ...poll,
        message: `the failed nodes of ${viewer}`,
      });
    for (const name of senders) await failedAt(name).toEqual(['beta-2', 'last-2', 'new-2']);
    // Each version follows what another version forgets.
    expect(await starling('beta', 'new', 'new', 'forget', 'beta-2')).toEqual(ended(0, 'beta-2'));
    expect(await starling('new', 'beta', 'beta', 'forget', 'last-2')).toEqual(ended(0, 'last-2'));
    for (const name of senders) await failedAt(name).toEqual(['new-2']);

    const { id, incarnation } = (await node('beta-1').self()).node;
    // No other node remains from which the upgraded node could learn anything.
    await Promise.all(senders.filter((name) => name !== 'beta-1').map((name) => node(name).kill('SIGTERM')));
    await node('beta-1').kill('SIGTERM');
    const { program } = node('beta-1');
    fillQueues(node('beta-1'), {});
    // This release did not store which nodes had failed, so a node waits 60 intervals for them.
    const settings = { ...program.settings, STARLING_SAMPLE_INTERVAL: '200ms' };
    const upgraded = network.run({ ...program, settings, script: today.node });
    await expectWhole((path) => upgraded.get(path), { id, incarnation, missing, forgotten });
    expect(readdirSync(program.dataDir).join()).not.toContain('damaged');
  });
});

// Only `--all` has the programs of these releases.
for (const release of runningReleases.filter((other) => !Object.values<string>(releaseByVersion).includes(other)))
  it.skipIf(skipReason(release) !== '')(
    `a node of ${release} joins today's node, and is the seed of another${skipReason(release)}`,
    async ({ onTestFinished }) => {
      const ownNetwork = await ProcessNetwork.open();
      onTestFinished(() => ownNetwork.close());
      const first = await ownNetwork.start('first');
      const program = await ownNetwork.prepare('released', [first.address]);
      const between = ownNetwork.run({ ...program, script: programsOf(release).node });
      const last = await ownNetwork.start('last', [between.address]);

      for (const member of [first, between, last]) {
        const states = async () => (await member.nodes()).map(({ name, state }) => `${name} ${state}`).sort();
        await expect.poll(states, poll).toEqual(['first alive', 'last alive', 'released alive']);
      }
    },
  );
