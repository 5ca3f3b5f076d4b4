/**
 * Today's programs open the files in `fixtures`, which needs no git history. The programs of the version that names a folder
 * wrote its files. The fixture of a release is never written again, and its keys belong to no network.
 * The gate opens the files of 0.1.0-beta, 0.1.0 and the last release, and `--all` opens the files of every release.
 */
import { chmodSync, cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EventsResponse, RevocationsResponse, SelfResponse, SeriesResponse } from '@starling/contract';
import type { ChangesResponse, PolicyResponse, SilencesResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it, onTestFailed, onTestFinished, vi } from 'vitest';
import { HostFolder } from '../../../services/cli/src/hosts/host-folder.ts';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { certificateFile, readSavedCertificate } from '../../../services/network/src/certificates/saved-certificate.ts';
import { StateFile } from '../../../services/network/src/storage/state-file.ts';
import { runsEverything } from '../../support/repetitions.ts';
import { ProcessNetwork } from '../integration/node-process.ts';
import { expectWhole, type Stored } from './data-directory.ts';
import { deadlineMs, getJson, queueSettings, today } from './programs.ts';
import { released } from './released-build.ts';
import { lastRelease, type Release, skipReason } from './releases.ts';
import { clockOption, type RunningNode, Site, type SiteFacts } from './site.ts';
import {
  declaredDataFiles,
  filesIn,
  fixtures,
  releasesWith,
  unpackedName,
  unpackSeriesFiles,
  unpackSpareFiles,
} from './stored-files.ts';

const poll = { timeout: deadlineMs, interval: 250 };
const beta = '0.1.0-beta';
const readJson = <T>(...path: string[]): T => JSON.parse(readFileSync(join(...path), 'utf8')) as T;

/** A copy of the fixture of one release, in which the tests run programs. */
interface OpenedFixture {
  /** The folder of the unchanged fixture. */
  readonly fixture: string;
  readonly facts: SiteFacts;
  readonly site: Site;
}

const versions = releasesWith('web-1').filter((version) => runsEverything || ['0.1.0', lastRelease].includes(version));
const openedFixtures = new Map<Release, OpenedFixture>();
const startedNodes = new Map<Release, RunningNode>();

const restartsIn = (folder: string) => readJson<{ restarts: object[] }>(folder, 'web-1/data/restarts.json').restarts;

async function openFixture(version: Release): Promise<OpenedFixture> {
  const fixture = join(fixtures, version);
  const facts = readJson<SiteFacts>(fixture, 'stored.json');
  const folder = mkdtempSync(join(tmpdir(), 'starling-stored-'));
  cpSync(fixture, folder, { recursive: true });
  unpackSpareFiles(folder);
  unpackSeriesFiles(folder);
  // Git does not keep the mode.
  for (const name of filesIn(folder)) chmodSync(join(folder, name), 0o600);
  const site = await Site.open(folder, Date.parse(facts.time) + 10_000 - Date.now());
  site.setQueueLength(2);
  return { fixture, facts, site };
}

/** Checks what the node keeps through every later start. */
async function expectLastingData(opened: OpenedFixture, node: RunningNode, incarnation: number): Promise<void> {
  const { fixture, facts, site } = opened;
  onTestFailed(() => console.log(node.output()));
  await expectWhole(node.get, { ...facts, incarnation });
  const events = async () => (await node.get<EventsResponse>('/v1/events'))?.events.map(({ text }) => text).join();
  await expect.poll(events, { ...poll, message: 'history-recent' }).toContain('Queue a overflows');
  expect(await node.get<SilencesResponse>('/v1/silences')).toMatchObject({ silences: [{ reason: 'repair' }] });
  const revoked = (await node.get<RevocationsResponse>('/v1/revocations'))?.revocations.map(({ name }) => name);
  expect(revoked).toContain('web-4');
  const restarts = restartsIn(fixture);
  expect(restartsIn(site.folder).slice(0, restarts.length + 1)).toMatchObject([...restarts, { isAfterCrash: true }]);
  expect(filesIn(site.folder).join()).not.toContain('damaged');
  if (existsSync(join(fixture, 'web-1/data/policy.json'))) await expectNewerData(fixture, node);
  if (facts.series !== undefined) {
    const { path, values } = facts.series;
    const readValues = async () => (await node.get<SeriesResponse>(path))?.lines[0]?.values;
    await expect.poll(readValues, { ...poll, message: 'series-0' }).toEqual(values);
  }
}

