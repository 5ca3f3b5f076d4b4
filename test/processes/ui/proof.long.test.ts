/**
 * Tests in a real browser, with three real nodes, that the page proves what it draws and shows the age of old data. A proxy
 * alters or withholds each route and the stream.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  type HistoryResponse,
  type MetricResponse,
  type NodeResponse,
  paths,
  type RecordResponse,
  type SeriesResponse,
  type TrustResponse,
} from '@starling/contract';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { createTestAuthority } from '../../support/authority.ts';
import { deadlineMs, startGateway, today } from '../compatibility/programs.ts';
import { type NodeProcess, ProcessNetwork } from '../integration/node-process.ts';
import { expectReadable } from './accessibility.ts';
import { type AlteringProxy, type ProxyFaults, startAlteringProxy } from './altering-proxy.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';

const memory = 'system.memory.utilization';
/** No machine that runs a test has this much of its memory in use. */
const forged = 0.997;
const poll = { timeout: 2 * deadlineMs };
const inGraph = `?page=network&metric=${memory}`;

let network: ProcessNetwork;
let browser: Browser;
let gatewayUrl: string;
let nodes: Record<'hub' | 'web' | 'spare', NodeProcess>;
/** This page shows an unaltered member during all tests, and notes each verdict and mark. */
let honest: Page;

const starling = (...args: string[]): Promise<unknown> =>
  promisify(execFile)(process.execPath, [today.cli, ...args, '--dir', join(network.folder, 'operator')]);

async function open(query: string, faults: ProxyFaults = {}): Promise<{ page: Page; proxy: AlteringProxy }> {
  const proxy = await startAlteringProxy(gatewayUrl, faults);
  const { page, complaints } = await openPage(browser, `${proxy.url}/${query}`);
  onTestFinished(async () => {
    await page.context().close();
    await proxy.close();
    expect(complaints.filter((complaint) => complaint.startsWith('exception'))).toEqual([]);
  });
  return { page, proxy };
}

const waitForVerdict = (page: Page, verdict: string): Promise<void> =>
  page.locator(`[data-testid=verified-badge][data-verdict=${verdict}]`).waitFor();
const textOf = (page: Page, id: string): Promise<string> => page.getByTestId(id).first().innerText();
const choose = (page: Page, name: string): Promise<void> => page.locator(`[data-machine=${name}] a`).press('Enter');

/** Notes after each change of the page whether `forgery` stands in the elements of `selector` while the badge says "Verified". */
async function watchForForgery(page: Page, selector: string, forgery: string): Promise<() => Promise<unknown>> {
  await page.evaluate(`new MutationObserver(() => {
    const texts = [...document.querySelectorAll('${selector}')].map(({ textContent }) => textContent);
    if (document.querySelector('[data-verdict=verified]')) window.forgery ??= texts.find((text) => text.includes('${forgery}'));
  }).observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true })`);
  return () => page.evaluate('window.forgery');
}

const alterStreamedMemory: ProxyFaults['alterMessage'] = ({ records }) => void records.values[memory]?.fill(forged);

/** Changes a value at any depth of `body`. */
function replaceWithin(body: object, replace: (key: string, value: unknown) => unknown): void {
  Object.assign(body, JSON.parse(JSON.stringify(body), replace));
}

const forgeName = (_key: string, value: unknown): unknown => (value === 'web' ? 'prod-db' : value);
const forgeRoundTrip = (key: string, value: unknown): unknown => (key === 'roundTripSeconds' ? 0.777 : value);

function flipBit(record: RecordResponse): void {
  for (const bundle of record.bundles) {
    const bytes = Buffer.from(bundle.bytes, 'base64');
    bytes.writeUInt8(bytes.readUInt8(bytes.length - 1) ^ 1, bytes.length - 1);
    bundle.bytes = bytes.toString('base64');
  }
}

