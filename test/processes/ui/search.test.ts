/** The search of the web UI, by keyboard and on a phone, and the way back from the past. */
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';
import { type StandIn, startStandIn } from './stand-in.ts';

describe.skipIf(browserSkipReason !== '')(`The search${browserSkipReason}`, () => {
  let browser: Browser;
  let standIn: StandIn;

  beforeAll(async () => {
    standIn = await startStandIn({ nodes: 6, situation: 'shop-database', seed: 1 });
    browser = await launchBrowser();
  });
  afterAll(() => Promise.all([closeBrowser(browser), standIn?.close()]));

  async function open(query = '', options: BrowserContextOptions = {}): Promise<Page> {
    const { page, complaints } = await openPage(browser, standIn.url + query, options);
    onTestFinished(async () => {
      await page.context().close();
      expect(complaints).toEqual([]);
    });
    return page;
  }

  async function incidentId(): Promise<string> {
    const answer = await fetch(`${standIn.url}/v1/whole-incidents?open=true`);
    return ((await answer.json()) as { incidents: [{ id: string }] }).incidents[0].id;
  }

  it('finds an incident by its id, shows it without scrolling on a phone, and opens it with Enter', async () => {
    const id = await incidentId();
    const page = await open('', { viewport: { width: 390, height: 700 } });
    await page.getByRole('searchbox').fill(id);
    const match = page.getByTestId('search-results').getByRole('link');
    await match.waitFor();
    const { y = Infinity, height = 0 } = (await match.boundingBox()) ?? {};
    expect(y + height).toBeLessThan(700);
    await page.getByRole('searchbox').press('Enter');
    await expect.poll(() => page.url(), { timeout: 30_000 }).toContain(`incident=${id}`);
  });

  it('leads through the matches with the arrow keys', async () => {
    const page = await open();
    await page.getByRole('searchbox').fill('checkout');
    const links = page.getByTestId('services').getByRole('link');
    await links.nth(1).waitFor();
    const second = await links.nth(1).getAttribute('href');
    for (const key of ['ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowUp', 'Enter']) await page.keyboard.press(key);
    const serviceOf = (url: string) => new URL(url, standIn.url).searchParams.get('service');
    await expect.poll(() => serviceOf(page.url()), { timeout: 30_000 }).toBe(serviceOf(second ?? ''));
  });

  it('keeps the focus and every letter when it begins on the page of a machine', async () => {
    const page = await open('?node=db-1');
    await page.locator('h1:focus').waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('web-1');
    expect(await page.locator('input:focus').inputValue()).toBe('web-1');
  });

  it('says which parts could not be searched', async () => {
    const page = await open();
    await page.route(/\/v1\/(?:series|whole-incidents)\b/, (route) => route.fulfill({ body: '<html>' }));
    await page.getByRole('searchbox').fill('queue');
    await page.getByText('The metrics could not be searched.').waitFor();
    await page.getByText('The incidents could not be searched.').waitFor();
  });

  it('a report that was opened from the past has a button that returns to the present', async () => {
    const page = await open(`?incident=${await incidentId()}&at=${new Date(Date.now() - 60_000).toISOString()}`);
    await page.getByRole('banner').getByRole('button', { name: 'Live' }).click();
    await page.locator('[data-testid=live-state][data-state=live]').waitFor();
    await expect.poll(() => page.url(), { timeout: 30_000 }).not.toContain('at=');
  });
});