/** Checks the files that 0.1.0 did not have yet. */
async function expectNewerData(fixture: string, node: RunningNode): Promise<void> {
  expect(await node.get<PolicyResponse>('/v1/policy')).toMatchObject({
    source: 'signed',
    error: null,
    text: expect.stringContaining('queue-stuck') as string,
  });
  const marks = async () => (await node.get<ChangesResponse>('/v1/changes'))?.changes.map(({ text }) => text).join();
  await expect.poll(marks, poll).toContain('deploy-42');
  const { incidents } = readJson<{ incidents: { id: string }[] }>(fixture, 'web-1/data/incidents-recent.json');
  for (const { id } of incidents) expect(await node.get(`/v1/incidents/${id}`), id).not.toBeNull();
}

afterAll(async () => {
  for (const { site } of openedFixtures.values()) {
    await site.close();
    rmSync(site.folder, { recursive: true });
  }
});

// The tests of one fixture build on one another. A resolved message takes over 20 s, so the nodes of all fixtures are
// started first, and wait for that message side by side.
describe.each(versions)('the files that %s wrote', (version) => {
  let opened: OpenedFixture;

  beforeAll(async () => {
    opened = await openFixture(version);
    openedFixtures.set(version, opened);
  });

  it('tell commands where the node of the host last ran', () => {
    expect(new HostFolder(opened.site.file('web-1')).apiUrl()).toMatch(/^http:\/\/127\.0\.0\.1:(?!9741$)\d+$/);
  });

  it('start a node with its identity, settings, history, other nodes, silences, revocations and restarts', async () => {
    const node = await opened.site.startNode(today, 'web-1');
    startedNodes.set(version, node);
    await expectLastingData(opened, node, opened.facts.incarnation);
    expect(node.self).toMatchObject({ name: 'web-1', labels: { zone: 'a' } });
  });

  it('continue a condition', async () => {
    const conditions = (await startedNodes.get(version)?.get<SelfResponse>('/v1/self'))?.node.conditions;
    expect(conditions).toContainEqual(
      expect.objectContaining({ text: 'Queue a is full', since: opened.facts.queueFullSince }),
    );
    opened.site.setQueueLength(0);
  });
});

it(`a node opens the data directory of ${beta} whole`, async () => {
  const fixture = join(fixtures, beta);
  const stored = readJson<Stored & { time: string }>(fixture, 'stored.json');
  const startMs = Date.parse(stored.time) + 60_000;
  const offsetMs = startMs - Date.now();

  vi.useFakeTimers({ toFake: ['Date'], now: startMs });
  onTestFinished(() => void vi.useRealTimers());
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const program = await network.prepare('old-1', [], {
    ...queueSettings(network, 'old-1'),
    // This release did not store which nodes had failed, so a node waits 60 intervals for them.
    STARLING_SAMPLE_INTERVAL: '200ms',
    // TLS would check the certificates against the real clock.
    STARLING_API_PLAINTEXT: 'true',
    NODE_OPTIONS: clockOption(offsetMs),
  });
  vi.useRealTimers();

  cpSync(join(fixture, 'ca.crt'), join(program.trustDir, 'released.crt'));
  cpSync(join(fixture, 'data'), program.dataDir, { recursive: true });
  // Git does not keep the mode.
  chmodSync(join(program.dataDir, 'identity.key'), 0o600);
  const node = network.run(program);
  onTestFailed(() => console.log(node.output));
  await expectWhole((path) => getJson(`http://127.0.0.1:${program.apiPort}${path}`), stored);
  expect(readdirSync(program.dataDir).join()).not.toContain('damaged');
});

