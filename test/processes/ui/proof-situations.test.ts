/** The graph and the proof in made-up networks, whose records are really signed: a partition, routers, and days of history. */
import type { HistoryResponse } from '@starling/contract';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { desktop, phone } from './accessibility.ts';
import { type ProxyFaults, startAlteringProxy } from './altering-proxy.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';
import type { Situation } from './made-up-network.ts';
import { overlapsInGraph } from './overlaps.ts';
import { startStandIn } from './stand-in.ts';

let browser: Browser;
const poll = { timeout: 60_000 };

async function open(nodes: number, situation: Situation, query: string, faults: ProxyFaults = {}): Promise<Page> {
  const standIn = await startStandIn({ nodes, situation, seed: 1 });
  const proxy = await startAlteringProxy(standIn.url, faults);
  const { page } = await openPage(browser, `${proxy.url}/${query}`);
  onTestFinished(async () => {
    await page.context().close();
    await proxy.close();
    await standIn.close();
  });
  return page;
}

describe.skipIf(browserSkipReason !== '')(`The graph and the proof${browserSkipReason}`, () => {
  beforeAll(async () => void (browser = await launchBrowser()));
  afterAll(() => closeBrowser(browser));

  it('draws both sides of a partition, and verifies the last record of a machine on the other side', async () => {
    const page = await open(10, 'partition', '?page=network');
    await page.getByText('partition: no record crosses').waitFor();
    const farSide = page.locator('[data-testid=place]', { hasText: 'runs, but cut off' });
    await farSide.locator('[data-machine] a').first().press('Enter');
    await page.locator('[data-verdict=verified]').waitFor();
    expect(await farSide.locator('.chosen').innerText()).toMatch(/% · \d+ (?:min|s)/);
    expect(await page.getByTestId('altered').count()).toBe(0);
  });

  it.each<[Situation, RegExp]>([
    ['branches', /shop-graz\s+(?:only )?via graz-1.*shop-lyon\s+(?:behind a )?router/s],
    ['four-faults', /% loss/],
  ])('draws no text over another text, with eleven machines: %s', async (situation, text) => {
    const page = await open(11, situation, '');
    await expect.poll(() => page.getByTestId('gossip-graph').innerText(), poll).toMatch(text);
    for (const viewport of [desktop, { width: 1100, height: 800 }, phone]) {
      await page.setViewportSize(viewport);
      await expect.poll(() => overlapsInGraph(page), poll).toEqual([]);
    }
  });

  it('shows the signed number above a chart whose history is altered, and says that its curve is not verified', async () => {
    const alterAnswer = (path: string, body: HistoryResponse): void => {
      if (!path.endsWith('/history')) return;
      for (const { metric, means } of body.series) {
        if (metric === 'system.memory.utilization') means.fill(0.997, -2);
        if (metric === 'system.cpu.load_average.1m') means.fill(617);
      }
    };
    const page = await open(6, 'shop', '?node=db-1&range=15m', { alterAnswer });
    await page.locator('[data-verdict=verified]').waitFor();
    const load = page.locator('[data-title="Load over a minute"]');
    await load.getByTestId('unverified').waitFor();
    expect(await load.locator('.legend').innerText()).toMatch(/^tasks \d\d?\.\d+ ✓$/);
    expect(await page.locator('[data-title=Memory] .legend').innerText()).toMatch(/^used [3-7]\d\.\d % ✓/);
  });

  it('covers the last day of a chart over days, leaves a year uncovered, and marks altered hours', async () => {
    const faults: ProxyFaults = {};
    const page = await open(6, 'died-last-night', '', faults);
    await page.locator('[data-testid=node-row][data-state=failed]').click();
    const chart = page.locator('[data-title=Memory]');
    const show = (range: string): Promise<void> => page.getByRole('button', { name: range, exact: true }).click();
    await show('7 d');
    await chart.getByText(/signed from \d{4}-\d\d-\d\d \d\d:\d\d to/).waitFor();
    await show('1 y');
    await chart.getByTestId('signed-period').waitFor({ state: 'detached' });
    expect(await page.getByTestId('verified-badge').getAttribute('data-verdict')).toBe('verified');
    faults.alterAnswer = (path, body: HistoryResponse) => {
      if (!path.endsWith('/history')) return;
      for (const { means } of body.series.filter(({ metric }) => metric === 'system.memory.utilization')) {
        const last = means.findLastIndex((mean) => mean !== null);
        means.fill(0.997, last - 12, last - 5);
      }
    };
    await show('7 d');
    await chart.getByText(/signed as .*, not 99.7 %/).waitFor();
    await page.locator('[data-verdict=refused]').waitFor();
  });
});
