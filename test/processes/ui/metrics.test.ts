/** Four everyday questions about the past, each answered in a real browser with at most three clicks from the first screen. */
import { readFileSync } from 'node:fs';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { chartRangeNames } from '../../../ui/src/domain/series.ts';
import { expectReadable } from './accessibility.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';
import { muteMachine } from './stand-in-series.ts';
import { type StandIn, startStandIn } from './stand-in.ts';

const dayMs = 86_400_000;
const lastThreeOClockMs = (): number => Math.floor((Date.now() - 3.2 * 3_600_000) / dayMs) * dayMs + 3 * 3_600_000;

describe.skipIf(browserSkipReason !== '')(`A person asks${browserSkipReason}`, () => {
  let browser: Browser;
  let host: StandIn;
  let shop: StandIn;
  beforeAll(async () => {
    [browser, host, shop] = await Promise.all([
      launchBrowser(),
      startStandIn({ nodes: 6, situation: 'host', seed: 1 }),
      startStandIn({ nodes: 6, situation: 'shop', seed: 1 }),
    ]);
  });
  afterAll(() => Promise.all([closeBrowser(browser), host?.close(), shop?.close()]));

  async function open(standIn: StandIn, query = ''): Promise<Page> {
    const { page, complaints } = await openPage(browser, standIn.url + query, { timezoneId: 'UTC' });
    onTestFinished(async () => {
      await page.context().close();
      expect(complaints).toEqual([]);
    });
    return page;
  }

  async function click(...targets: [Locator, Locator?, Locator?]): Promise<void> {
    for (const target of targets) await target?.click();
  }

  const link = (page: Page, name: string): Locator => page.getByRole('link', { name, exact: true });
  const button = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true });
  const line = (page: Page, name: string, hasText: RegExp): Locator =>
    page.locator(`[data-line="${name}"]`, { hasText });

  async function downloadRows(page: Page): Promise<string[]> {
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'CSV').click()]);
    return readFileSync(await download.path(), 'utf8').split('\n');
  }

  async function copyLink(page: Page): Promise<string> {
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await button(page, 'Copy link').click();
    await button(page, 'Copied').waitFor();
    return page.evaluate(() => navigator.clipboard.readText());
  }

  it('which container has grown since yesterday, and takes the answer along as a table and as a link', async () => {
    const page = await open(host);
    await page.getByTestId('picture').waitFor();
    const panels = await page.locator('main h2').allInnerTexts();
    expect(panels.slice(0, 2)).toEqual(['Services', 'What needs what']);
    expect(panels).not.toContain('Gossip');
    await click(link(page, 'Metrics'), link(page, 'Memory of services'), button(page, '24 h'));
    await line(page, 'photos/server', /\+(?:29\d|30\d) MiB$/).waitFor();
    await line(page, 'shop/db', /46\d MiB\s*0 B$/).waitFor();
    await expectReadable(page);

    const rows = await downloadRows(page);
    expect(rows[0]).toMatch(/^time,"photos\/server","shop\/db",/);
    expect(rows.length).toBeGreaterThan(288);

    const address = await copyLink(page);
    expect(address).toMatch(/page=metrics&metric=starling\.service\.memory\.usage&.*zoom=\S+Z\.\.\S+Z$/);
    await page.goto(address);
    await line(page, 'photos/server', /\+(?:29\d|30\d) MiB$/).waitFor();
  });

  it.each(chartRangeNames)(
    'another person to open a link, which has the numbers of the live chart of %s',
    async (range) => {
      const numbersOf = async (page: Page) => ({
        rows: await downloadRows(page),
        legend: await page.getByTestId('legend').innerText(),
      });
      const sender = await open(host, `?page=metrics&metric=starling.service.cpu.time&range=${range}`);
      const live = await numbersOf(sender);
      expect(live.legend).toMatch(/Mean .*\d\d:\d\d to .*\d\d:\d\d/);
      const reader = await open(host, new URL(await copyLink(sender)).search);
      expect(await numbersOf(reader)).toEqual(live);
    },
  );

  it('what used the CPU at 03:00, and still sees the services at a past moment of the overview', async () => {
    const page = await open(host);
    await click(link(page, 'Metrics'), button(page, '24 h'));
    await page.getByRole('img', { name: /shop\/app from .* to 200 %/ }).waitFor();
    const plot = page.locator('.u-over');
    const { width = 0 } = (await plot.boundingBox()) ?? {};
    // Just after 03:00, the chart begins with yesterday's busy hour.
    const share = Math.max(0.002, 1 - (Date.now() - lastThreeOClockMs()) / dayMs);
    await plot.hover({ position: { x: share * width, y: 50 } });
    await page.getByRole('columnheader', { name: /^At (?:\S+ )?0(?:2:5|3:[01])\d$/ }).waitFor();
    await line(page, 'shop/app', /^\s*shop\/app\s*200 %/).waitFor();

    await page.goto(`${host.url}?at=${new Date(Date.now() - dayMs / 2).toISOString()}`);
    await page.locator('[data-title="CPU of services"]', { hasText: /shop\/db\s*\d/ }).waitFor();
    await page.locator('[data-title="Memory of services"]', { hasText: /photos\/server\s*54\d MiB/ }).waitFor();
  });

  it('when a rule would have fired, up to the present although the live chart is some minutes old', async () => {
    const page = await open(host, '?page=metrics&metric=starling.service.memory.usage&range=24h');
    await button(page, 'Alert me…').waitFor();
    await page.evaluate('{ const { now } = Date; Date.now = () => now() + 600_000; }');
    const [preview] = await Promise.all([page.waitForRequest(/points=1500/), button(page, 'Alert me…').click()]);
    expect(new URL(preview.url()).searchParams.get('to')).toBe('0s');
  });

  it('how fast a site was this week, and how much of each month it was up', async () => {
    const page = await open(host);
    await click(page.getByTestId('services').getByRole('link', { name: 'shop.example' }), button(page, '7 d'));
    await page.getByRole('img', { name: /^Response time: nas from [56]\d\.\d ms to 1\d\d ms/ }).waitFor();
    await page.locator('[data-title="Response time"]', { hasText: /mean 8[345]\.\d ms/ }).waitFor();
    expect(await page.getByTestId('months').innerText()).toMatch(/\w+ 20\d\d\s+99\.97 %\s+11 min\s+30 d/);
    expect(await page.locator('article').innerText()).not.toContain('No service is known');
  });

  it('how a queue develops on all machines, and learns which machine did not answer', async () => {
    const page = await open(shop);
    await page.getByRole('searchbox').fill('queue');
    await click(page.getByTestId('matching-metrics').getByRole('link', { name: 'queue_length' }));
    for (const machine of ['app-1', 'app-2']) await line(page, machine, /app-\d\s*[1-4]\d/).waitFor();
    expect(await page.getByTestId('missing-machines').innerText()).toBe(`Missing: ${muteMachine} (no answer in time).`);

    await page.goto(`${shop.url}?page=metrics&metric=starling.service.cpu.time&range=24h`);
    await page.getByTestId('changes').getByText('app-1: checkout.service was restarted').waitFor();
    expect(await page.getByTestId('changes').innerText()).not.toContain('openssl');
  });
});