describe.each(versions)("the files that %s wrote, once today's node runs,", (version) => {
  let opened: OpenedFixture;
  let fixture: string;
  let site: Site;
  let node: RunningNode;

  beforeAll(() => {
    opened = openedFixtures.get(version) as OpenedFixture;
    ({ fixture, site } = opened);
    node = startedNodes.get(version) as RunningNode;
  });

  it('let the condition resolve without being announced again', async () => {
    const aboutQueue = () => site.notifications.filter((text) => text.includes('Queue a is full'));
    await expect.poll(aboutQueue, poll).toEqual([expect.stringMatching(/^ended /)]);
  });

  it('start the gateway of the host with its token', async () => {
    const gateway = await site.startGateway(today);
    onTestFailed(() => console.log(gateway.output()));
    const authorization = `Bearer ${readFileSync(join(fixture, 'web-1/page/token'), 'utf8').trim()}`;
    const session = async () => (await fetch(`${gateway.url}/v1/session`, { headers: { authorization } })).json();
    await expect.poll(session, poll).toMatchObject({ isSignedIn: true });
    await gateway.stop('SIGKILL');
  });

  it('give a pod its last certificate while cert-manager is down', async () => {
    const file = new StateFile({ ...certificateFile, dataDir: site.file('web-1', 'data'), log: console });
    const read = (name: string): string => readFileSync(join(fixture, 'web-1', 'certificate', name), 'utf8');
    const saved = { chainPem: read('tls.crt'), keyPem: read('tls.key'), request: 'a request' };
    expect(await readSavedCertificate(file)).toMatchObject(saved);
  });

  it('include an invitation, from which join writes the same files again', async () => {
    await site.starling(today, 'join web-1.invitation --dir again');
    const names = filesIn(site.file('again'));
    const writtenByJoin = filesIn(join(fixture, 'web-1')).filter((name) => !/^data\/|^overrides\.env$/.test(name));
    expect(names, 'A new file needs a fixture').toEqual(writtenByJoin);
    for (const name of names.filter((name) => /\.(?:crt|key)$/.test(name)))
      expect(readFileSync(site.file('again', name), 'utf8'), name).toBe(
        readFileSync(join(fixture, 'web-1', name), 'utf8'),
      );
    for (const program of ['node', 'gateway'] as const) {
      // The listen address depends on the IP addresses of this machine. The stored scope is the default.
      const {
        STARLING_LISTEN: _listen,
        STARLING_GATEWAY_TOKEN_SCOPE: _scope,
        ...invited
      } = new HostFolder(join(fixture, 'web-1')).variables(program);
      expect(new HostFolder(site.file('again')).variables(program)).toMatchObject(invited);
    }
  });

  it('let the operator invite, revoke and list hosts', async () => {
    const operator = new OperatorFolder(site.file('operator'));
    expect(operator.revocations()).toMatchObject([{ name: 'web-4', key: operator.invitations()[3]?.key }]);
    expect(operator.signer('spare-operator.key').id).toBe(operator.network().operatorKeys[1]);

    writeFileSync(site.file('web-5.invitation'), await site.starling(today, 'invite web-5 --dir operator'));
    await site.starling(today, 'join web-5.invitation --dir web-5');
    const networkOf = (name: string) => {
      const host = new HostFolder(site.file(name));
      const { STARLING_CLUSTER, STARLING_SEEDS, STARLING_OPERATOR_KEYS } = host.variables('node');
      return [STARLING_CLUSTER, STARLING_SEEDS, STARLING_OPERATOR_KEYS, host.roots()];
    };
    expect(networkOf('web-5')).toEqual(networkOf('web-1'));

    await site.starling(today, `revoke web-5 --dir operator --url ${node.url}`);
    const list = await site.starling(today, `invitations --dir operator --url ${node.url}`);
    expect(list).toMatch(
      /\nweb-1 +used [^]*\nweb-2 +used [^]*\nweb-3 +unused [^]*\nweb-4 +revoked [^]*\nweb-5 +revoked /,
    );
  });

  it('get no new neighbour that lacks a fixture', async () => {
    await node.stop();
    const kindOf = (name: string): string =>
      name.replace(/invitations\/.*/, 'invitations/*').replace(/\.spare-\d$/, '');
    const known = [
      ...filesIn(join(fixtures, lastRelease)).map(unpackedName).map(kindOf),
      ...declaredDataFiles().map((name) => `web-1/data/${name}`),
    ];
    const written = filesIn(site.folder).filter((name) => /^(?:operator|web-1)\//.test(name));
    const message = 'These files have no fixture; see test/processes/compatibility/samples.ts';
    expect(
      written.filter((name) => !known.includes(kindOf(name))),
      message,
    ).toEqual([]);
  });

  // This test fails when today's programs write a file in a format that the last release cannot read.
  if (version !== lastRelease) return;
  it.skipIf(skipReason !== '')(
    `still open in ${version} after today's programs have changed them${skipReason}`,
    async () => {
      node = await site.startNode(released, 'web-1');
      await expectLastingData(opened, node, opened.facts.incarnation + 1);
      const list = await site.starling(released, `invitations --dir operator --url ${node.url}`);
      expect(list).toMatch(/\nweb-4 +revoked [^]*\nweb-5 +revoked /);
      await site.starling(released, `revoke web-3 --dir operator --url ${node.url}`);
      await site.starling(released, 'join web-5.invitation --dir web-5');
    },
  );
});
