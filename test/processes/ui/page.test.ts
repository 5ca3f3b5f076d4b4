/** Tests in a real browser what the page shows of six real nodes. `situations.test.ts` has the rest, with made-up ones. */
import type { RecordResponse } from '@starling/contract';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { NotificationServer } from '../integration/notification-server.ts';
import { type ClusterProcess, startCluster } from '../../support/cluster-process.ts';
import { eventually } from '../../support/eventually.ts';
import { type ReverseProxyOptions, startReverseProxy } from '../../support/reverse-proxy.ts';
import { expectReadable } from './accessibility.ts';
import { closeBrowser, launchBrowser, type OpenPage, openPage, browserSkipReason } from './browser.ts';

const deadlineMs = 45_000;
let cluster: ClusterProcess;
let browser: Browser;
let receiver: NotificationServer;
const opened: OpenPage[] = [];

async function open(
  ...[query = '', options]: [query?: string, options?: Parameters<typeof openPage>[2]]
): Promise<Page> {
  const one = await openPage(browser, cluster.url + query, options);
  opened.push(one);
  return one.page;
}

const text = (page: Page, id: string) => page.getByTestId(id).first().innerText();
const row = (page: Page, name: string) => page.locator(`[data-testid=node-row][data-node-name="${name}"]`);

async function waitForText(page: Page, id: string, wanted: RegExp | string, limitMs = deadlineMs): Promise<void> {
  let last = '';
  const matches = async () => {
    last = await text(page, id);
    return typeof wanted === 'string' ? last === wanted : wanted.test(last);
  };
  await eventually(`the ${id} to be ${String(wanted)}`, matches, limitMs).catch((error: Error) => {
    throw new Error(`${error.message}, not ${last}`);
  });
}

const waitForVerdict = (page: Page, verdict: string) =>
  page.locator(`[data-testid=verified-badge][data-verdict=${verdict}]`).waitFor({ timeout: deadlineMs });

const waitForLiveState = (page: Page): Promise<void> =>
  page.locator('[data-testid=live-state][data-state=live]').waitFor();

/** The browser may complain about such a page, so the caller checks the complaints. */
async function openThroughProxy(path: string, options: ReverseProxyOptions): Promise<OpenPage> {
  const proxy = await startReverseProxy(cluster.url, options);
  const proxied = await openPage(browser, `${proxy.url}${path}`);
  onTestFinished(async () => {
    await proxied.page.context().close();
    await proxy.close();
  });
  return proxied;
}

/** Opens many streams, as other pages would, from one address of this machine. */
async function openStreams(count: number, localAddress: string): Promise<void> {
  const url = new URL('/v1/stream', cluster.url.replace('http', 'ws'));
  const sockets = Array.from({ length: count }, () =>
    new WebSocket(url, { localAddress }).on('error', () => undefined),
  );
  onTestFinished(() => sockets.forEach((socket) => socket.terminate()));
  await eventually('the streams to open', () => sockets.every(({ readyState }) => readyState !== WebSocket.CONNECTING));
}

async function command(...args: string[]): Promise<void> {
  expect(await cluster.command(...args)).toMatchObject({ code: 0, stderr: '' });
}

