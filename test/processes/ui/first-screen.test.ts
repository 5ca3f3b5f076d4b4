/** The first screen of five pods: the graph leads, the values are there, and one word names the members. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type ProxyFaults, startAlteringProxy } from './altering-proxy.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';
import { type StandIn, startStandIn } from './stand-in.ts';

const poll = { timeout: 60_000 };

describe.skipIf(browserSkipReason !== '')(`The first screen of five pods${browserSkipReason}`, () => {
  let browser: Browser;
  let standIn: StandIn;

  beforeAll(async () => {
    standIn = await startStandIn({ nodes: 5, situation: 'pods', seed: 1 });
    browser = await launchBrowser();
  });
  afterAll(() => Promise.all([closeBrowser(browser), standIn?.close()]));

  async function open(query = '', faults: ProxyFaults = {}): Promise<Page> {
    const proxy = await startAlteringProxy(standIn.url, faults);
    const { page } = await openPage(browser, `${proxy.url}/${query}`);
    onTestFinished(async () => {
      await page.context().close();
      await proxy.close();
    });
    return page;
  }

  it('shows the whole graph with its legend in the wide column, and calls the members pods', async () => {
    const page = await open();
    await page.getByTestId('graph-legend').getByText('measured delivery').waitFor();
    await page.getByText('No pod sends messages').waitFor();
    const { x = 0, y = 0, width = 0, height = Infinity } = (await page.getByTestId('gossip').boundingBox()) ?? {};
    const table = await page.getByTestId('table').boundingBox();
    expect(width).toBeGreaterThan(900);
    expect(y + height).toBeLessThan(900);
    expect(table?.x).toBeGreaterThan(x + width);
    const text = await page.locator('body').innerText();
    expect(text.replace('All 5 pods on 1 machine report.', '')).not.toMatch(/\b(?:machine|member|node)s?\b/i);
  });

  it('gives the graph the height of a tall window', async () => {
    const page = await open();
    await page.setViewportSize({ width: 1_920, height: 1_080 });
    await page.getByTestId('graph-legend').getByText('measured delivery').waitFor();
    const bottom = (): Promise<number> =>
      page.getByTestId('gossip').evaluate((panel) => panel.getBoundingClientRect().bottom);
    await expect.poll(bottom, poll).toBeGreaterThan(960);
    expect(await bottom()).toBeLessThan(1_080);
  });

  it('says that a click in the graph opens the page of a pod, and verifies the pod there', async () => {
    const page = await open();
    await page.getByTestId('graph-verification').getByText('Click a pod to open its page').waitFor();
    await page.locator('[data-machine=starling-2] a').press('Enter');
    await page.getByRole('heading', { name: 'starling-2', level: 1 }).waitFor();
    await page.getByText('Verified', { exact: true }).waitFor();
  });

  it.each([
    ['?page=settings', 'Set a receiver'],
    ['?incident=all', 'What happened'],
  ])('calls the members pods on the page %s too', async (query, heading) => {
    const page = await open(query);
    await page.getByRole('heading', { name: heading, exact: true }).waitFor();
    await page.getByText('Loading ...').waitFor({ state: 'detached' });
    expect(await page.locator('body').innerText()).not.toMatch(/\b(?:machine|member|node(?!\.\w))s?\b/i);
  });

  it('has the CPU usage of each pod from a single record', async () => {
    const page = await open('', { alterMessage: ({ records }) => void records.slowSampleAgoMs.fill(null) });
    await expect
      .poll(() => page.locator('td.of-cpu .number').allInnerTexts(), poll)
      .toEqual(Array<unknown>(5).fill(expect.stringMatching(/^[123]\s?%$/)));
  });

  it('leaves no column empty during a search', async () => {
    const page = await open();
    await page.getByRole('searchbox').fill('starling-3');
    await expect.poll(async () => (await page.getByTestId('table').boundingBox())?.width, poll).toBeGreaterThan(1_300);
  });

  it('says which value of the graph is verified, and follows a new signer after a pause', async () => {
    const page = await open('?page=network');
    const statement = page.getByTestId('graph-verification');
    await statement.getByText('This browser has not verified these values.').waitFor();
    await page.locator('[data-machine=starling-2] a').press('Enter');
    await statement.getByText('This browser has verified the value of starling-2,').waitFor();
    await page.getByRole('button', { name: /^Pause/ }).click();
    const signer =
      (await page.getByTestId('arrivals').getAttribute('data-origin')) === 'starling-1' ? 'starling-4' : 'starling-1';
    await page.getByLabel('Signed by').selectOption({ label: signer });
    await expect.poll(() => page.getByTestId('arrivals').getAttribute('data-origin'), poll).toBe(signer);
  });
});