describe.skipIf(browserSkipReason !== '')(`The proof and the age of what the page shows${browserSkipReason}`, () => {
  beforeAll(async () => {
    [network, browser] = await Promise.all([ProcessNetwork.open(), launchBrowser()]);
    await starling('init', '--seeds', '127.0.0.1:9740');
    const settings = {
      STARLING_OPERATOR_KEYS: new OperatorFolder(join(network.folder, 'operator')).network().operatorKeys.join(),
      STARLING_LABELS: 'zone=a',
      STARLING_TRACES: 'true',
    };
    const hub = await network.start('hub', [], settings);
    await hub.self();
    const start = (name: string): Promise<NodeProcess> => network.start(name, [hub.address], settings);
    nodes = { hub, web: await start('web'), spare: await start('spare') };
    gatewayUrl = (await startGateway(network, today.gateway, [hub])).url;
    honest = (await openPage(browser, `${gatewayUrl}/?node=web`)).page;
    await waitForVerdict(honest, 'verified');
    await honest.evaluate(`window.seen = new Set();
      new MutationObserver(() => {
        for (const mark of document.querySelectorAll('[data-verdict=refused], [data-testid=altered]')) seen.add(mark.textContent);
      }).observe(document.body, { subtree: true, childList: true, attributes: true })`);
  });
  afterAll(() => Promise.all([closeBrowser(browser), network?.close()]));

  it('marks a value that is altered in the stream, in the graph and on the page of its member', async () => {
    const { page, proxy } = await open(inGraph);
    const seenForgery = await watchForForgery(page, '[data-machine=web], .metric', '99.7');
    await choose(page, 'web');
    await waitForVerdict(page, 'verified');
    proxy.faults.alterMessage = alterStreamedMemory;
    await page.locator('[data-machine=web]').getByText('sent as 99.7 %').waitFor();
    expect(await textOf(page, 'verified-badge')).toMatch(
      /^Verification failed Memory.* was sent as 99.7 %, but signed as \d/,
    );
    await page.getByRole('link', { name: 'Its page' }).click();
    await page.getByText('All values', { exact: true }).click();
    await page.locator('.metric', { hasText: 'sent as 99.7 %' }).waitFor();
    await waitForVerdict(page, 'refused');
    expect(await seenForgery()).toBeUndefined();
    await page.getByTestId('verified-badge').click();
    await expectReadable(page);
  });

  it('draws the signed value if the stream also forges the time of a value, or the graph is paused', async () => {
    const { page } = await open(inGraph, {
      alterMessage: (message) => {
        alterStreamedMemory(message);
        message.records.sampleAgoMs = message.records.sampleAgoMs.map((ms) => (ms ?? 0) + 7);
      },
    });
    const seenForgery = await watchForForgery(page, '[data-machine=web]', '99.7');
    await page.locator('[data-machine=web] a', { hasText: '99.7' }).waitFor();
    await page.getByRole('button', { name: /^Pause/ }).click();
    await choose(page, 'web');
    await waitForVerdict(page, 'verified');
    expect(await seenForgery()).toBeUndefined();
  });

  it('marks a name and a label that are altered in the stream', async () => {
    const { page } = await open('?page=network', {
      alterMessage: ({ nodes: described }) => {
        for (const node of described.filter(({ name }) => name === 'web'))
          Object.assign(node, { name: 'prod-db', labels: { ...node.labels, zone: 'b' } });
      },
    });
    const seenForgery = await watchForForgery(page, 'h1, h2', 'prod-db');
    await choose(page, 'prod-db');
    await page.locator('[data-machine=prod-db]').getByText('signed as web').waitFor();
    await page.getByRole('link', { name: 'Its page' }).click();
    await page.getByRole('heading', { level: 1, name: 'prod-db signed as web' }).waitFor();
    await page.locator('dd', { hasText: /^\s*b\s*✕ signed as a/ }).waitFor();
    expect(await seenForgery()).toBeUndefined();
  });

  it('marks a value that is altered in the answer about one metric, which the menu finds by a search', async () => {
    const { page } = await open('?page=network', {
      alterAnswer: (path, body: MetricResponse) => {
        if (path === '/v1/metrics/system.cpu.logical.count') for (const node of body.nodes) node.value = 777;
      },
    });
    await page.getByRole('button', { name: 'Choose a metric' }).press('Enter');
    await page.getByRole('menuitemradio', { name: /CPU/, checked: true }).waitFor();
    expect(await page.getByRole('menuitemradio').count()).toBeLessThan(8);
    await page.getByRole('searchbox', { name: 'Search all values' }).fill('logical count');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await page.locator('[data-machine=web] a', { hasText: '777' }).waitFor();
    await choose(page, 'web');
    await page.locator('[data-machine=web]').getByText('sent as 777').waitFor();
  });

  it('says above the charts that the details of a member are altered, and shows the signed details', async () => {
    const { page } = await open('?node=web', {
      alterAnswer: (path, body: NodeResponse) => {
        if (/^\/v1\/nodes\/\w+$/.test(path)) body.node.values['system.cpu.logical.count'] = 777;
      },
    });
    const seenForgery = await watchForForgery(page, '[data-testid=machine-facts]', '777');
    await waitForVerdict(page, 'refused');
    expect(await page.locator('header [data-testid=verified-badge]').innerText()).toContain('was sent as 777');
    expect([await textOf(page, 'machine-facts'), await seenForgery()]).toEqual([
      expect.not.stringContaining('777'),
      undefined,
    ]);
  });

  it('verifies nothing while the record is withheld, and refuses a record under another root', async () => {
    const { root } = await createTestAuthority('Theirs');
    const { page, proxy } = await open('?node=web', { failing: /\/record$/ });
    await waitForVerdict(page, 'unavailable');
    proxy.faults.failing = undefined;
    proxy.faults.alterAnswer = (path, body: TrustResponse) => {
      if (path === '/v1/trust') body.roots = [{ fingerprint: '', pem: root }];
    };
    await waitForVerdict(page, 'refused');
    expect(await textOf(page, 'verified-badge')).toContain('leads to no trusted root');
  });

  it('refuses a record with a flipped bit, and the genuine record of another member', async () => {
    const ofHub = await nodes.hub.get<RecordResponse>(paths.record(await nodes.hub.id()));
    let alterRecord = flipBit;
    const { page } = await open('?node=web', {
      alterAnswer: (path, body: RecordResponse) => void (path.endsWith('/record') && alterRecord(body)),
    });
    await waitForVerdict(page, 'refused');
    expect(await textOf(page, 'verified-badge')).toContain('This node did not sign record');
    alterRecord = (record) => void Object.assign(record, ofHub);
    await page.getByTestId('verified-badge').click();
    await page.getByRole('button', { name: 'Verify again' }).click();
    await page.getByTestId('verified-badge').getByText('A record belongs to another node.').waitFor();
  });

  it('stops verifying while an old record is repeated, and verifies no altered answer about the past', async () => {
    let first: RecordResponse | undefined;
    const { page } = await open('?node=web', {
      alterAnswer: (path, body: RecordResponse) => {
        if (path.endsWith('/record')) Object.assign(body, (first ??= body));
        if (path === paths.nodes) replaceWithin(body, forgeName);
      },
    });
    await page.getByTestId('verified-badge').getByText('The signed records are older than the values shown.').waitFor();
    await page.goto(`${page.url()}&at=${new Date(Date.now() - 5_000).toISOString()}`);
    await page.getByTestId('verified-badge').getByText('Past records cannot be verified.').waitFor();
    expect(await textOf(page, 'verified-badge')).toMatch(/^Not verified/);
  });

  it('takes no name from the routes that no signature covers, and says that it does not check them', async () => {
    const compared = /^\/v1\/(?:trust|series\/values|metrics\/.*|nodes\/\w+(?:\/record|\/history)?)$/;
    const altered = new Set<string>();
    const waitUntilAltered = (...routes: string[]): Promise<void> =>
      expect.poll(() => routes.filter((route) => !altered.has(`/v1/${route}`)), poll).toEqual([]);
    const { page } = await open(inGraph, {
      alterMessage: (message) => replaceWithin(message, forgeRoundTrip),
      alterAnswer: (path, body: object) => {
        if (compared.test(path)) return;
        for (const forge of [forgeName, forgeRoundTrip]) replaceWithin(body, forge);
        altered.add(path);
      },
    });
    const seenForgery = await watchForForgery(page, 'h1, h2, [data-machine]', 'prod-db');
    await choose(page, 'web');
    await waitUntilAltered('connections', 'network', 'trace');
    await page.getByTestId('proof').getByText('process replies in 777 ms').first().waitFor();
    await waitForVerdict(page, 'verified');
    await page.getByTestId('verified-badge').click();
    await page.getByText('No signature covers its state, the ages, the lines and the arrows.').waitFor();
    await page.getByRole('link', { name: 'Its page' }).click();
    await waitUntilAltered('changes', 'expectations', 'graph', 'incidents', 'silences');
    await page.getByTestId('node-panel').locator('[data-verdict=verified]').click();
    await page.getByText('the problems, the services and the connection. This browser does not check them.').waitFor();
    expect(await seenForgery()).toBeUndefined();
  });

  it('says that nothing reports while the gateway is frozen or away, and does not blame the node for it', async () => {
    const { page, proxy } = await open('');
    await page.getByText('3 of 3 report').waitFor();
    proxy.faults.frozen = 'everything';
    await page.getByText(/^No updates arrive from the gateway\. The data shown is [\d.]+ s old/).waitFor();
    const shown = await page.locator('body').innerText();
    expect(shown).toMatch(
      /The state is unknown since.*3 of 3 were up [\d.]+ s ago.*last seen.*This picture is [\d.]+ s old/s,
    );
    expect(shown).not.toMatch(/\blive\b|\breport(?:s|ing)?\b/);
    proxy.faults.frozen = undefined;
    await page.getByText('3 of 3 report').waitFor();
    proxy.faults.frozen = 'stream';
    await page.getByText('The gateway answers, but no updates of hub arrive.').waitFor();
    await page.getByRole('link', { name: 'web', exact: true }).click();
    await page.getByTestId('chart').nth(8).waitFor();
    proxy.faults.failing = /^\/v1\//;
    proxy.cutStreams();
    await page.getByText(/Reconnecting\. The data shown is/).waitFor();
    expect(await page.locator('header', { has: page.getByTestId('machine-facts') }).innerText()).toMatch(
      /state unknown.*last record/s,
    );
    await page.getByTestId('chart').last().scrollIntoViewIfNeeded();
    expect((await page.getByTestId('outdated').boundingBox())?.y).toBeGreaterThanOrEqual(0);
  });

  it('names the parts whose requests fail with their age, and stops playing the old trace', async () => {
    const { page, proxy } = await open('?page=network');
    await page.getByTestId('arrivals').waitFor();
    proxy.faults.failing = /^\/v1\/trace$/;
    await page.getByText(/^Not up to date: the way of a record \([\d.]+ s old\)/).waitFor();
    expect([await page.getByTestId('arrivals').count(), await textOf(page, 'live-state')]).toEqual([0, 'partly old']);
    proxy.faults.failing = undefined;
    await page.locator('[data-testid=live-state][data-state=live]').waitFor();
  });

  it('names the old parts of the page of a member while its requests fail', async () => {
    const { page, proxy } = await open('?node=web');
    await waitForVerdict(page, 'verified');
    await page.locator('[data-title=Memory]').waitFor();
    proxy.faults.failing = /^\/v1\/(?:expectations|graph|nodes\/\w+(?:\/history)?)$/;
    await expect
      .poll(() => textOf(page, 'outdated'), poll)
      .toMatch(/^Not up to date: charts \(.* old\), dependencies \(.*details \(.*expectations \(/);
    expect(await textOf(page, 'live-state')).toBe('partly old');
  });

  it('a paused graph shows the age of its values, and drops a member whose certificate is revoked', async () => {
    const { page } = await open('?page=network');
    await choose(page, 'spare');
    await waitForVerdict(page, 'verified');
    await page.getByRole('button', { name: /^Pause/ }).click();
    await page.getByText('graph paused').waitFor();
    await starling('revoke', 'spare', '--url', gatewayUrl);
    await page.locator('[data-machine=spare]').waitFor({ state: 'detached' });
    expect(await page.getByTestId('verified-badge').count()).toBe(0);
    await page.locator('[data-machine=web] a', { hasText: /· [5-9](?:\.\d)? s|· \d\d s/ }).waitFor();
    expect(await textOf(page, 'trace-sentence')).toMatch(/^Paused\./);
  });

  it('never marks the honest member, and covers its chart as soon as it has signed a history', async () => {
    const signedPeriod = honest.locator('[data-title=Memory] [data-testid=signed-period]');
    await expect
      .poll(() => signedPeriod.allInnerTexts(), poll)
      .toEqual([expect.stringMatching(/signed from \d\d:\d\d to/)]);
    await honest.getByTestId('verified-badge').click();
    expect(await textOf(honest, 'proof-text')).toMatch(/No signature covers its newest minutes/);
    expect(await textOf(honest, 'proof-text')).not.toMatch(/\b\d+:\d+, \d+:/);
    await honest.getByText('Checks, record numbers and fingerprints').click();
    await honest.getByText(/Valid Ed25519 signature of this node\. Records: \d/).waitFor();
    expect(await honest.evaluate('[...seen]')).toEqual([]);
  });

  it.each([
    ['the replicated history', '15m'],
    ['the series of the machine', '1h'],
  ])('marks a chart that is altered in %s', async (_, range) => {
    const { page } = await open(`?node=web&range=${range}`, {
      alterAnswer: (path, body: HistoryResponse & SeriesResponse) => {
        const forge = (value: number | null): number | null => value && forged;
        if (range === '15m' && path.endsWith('/history'))
          for (const series of body.series.filter(({ metric }) => metric === memory))
            series.means = series.means.map(forge);
        if (range === '1h' && body.lines !== undefined && body.metric.name === memory)
          for (const line of body.lines) line.values = line.values.map(forge);
      },
    });
    const mark = page.locator('[data-title=Memory] [data-testid=altered]');
    await expect.poll(() => mark.allInnerTexts(), poll).toEqual([expect.stringMatching(/signed as .*, not 99.7 %/)]);
    expect(await textOf(page, 'verified-badge')).toMatch(/^Verification failed The chart “Memory” contradicts/);
  });

  it('a machine that is killed during a pause does not stay healthy', async () => {
    const { page } = await open('?page=network');
    await page.getByRole('button', { name: /^Pause/ }).click();
    await nodes.web.kill();
    await page.locator('[data-machine=web] :is(.suspect, .failed)').waitFor();
  });
});