describe.skipIf(browserSkipReason !== '')(`The page${browserSkipReason}`, () => {
  beforeAll(async () => {
    receiver = await NotificationServer.open();
    const options = { nodes: 6, ratio: 0.4, isDemo: true, notify: `http://127.0.0.1:${receiver.port}/` };
    [cluster, browser] = await Promise.all([startCluster(options), launchBrowser()]);
  });
  afterAll(async () => {
    await closeBrowser(browser);
    expect(await cluster?.stop()).toBe(0);
    receiver.close();
  });
  afterEach(async () => {
    const closing = opened.splice(0);
    await Promise.all(closing.map(({ page }) => page.context().close()));
    expect(closing.flatMap(({ complaints }) => complaints)).toEqual([]);
  });

  it('says that all nodes report, lists their values and services, and shows how their records spread', async () => {
    const page = await open('', { reducedMotion: 'no-preference' });
    await waitForText(page, 'headline', 'All 6 machines and 1 program report.');
    await waitForText(
      page,
      'graph-legend',
      /measured delivery.*\d+ connections, and no central server.*has not verified these values\. Click a member/s,
    );
    await waitForText(page, 'trace-sentence', /^A record of (?:node-\d|proxy) reaches all members in /);
    await page.locator('[data-arrow="app-1 on node-3 needs database on node-5"]').waitFor({ state: 'attached' });
    await page.keyboard.press('p');
    await waitForText(page, 'node-row', /node-1\s+up \d.*\s[\d.]+%\s+[\d.]+%\s+[\d.]+%/s);
    await waitForText(page, 'hint', /starling demo hang database.*starling demo kill node-6/s);
    await expectReadable(page);
    await page
      .locator('[data-check=shop]', { hasText: /[\d.]+ m?s\s*$|\d requests a minute/ })
      .getByRole('link')
      .click();
    const check = page.locator('[data-check=shop]', { hasText: /up from 3 of 3 machines\s*http:.*[\d.]+ m?s/ });
    await check
      .getByRole('img', { name: /^No failure since/ })
      .nth(2)
      .waitFor();
    await waitForText(page, 'chart', /^Response time mean [\d.]+ [mµ]?s\s+node-\d\s+\d/);
    await waitForText(page, 'months', /\w+ 20\d\d\s+[\d.]+ %/);
    await waitForText(page, 'neighbours', /^Needs\s+app-1/);
    await page.getByRole('button', { name: 'Silence ...' }).click();
    await page.getByRole('button', { name: 'Silence', exact: true }).click();
    await page.getByText('check:shop').waitFor();
    await page.getByRole('button', { name: 'End silence' }).click();
    await page.getByText('check:shop').waitFor({ state: 'detached' });
  });

  it('charts the numbers that the shop’s proxy publishes through the library, and verifies their signature', async () => {
    const page = await open();
    const label = page.locator('[data-machine=proxy]');
    await label.getByText(/^orders: [\d.]+ \/s$/).waitFor();
    expect(await row(page, 'proxy').locator('.track').count()).toBe(0);
    await page.getByRole('link', { name: 'Enlarge' }).click();
    await page.getByRole('button', { name: 'Choose a metric' }).click();
    await page.getByRole('searchbox', { name: 'Search all values' }).fill('proxy open');
    await page.getByRole('menuitemradio', { name: 'Proxy open requests' }).click();
    await label.getByRole('link').press('Enter');
    await waitForVerdict(page, 'verified');
    await label.getByText(/^\d+ · /).waitFor();
    await page.getByRole('link', { name: 'Overview' }).first().click();
    await row(page, 'proxy').getByRole('link').press('Enter');
    await waitForVerdict(page, 'verified');
    await page.locator('[data-title*="orders" i]').waitFor();
  });

  it('verifies the values of a node as they change, and detects a record with a flipped bit', async () => {
    const page = await open();
    await row(page, 'node-3').getByRole('link').press('Enter');
    await waitForVerdict(page, 'verified');
    await waitForText(page, 'machine-facts', /kernel \d.* CPUs? · .*B memory · up .* · zone-a$/);
    await page.locator('[data-title="Memory by state"]', { hasText: /used \d.*cache \d.*free \d/ }).waitFor();
    await page.getByText('All values', { exact: true }).click();
    const values = () => page.getByRole('region', { name: 'Starling itself' }).innerText();
    const before = await values();
    await eventually('its values change', async () => (await values()) !== before);
    await page.getByText('All values', { exact: true }).click();
    await page.route(/\/v1\/nodes\/[0-9a-f]{64}\/record\b/, async (route) => {
      const answer = await route.fetch();
      const record = (await answer.json()) as RecordResponse;
      const [newest, ...older] = record.bundles;
      const bytes = Buffer.from(newest?.bytes ?? '', 'base64');
      const at = bytes.length - 80;
      bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
      await route.fulfill({
        response: answer,
        json: { ...record, bundles: [{ ...newest, bytes: bytes.toString('base64') }, ...older] },
      });
    });
    await waitForVerdict(page, 'refused');
    expect(await text(page, 'verified-badge')).toContain('This node did not sign record');
    await page.unrouteAll({ behavior: 'wait' });
    await page.getByRole('link', { name: 'Overview' }).first().click();
    await page.getByRole('slider', { name: 'Time shown' }).press('ArrowLeft');
    await row(page, 'node-3').click();
    await waitForVerdict(page, 'unavailable');
    expect(await text(page, 'verified-badge')).toContain('Past records');
  });

  it('leads from a dead database to its incident, whose report takes a note and is copied as Markdown', async () => {
    const page = await open();
    await waitForText(page, 'service-count', /^([4-9]) of \1 work$/);
    expect((await fetch(`${cluster.url}/v1/changes?text=deploy+42&node=node-5`, { method: 'POST' })).status).toBe(200);
    await command('demo', 'kill', 'database');
    await page.locator('[data-check=shop][data-state=down]').waitFor();
    const card = page.locator('[data-cause=port-closed]');
    const victims = async (): Promise<string[]> => (await card.locator('.victim strong').allInnerTexts()).sort();
    await expect.poll(victims, { timeout: deadlineMs }).toEqual(['app-1', 'app-2']);
    await expect
      .poll(() => card.innerText(), { timeout: deadlineMs })
      .toMatch(/database on node-5 is down.*port \d+ has stopped listening.*deploy 42/s);
    await page.locator('[data-box=database][data-mark=cause]').waitFor();
    await page
      .locator('[data-arrow^="app-1 on node-3 needs database"][data-mark=affected]')
      .waitFor({ state: 'attached' });
    await page.getByRole('link', { name: 'Report' }).press('Enter');
    await waitForText(page, 'chain', /^shop.*database\s+node-5, port \d+.*Cause: /s);
    await waitForText(page, 'changes-lane', /"deploy 42" was marked on node-5/);
    // The time of the message is unknown if its sender has only just joined, and a figure then names the delivery.
    await waitForText(page, 'incidents', /sent by node-\d to .*webhook 127\.0\.0\.1/);
    const [{ sender = '' } = {}] = receiver.about('node-5', 'port-closed');
    expect(await text(page, 'incidents')).toContain(`sent by ${sender}`);
    await waitForText(page, 'chart', /^Failed probes of shop\s+failing\s+100/);
    await command('demo', 'start', 'database');
    // The next test needs this node missing, which takes ten seconds.
    await command('demo', 'kill', 'node-6');
    await expectReadable(page);
    await page.getByText('Resolved', { exact: true }).waitFor({ timeout: deadlineMs });

    await page.getByRole('button', { name: 'Add a note' }).press('Enter');
    await page.getByLabel('Note', { exact: true }).fill('<b>rolled back</b>');
    await page.getByLabel('Your name').fill('Kim');
    await page.getByLabel('Your name').press('Enter');
    await waitForText(page, 'notes', /Kim \(named in the browser\), signed by node-1: <b>rolled back<\/b>/);
    // A page without TLS has no clipboard API.
    await page.evaluate(`
      Object.defineProperty(navigator, 'clipboard', { value: undefined });
      document.addEventListener('copy', ({ target }) => (window.copied = target.value.slice(target.selectionStart, target.selectionEnd)));
    `);
    await page.getByRole('button', { name: 'Copy as Markdown' }).press('Enter');
    await expect
      .poll(() => page.evaluate('window.copied ?? ""'), { timeout: deadlineMs })
      .toMatch(
        /^# (?:\S+ is down, (?:probably )?because )?database on node-5 is down\s+\*\*Resolved.*Harm lasted.*Note: Kim .*\\<b\\>rolled back.*## What to do/s,
      );
  });

  it('names a killed node until somebody says that it will not return, and keeps its incident in the timeline', async () => {
    const page = await open();
    // After a stall on a busy machine, the nodes wait for a minute before they call a node missing.
    await waitForText(page, 'headline', /^node-6 is missing \(since \d\d:\d\d\)\.$/, 60_000 + deadlineMs);
    expect(await page.title()).toMatch(/^1 needs attention – /);
    await page.locator('[data-cause=missing] .item').click();
    await page.getByRole('button', { name: 'Forget this machine' }).click();
    await page.getByRole('button', { name: 'Forget', exact: true }).click();
    await waitForText(page, 'headline', 'All 5 machines and 1 program report.');
    await page.getByRole('button', { name: 'Timeline', exact: true }).click();
    await page
      .getByTestId('event-row')
      .filter({ hasText: /node-6 is missing.* ended after/ })
      .click();
    await waitForText(page, 'incidents', /Machine removed/);
    // The page of the machine may have asked for the node just after the node was forgotten.
    expect(
      opened
        .at(-1)
        ?.complaints.splice(0)
        .filter((complaint) => !/404.*\/v1\/(nodes\/|\w+\?node=)/.test(complaint)),
    ).toEqual([]);
  });

  it('shows a node that joins, and the network as that node sees it', async () => {
    const page = await open();
    await command('demo', 'add');
    await row(page, 'node-7').waitFor({ timeout: deadlineMs });
    await page.getByRole('button', { name: 'View from another' }).click();
    await page.getByRole('menuitemradio', { name: 'node-7' }).click();
    await waitForText(page, 'view-from', 'node-7');
    await waitForText(page, 'headline', 'All 6 machines and 1 program report.');
    await page.goBack();
    await waitForText(page, 'view-from', 'node-1');
    await command('demo', 'stop', 'node-7');
    await waitForText(page, 'headline', /^6 of 7 members report; node-7 shut down at/);
    await row(page, 'node-7')
      .getByText(/^\s*shut down .* ago\s*$/)
      .waitFor({ timeout: deadlineMs });
  });

  it('offers other nodes when the wanted one is not a target of the gateway', async () => {
    const page = await open('?from=nobody');
    await page.getByText('no target named nobody').waitFor();
    await page.getByRole('button', { name: 'View from node-2' }).click();
    await waitForText(page, 'view-from', 'node-2');
    // The browser reports the refused requests, as it should.
    const complaints = opened.at(-1)?.complaints.splice(0) ?? [];
    expect(complaints.filter((one) => !/target=nobody/.test(one))).toEqual([]);
    expect(complaints).not.toEqual([]);
  });

  it('works under the path prefix of a proxy, also without the final slash', async () => {
    const { page, complaints } = await openThroughProxy('/network?view=list', {
      prefix: '/network',
      passesUpgrades: true,
    });
    await waitForLiveState(page);
    // Without the slash, the browser requests the assets once at the wrong place before the page adds the slash.
    expect(complaints.splice(0).filter((complaint) => !complaint.includes('/assets/'))).toEqual([]);
    await row(page, 'node-2').click();
    await waitForVerdict(page, 'verified');
    expect([new URL(page.url()).pathname, complaints]).toEqual(['/network/', []]);
  });

  it('names the proxy when it does not pass on WebSockets', async () => {
    const { page } = await openThroughProxy('/', { prefix: '', passesUpgrades: false });
    await page.getByText('The gateway answers, but the WebSocket to it does not open.').waitFor();
    expect(await page.getByRole('main').innerText()).toContain('pass on the headers Upgrade, Connection and Host');
  });

  it('opens while another address holds too many streams, and says when it makes room for its own address', async () => {
    await openStreams(200, '127.0.0.2');
    const page = await open();
    await waitForLiveState(page);
    const notice = page.getByText('Too many pages are open, so the gateway disconnected this one.');
    // The gateway cuts off an evicted page at the next eviction, possibly before the page has learned the reason. So the
    // last streams before the eviction of the page open one at a time.
    await openStreams(60, '127.0.0.1');
    const isShownAfterAnotherStream = async (): Promise<boolean> => {
      await openStreams(1, '127.0.0.1');
      return notice.isVisible();
    };
    await eventually('the page says that it was disconnected', isShownAfterAnotherStream, deadlineMs, 1_000);
    opened.at(-1)?.complaints.splice(0);
  });

  it('shows the view of another node while the designated one hangs, even if it is opened then', async () => {
    const { page } = await openThroughProxy('/?view=list', { prefix: '', passesUpgrades: true });
    await waitForLiveState(page);
    await command('demo', 'pause', 'node-1');
    const notice = /^node-1 has not answered since \d\d:\d\d\. This is the view of node-\d\.$/;
    await page.getByText(notice).waitFor();
    await page.reload();
    await page.getByText(notice).waitFor();
    await waitForLiveState(page);
    expect((await cluster.command('status')).stderr).toMatch(
      /^node-1 has not answered since .* UTC\. This is the view of node-\d\.$/m,
    );
    await command('demo', 'resume', 'node-1');
    await page.getByText('node-1 answers again and will soon be shown.').waitFor();
  });
});
