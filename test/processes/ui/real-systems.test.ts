/** The first screen of the smallest and of a large system: one host with Docker Compose, and a cluster with 500 workloads. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { desktop, phone } from './accessibility.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';
import type { Situation } from './made-up-network.ts';
import { overlapsIn } from './overlaps.ts';
import { startStandIn } from './stand-in.ts';

describe.skipIf(browserSkipReason !== '')(`The first screen${browserSkipReason}`, () => {
  let browser: Browser;
  beforeAll(async () => void (browser = await launchBrowser()));
  afterAll(() => closeBrowser(browser));

  async function open(situation: Situation): Promise<Page> {
    const standIn = await startStandIn({ nodes: 6, situation, seed: 1 });
    const { page, complaints } = await openPage(browser, standIn.url);
    onTestFinished(async () => {
      await page.context().close();
      await standIn.close();
      expect(complaints).toEqual([]);
    });
    await page.locator('[data-mark=cause]').waitFor();
    return page;
  }

  const boxesOf = (page: Page): Promise<string[]> => page.locator('[data-box] strong').allInnerTexts();

  it('of one host has every container without scrolling, also fits a phone, and leads to the stopped container', async () => {
    const page = await open('host-database');
    await page.getByText('7 of 9 work').waitFor();
    expect(await boxesOf(page)).toHaveLength(8);
    const { y = 0, height = Infinity } = (await page.getByTestId('services').boundingBox()) ?? {};
    expect(y + height).toBeLessThan(desktop.height);

    await page.setViewportSize(phone);
    await expect.poll(() => boxesOf(page)).toEqual(['shop.example', 'shop/app', 'shop/cache', 'shop/db', 'shop/web']);
    expect(await overlapsIn(page)).toEqual([]);
    expect((await page.locator('[data-service=pihole]').boundingBox())?.height).toBeLessThan(64);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(phone.width);
    await page.locator('[data-mark=cause]').click();
    await page.getByRole('heading', { name: 'shop/db on nas' }).waitFor();
    await page
      .getByTestId('service-facts')
      .filter({ hasText: /stopped at .*postgres:16\s*Automatic restarts\s*0/s })
      .waitFor();
  });

  it('of a large cluster draws only the chain of its incident, and finds any other workload', async () => {
    const page = await open('shop-cluster');
    await page.getByText('507 of 509 work').waitFor();
    expect(await boxesOf(page)).toEqual(['catalog', 'pay', 'queue']);
    expect(await page.locator('[data-service] .name').allInnerTexts()).toHaveLength(15);
    await page.getByRole('searchbox').fill('team-37/worker');
    await expect.poll(() => boxesOf(page)).toEqual(['database', 'worker']);
    expect(await page.locator('[data-service] .name').allInnerTexts()).toEqual(['team-37/worker']);
  });
});
