/** The rate, the errors and the percentiles of a service, in a real browser and with the real routes of the series. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { fileEditor, serveEditor } from '../../../services/cli/src/monitor/policy/editor.ts';
import { expectReadable } from './accessibility.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';
import { type StandIn, startStandIn } from './stand-in.ts';

const metric = 'http_request_duration_seconds';

describe.skipIf(browserSkipReason !== '')(`A service with a histogram${browserSkipReason}`, () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-'));
  const policyFile = join(folder, 'policy.yaml');
  let browser: Browser;
  let shop: StandIn;
  let closeEditor: () => Promise<void>;
  beforeAll(async () => {
    const policyEditor = join(folder, 'editor.sock');
    writeFileSync(policyFile, 'checks:\n');
    [browser, shop, closeEditor] = await Promise.all([
      launchBrowser(),
      startStandIn({ nodes: 6, situation: 'shop', seed: 1, policyFile, policyEditor }),
      serveEditor(policyEditor, null, fileEditor(policyFile)),
    ]);
  });
  afterAll(async () => {
    await Promise.all([closeBrowser(browser), shop?.close(), closeEditor?.()]);
    rmSync(folder, { recursive: true, force: true });
  });

  async function open(query: string): Promise<Page> {
    const { page, complaints } = await openPage(browser, shop.url + query);
    onTestFinished(async () => {
      await page.context().close();
      expect(complaints).toEqual([]);
    });
    return page;
  }

  const button = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true });
  const line = (page: Page, name: string, hasText: RegExp): Locator =>
    page.locator(`[data-line="${name}"]`, { hasText });

  async function choose(page: Page, menu: string, choice: string): Promise<void> {
    await page.getByRole('button', { name: menu }).click();
    await page.getByRole('menuitemradio', { name: choice, exact: true }).click();
  }

  it('has a page that begins with its rate, errors and percentiles, which a link and a table keep', async () => {
    const page = await open('/');
    await page
      .getByTestId('services')
      .getByRole('link', { name: /^checkout/ })
      .first()
      .click();
    await page.getByRole('img', { name: /^Requests: all from (\S+ ?\/s) to \1$/ }).waitFor();
    await page.getByRole('img', { name: /^Errors: of all requests from 0 % to 20(?:\.0)? %$/ }).waitFor();
    await page.getByRole('img', { name: /^Duration: p50 from 20\.7 ms .* p99 from 98\.3 ms to 2\.4\d s$/ }).waitFor();
    const titles = await page.getByTestId('chart').locator('.title strong').allInnerTexts();
    expect(titles.slice(0, 4)).toEqual(['Requests', 'Errors', 'Duration', 'Response time']);
    await expectReadable(page);

    await page.getByRole('link', { name: 'Duration' }).click();
    await line(page, 'p99', /98\.3 ms\s*2\.4\d s/).waitFor();
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'CSV').click()]);
    expect(readFileSync(await download.path(), 'utf8')).toMatch(
      /^time,"p50","p90","p99",incomplete\n.*Z,0\.0207\d*,0\.0833\d*,0\.0983\d*,.*\n/,
    );
    await choose(page, 'Choose what gets a line', 'route');
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await button(page, 'Copy link').click();
    await button(page, 'Copied').waitFor();
    await page.goto(await page.evaluate(() => navigator.clipboard.readText()));
    await line(page, '/checkout', /99\.5 ms\s*2\.4\d s/).waitFor();
    await choose(page, 'Choose what is drawn', 'share of errors');
    await line(page, '/checkout', /0 %\s*66\.7 %/).waitFor();
  });

  it.each([
    { query: '', threshold: '1', minutes: 14, rule: 'quantile: 0.99, above: 1, over: 5m' },
    {
      query: '&by=none&share=status=5*',
      threshold: '10',
      minutes: 10,
      rule: 'share: { status: [ 5* ] }, above: 0.1, over: 5m',
    },
  ])(
    'gets a rule from the chart "$query", whose preview counts the events',
    async ({ query, threshold, minutes, rule }) => {
      const page = await open(`/?page=metrics&metric=${metric}${query}`);
      await page.getByTestId('legend').waitFor();
      await button(page, 'Alert me…').click();
      await page.getByTestId('alert-outcome').getByText('The rule may still have fired.').waitFor();
      await page.getByLabel('Threshold').fill(threshold);
      await page.getByTestId('alert-outcome').getByText(`for ${minutes} min in all`).waitFor();
      await button(page, 'Add the rule').click();
      await page.getByTestId('alert-outcome').getByText('is added').waitFor();
      expect(readFileSync(policyFile, 'utf8')).toContain(rule);
    },
  );
});
