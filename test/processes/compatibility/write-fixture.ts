/**
 * Lets the programs of the last release write their stored files into `fixtures/VERSION`. Run this once, after adding a release
 * to releases.ts. The run takes two minutes, because a node writes `history-recent` only after 90 seconds:
 *
 *     npx vitest run --project fixture
 */
import { cpSync, existsSync, lstatSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodesResponse, SelfResponse, SeriesResponse } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import type { saveCertificate } from '../../../services/network/src/certificates/saved-certificate.ts';
import { recordHour } from './data-directory.ts';
import { deadlineMs } from './programs.ts';
import { importReleased, type Programs, released, releaseFolder } from './released-build.ts';
import { lastRelease } from './releases.ts';
import { type RunningNode, type SeriesFact, Site, type SiteFacts } from './site.ts';
import { declaredDataFiles, filesIn, fixtures, packSeriesFiles, packSpareFiles } from './stored-files.ts';

const poll = { timeout: 2 * deadlineMs, interval: 250 };

it(`${lastRelease} writes its fixture`, async () => {
  const fixture = join(fixtures, lastRelease);
  const message = `${fixture} exists, and the fixture of a release is never written again`;
  expect(existsSync(join(fixture, 'stored.json')), message).toBe(false);
  const programs = released;
  const site = await Site.open(mkdtempSync(join(tmpdir(), 'starling-fixture-')), 0);
  onTestFinished(async () => {
    await site.close();
    rmSync(site.folder, { recursive: true });
  });

  await inviteHosts(site, programs);
  await recordHour(site.file('web-1', 'data'));
  site.setQueueLength(2);
  const { missing, forgotten } = await runFirstTime(site, programs);
  const { self, queueFullSince } = await runUntilCrash(site, programs);
  await saveRequestedCertificate(site);

  // The crashed node has left its lock, which is a socket.
  const filter = (path: string): boolean => !lstatSync(path).isSocket();
  for (const name of ['operator', 'web-1', 'web-1.invitation'])
    cpSync(site.file(name), join(fixture, name), { recursive: true, filter });
  copyFrozenFiles(fixture);
  packSpareFiles(fixture);
  packSeriesFiles(fixture);
  const time = new Date().toISOString();
  const series = await askForSeries(site, programs, time);
  const { id, incarnation } = self;
  const facts: SiteFacts = { time, id, incarnation, missing, forgotten, queueFullSince, series };
  writeFileSync(join(fixture, 'stored.json'), `${JSON.stringify(facts, null, 2)}\n`);
});

/**
 * Copies the vectors and the samples of the release, which its own tests compared with its code. The samples also stand in for
 * the files that a node writes only in a cluster, or about the machine that runs this script.
 */
function copyFrozenFiles(fixture: string): void {
  const tests = join(releaseFolder, 'test');
  cpSync(join(tests, 'protocol', 'vectors', 'payloads.json'), join(fixture, 'payloads.json'));
  cpSync(join(tests, 'processes', 'compatibility', 'fixtures', 'samples'), join(fixture, 'samples'), {
    recursive: true,
  });
  for (const name of filesIn(join(fixture, 'samples')).filter((file) => declaredDataFiles().includes(file)))
    cpSync(join(fixture, 'samples', name), join(fixture, 'web-1', 'data', name), { force: false });
}

/** The authority replaces an older authority, because only then does the operator's folder have all of its files. */
async function inviteHosts(site: Site, programs: Programs): Promise<void> {
  await site.starling(programs, 'init --seeds web-1:9740,web-2:9740 --dir previous');
  await site.starling(programs, 'init --replaces previous --dir operator');
  for (const host of ['web-1', 'web-2', 'web-3', 'web-4']) {
    const flags = host === 'web-1' ? ' --page --labels zone=a' : '';
    writeFileSync(
      site.file(`${host}.invitation`),
      await site.starling(programs, `invite ${host} --dir operator${flags}`),
    );
    await site.starling(programs, `join ${host}.invitation --dir ${host}`);
  }
}

