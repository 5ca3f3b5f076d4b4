/** What the page says in known situations, in a real browser, and whether everybody can read and use it. */
import { AxeBuilder } from '@axe-core/playwright';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.js';
import type { Situation } from './made-up-network.js';
import { type StandIn, startStandIn } from './stand-in.js';

const desktop = { width: 1440, height: 900 };
const phone = { width: 390, height: 844 };

let browser: Browser;
const closing: (() => Promise<unknown>)[] = [];

async function open(standIn: StandIn, query = '', options: Parameters<typeof openPage>[2] = {}): Promise<Page> {
  const { page, complaints } = await openPage(browser, standIn.url + query, options);
  closing.push(async () => {
    await page.context().close();
    expect(complaints).toEqual([]);
  });
  await page.getByTestId('headline').waitFor();
  return page;
}

/** Findings of axe-core, as text. */
async function accessibilityProblems(page: Page): Promise<string[]> {
  const { violations } = await new AxeBuilder({ page }).analyze();
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`),
  );
}

describe.skipIf(browserSkipReason !== '')(`The page${browserSkipReason}`, () => {
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => closeBrowser(browser));
  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  it.each<[Situation, number, RegExp, RegExp[]]>([
    ['healthy', 10, /^All 10 nodes report\.$/, []],
    [
      'one-cause',
      10,
      /^1 of 10 nodes needs attention \(since .* waits for its disks\.$/,
      [/Processes waited for disks/],
    ],
    ['two-causes', 300, /^20 of 300 nodes need attention/, [/are missing/, /14 nodes wait for their disks/, /silent/]],
    ['partition', 10, /^5 of 10 nodes are cut off \(since/, [/5 nodes are cut off.*region us-east-2/s]],
    ['busy', 300, /^All 300 nodes have busy CPUs \(since/, [/300 nodes have busy CPUs/]],
    ['died-last-night', 300, /^1 of 300 nodes needs attention \(since .* is missing\.$/, [/-01\s*missing.*since/s]],
    ['cut-off', 10, /^1 of 10 nodes needs attention \(since .* is cut off\.$/, [/cut off from all 9/]],
  ])('says on the first screen what is wrong: %s with %i nodes', async (situation, nodes, headline, causes) => {
    const standIn = await startStandIn({ nodes, situation, seed: 1 });
    closing.push(() => standIn.close());
    const page = await open(standIn);
    // The findings of the other side of a partition arrive with the gateway's first comparison of views.
    await expect.poll(() => page.getByTestId('headline').innerText(), { timeout: 30_000 }).toMatch(headline);
    const items = await page.getByRole('region', { name: 'Needs attention' }).locator('[data-cause]').all();
    expect(items).toHaveLength(causes.length);
    for (const [i, cause] of causes.entries()) {
      expect(await items[i]?.innerText()).toMatch(cause);
      expect((await items[i]?.boundingBox())?.y).toBeLessThan(desktop.height / 2);
    }
  });

  it('shows the network at a moment from before the page was opened', async () => {
    const standIn = await startStandIn({ nodes: 10, situation: 'died-last-night', seed: 1 });
    closing.push(() => standIn.close());
    const at = (hoursAgo: number) => new Date(Date.now() - hoursAgo * 3_600_000).toISOString();
    const page = await open(standIn, `?at=${at(11)}`);
    const headline = page.getByTestId('headline');
    await headline.getByText('All 10 nodes report.').waitFor();
    expect(await page.title()).toMatch(/^1 needs attention/);
    // Its text changes every second.
    expect(await page.getByTestId('live-state').getAttribute('role')).toBeNull();
    expect(await page.getByTestId('live-state').innerText()).toMatch(/^11 h .* ago$/);
    // Ten hours ago, one of them died.
    const timeline = page.getByRole('slider', { name: 'Time shown' });
    const { x = 0, y = 0, width = 0 } = (await timeline.boundingBox()) ?? {};
    await page.mouse.click(x + width * (1 - 8 / 24), y + 8);
    await headline.getByText(/^1 of 10 nodes needs attention \(since .* is missing\.$/).waitFor();
    expect(await page.getByTestId('live-state').innerText()).toMatch(/^[78] h .* ago$/);
  });

  describe('with six nodes, four of them in trouble', () => {
    let standIn: StandIn;
    beforeAll(async () => {
      standIn = await startStandIn({ nodes: 6, situation: 'four-faults', seed: 1 });
    });
    afterAll(() => standIn?.close());

    it('leads from a finding to the chart that explains it, and zooms all charts together', async () => {
      const page = await open(standIn);
      await page
        .getByTestId('node-row')
        .filter({ hasText: /99\.9%\s*\/srv\/data/ })
        .waitFor();
      await page.getByText('30 % loss').first().waitFor();
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.getByRole('button', { name: '/srv/data is 99.9 % full' }).click();
      const chart = page.getByTestId('chart').first();
      await chart
        .getByRole('img', { name: /^Disk \/srv\/data: used from 60\.0 % to 99\.9 %, median of others/ })
        .waitFor();
      for (const colorScheme of ['dark', 'light'] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await accessibilityProblems(page), colorScheme).toEqual([]);
      }
      const plot = page.locator('[data-title=CPU] .u-over');
      const { width = 0 } = (await plot.boundingBox()) ?? {};
      await plot.dragTo(plot, {
        sourcePosition: { x: 0.4 * width, y: 50 },
        targetPosition: { x: 0.6 * width, y: 50 },
        steps: 4,
      });
      await chart.getByRole('img', { name: /used from [78]\d\.\d % to [89]\d\.\d %/ }).waitFor();
    });

    it('has the charts of a machine that died an hour ago, on a phone, and says why some are missing', async () => {
      const page = await open(standIn, '', { viewport: phone, isMobile: true, hasTouch: true });
      await page.getByTestId('node-row').nth(5).waitFor();
      const [table, timeline] = await Promise.all([
        page.getByTestId('table').boundingBox(),
        page.getByRole('slider').boundingBox(),
      ]);
      expect((table?.y ?? 0) + (table?.height ?? 0)).toBeLessThan(timeline?.y ?? 0);
      await page.locator('[data-testid=node-row][data-state=failed]').tap();
      await page.locator('[data-title=CPU] canvas').waitFor();
      expect(await page.getByRole('button', { pressed: true }).innerText()).toBe('6 h');
      await page
        .getByRole('listitem')
        .filter({ hasText: /Disk I\/O.*Nodes keep these values for 15 minutes only/ })
        .waitFor();
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(phone.width);
    });
  });

  describe('with 300 nodes, 20 of them in trouble', () => {
    let standIn: StandIn;
    beforeAll(async () => {
      standIn = await startStandIn({ nodes: 300, situation: 'two-causes', seed: 1 });
    });
    afterAll(() => standIn?.close());

    it('says that versions are mixed, and lists the older nodes', async () => {
      const page = await open(standIn, '?view=table');
      const versions = page.getByRole('button', { name: '2 versions' });
      expect(await versions.getAttribute('title')).toMatch(/^Versions are mixed: 0\.2\.0 on \d+ nodes; 0\.1\.0 on /);
      await versions.click();
      await expect.poll(() => page.getByRole('searchbox').inputValue()).toBe('-0.2.0');
    });

    it.each(['graph', 'map', 'table'])('has a %s that everybody can read', async (view) => {
      const page = await open(standIn, `?view=${view}`);
      const attention = page.getByRole('region', { name: 'Needs attention' });
      await attention.getByRole('button', { name: /missing/ }).click();
      await page.getByTestId(view === 'graph' ? 'graph-legend' : view).waitFor();
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await accessibilityProblems(page), colorScheme).toEqual([]);
      }
    });

    it.each([
      ['a phone', { viewport: phone, isMobile: true, hasTouch: true }],
      [
        'a desktop at 200 % zoom',
        { viewport: { width: desktop.width / 2, height: desktop.height / 2 }, deviceScaleFactor: 2 },
      ],
    ])('shows all causes on the first screen of %s', async (_, options) => {
      const page = await open(standIn, '', options);
      const list = await page.getByRole('region', { name: 'Needs attention' }).boundingBox();
      expect((list?.y ?? 0) + (list?.height ?? 0)).toBeLessThanOrEqual(options.viewport.height);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(options.viewport.width);
    });

    it('can be used with the keyboard alone', async () => {
      const page = await open(standIn);
      const focused = () =>
        page.evaluate(
          () => document.activeElement?.getAttribute('data-node-name') ?? document.activeElement?.textContent,
        );
      await page.keyboard.press('v');
      await page.getByTestId('table').waitFor();
      expect(new URL(page.url()).searchParams.get('view')).toBe('table');
      await page.keyboard.press('/');
      await page.keyboard.type('disks');
      await page.getByText('14 of 300').waitFor();
      await page.keyboard.press('ArrowDown');
      await page.keyboard.press('ArrowDown');
      const name = await focused();
      await page.keyboard.press('Enter');
      expect(await page.getByTestId('node-panel').getByRole('heading').first().innerText()).toBe(name?.trim());
      await page.keyboard.press('Escape');
      await page.locator('[data-row-link]:focus').waitFor();
    });

    it('closes a menu with Escape, and nothing else', async () => {
      const page = await open(standIn, '?view=table');
      await page.getByRole('slider', { name: 'Time shown' }).press('ArrowLeft');
      await page.getByRole('button', { name: 'Choose a metric' }).press('Enter');
      await page.getByRole('menu').waitFor();
      await page.keyboard.press('v');
      await page.keyboard.press('Escape');
      await page.getByRole('menu').waitFor({ state: 'detached' });
      expect([
        await page.getByRole('button', { name: 'Live' }).count(),
        await page.getByTestId('table').count(),
      ]).toEqual([1, 1]);
    });

    it('says so when a search finds nothing', async () => {
      const page = await open(standIn, '?search=nobody');
      await page.getByText('None of the 300 nodes matches “nobody”.').waitFor();
      await page.getByRole('button', { name: 'Clear search' }).click();
      await page.getByTestId('map').waitFor();
    });

    it('shows the table instead of the graph when the browser cannot draw', async () => {
      const withoutCanvas = (page: Page) =>
        page.addInitScript(() => (HTMLCanvasElement.prototype.getContext = () => null));
      const page = await open(standIn, '?view=graph', { before: withoutCanvas });
      await page.getByTestId('table').waitFor();
      expect(await page.getByRole('button', { name: 'Graph' }).getAttribute('title')).toContain('no canvas support');
    });
  });
});