/** web-2 goes missing and is silenced, web-3 is forgotten, and the invitation of web-4 is revoked. */
async function runFirstTime(site: Site, programs: Programs): Promise<Pick<SiteFacts, 'missing' | 'forgotten'>> {
  const node = await site.startNode(programs, 'web-1');
  const missing = await site.startNode(programs, 'web-2', node);
  const forgotten = await site.startNode(programs, 'web-3', node);
  const revoked = await site.startNode(programs, 'web-4', node);
  const states = async () => (await node.get<NodesResponse>('/v1/nodes'))?.nodes.map(({ state }) => state).sort();
  await expect.poll(states, poll).toEqual(['alive', 'alive', 'alive', 'alive']);
  await expect.poll(() => site.notifications, poll).toContain('begun Queue a is full');
  await site.starling(programs, 'silence web-2 --for 7d --reason repair --dir web-1');
  // No node has the label of the check, so that no node that opens the fixture sends a probe.
  const policy =
    'rules:\n  queue-stuck: { metric: queue_length, above: 100 }\nchecks:\n  shop: { url: "https://shop.example", on: { zone: b } }\n';
  writeFileSync(site.file('policy.yaml'), policy);
  await site.starling(programs, `apply policy.yaml --dir operator --url ${node.url}`);
  await site.starling(programs, 'mark deploy-42 --dir web-1');
  // With one peer left, web-1 does not conclude that it is cut off itself.
  await Promise.all([forgotten.stop('SIGKILL'), missing.stop('SIGKILL')]);
  await expect.poll(states, poll).toEqual(['alive', 'alive', 'failed', 'failed']);
  await revoked.stop();
  await site.starling(programs, `revoke web-4 --dir operator --url ${node.url}`);
  await site.starling(programs, 'forget web-3 --dir web-1');
  await node.stop();
  return { missing: missing.self.id, forgotten: forgotten.self.id };
}

/** The queue overflows for a moment. The node crashes when only `history-recent` has that incident. */
async function runUntilCrash(
  site: Site,
  programs: Programs,
): Promise<Pick<RunningNode, 'self'> & Pick<SiteFacts, 'queueFullSince'>> {
  const node = await site.startNode(programs, 'web-1');
  const conditions = async () => (await node.get<SelfResponse>('/v1/self'))?.node.conditions ?? [];
  const recentFile = site.file('web-1', 'data', 'history-recent');
  const readRecent = () => (existsSync(recentFile) ? readFileSync(recentFile, 'utf8') : '');
  site.setQueueLength(9);
  await expect.poll(conditions, poll).toHaveLength(2);
  site.setQueueLength(2);
  await expect.poll(conditions, poll).toHaveLength(1);
  const before = readRecent();
  await expect.poll(readRecent, poll).not.toBe(before);
  const queueFullSince = (await conditions())[0]?.since ?? '';
  await node.stop('SIGKILL');
  return { self: node.self, queueFullSince };
}

/** Starts the release once more, to learn what the release itself reads from the series files that the crash has left. */
async function askForSeries(site: Site, programs: Programs, time: string): Promise<SeriesFact> {
  const node = await site.startNode(programs, 'web-1');
  // A node that opens the files adds its own measurements to the minute in which it starts.
  const toMs = Math.floor(Date.parse(time) / 60_000) * 60_000;
  const [from, to] = [toMs - 600_000, toMs - 1].map((timeMs) => new Date(timeMs).toISOString());
  const path = `/v1/series/values?metric=queue_length&node=web-1&from=${from}&to=${to}`;
  const readValues = async () => (await node.get<SeriesResponse>(path))?.lines[0]?.values ?? [];
  await expect.poll(readValues, { timeout: 10_000 }).toContain(2);
  return { path, values: await readValues() };
}

/** Only a pod writes `certificate.json`, so the function that writes the file is called here with the host's certificate. */
async function saveRequestedCertificate(site: Site): Promise<void> {
  const module = await importReleased<{ saveCertificate: typeof saveCertificate }>('saved-certificate');
  const read = (name: string): string => readFileSync(site.file('web-1', 'certificate', name), 'utf8');
  const file = {
    read: async () => null,
    write: async (text: string) => writeFileSync(site.file('web-1', 'data', 'certificate.json'), text),
  };
  await module.saveCertificate(file, { chainPem: read('tls.crt'), keyPem: read('tls.key'), request: 'a request' });
}
