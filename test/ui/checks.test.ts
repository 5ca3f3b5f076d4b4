/** In a real browser: the service of the demo cluster on the overview, before and after it is broken. */
import { join } from 'node:path';
import { AxeBuilder } from '@axe-core/playwright';
import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../support/cluster-process.js';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.js';

const poll = { timeout: 90_000 };

it.skipIf(browserSkipReason !== '')(
  `the overview shows a check with a strip for each place, and its outage${browserSkipReason}`,
  async () => {
    const [cluster, browser] = await Promise.all([startCluster({ nodes: 3, ratio: 1, isDemo: true }), launchBrowser()]);
    onTestFinished(async () => void (await Promise.all([closeBrowser(browser), cluster.stop()])));
    const { page, complaints } = await openPage(browser, cluster.url);
    const row = page.locator('[data-check=shop]');
    await expect.poll(() => row.innerText(), poll).toMatch(/shop\s+up from 3 of 3 places\s+http:.*\s+[\d.]+ m?s/);
    expect(await row.getByRole('img', { name: /^No failure since/ }).count()).toBe(3);
    expect(await page.getByTestId('hint').innerText()).toContain('starling kill shop');

    expect((await cluster.command('kill', 'shop')).stdout).toBe('shop is killed.\n');
    await expect
      .poll(() => row.innerText(), poll)
      .toMatch(/down from 3 of 3 places since \d\d:\d\d: connection refused/);
    expect(await row.getByRole('img', { name: /^Failures between .* and now$/ }).count()).toBe(3);
    await expect.poll(() => page.getByTestId('headline').innerText(), poll).toMatch(/A service needs attention/);
    for (const width of [1_440, 390]) {
      await page.setViewportSize({ width, height: 900 });
      await page.screenshot({ path: join('test-results', `checks-${width}.png`) });
      expect((await new AxeBuilder({ page }).include('.checks').analyze()).violations).toEqual([]);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    }

    await cluster.command('start', 'shop');
    await expect.poll(() => row.getAttribute('data-state'), poll).toBe('up');
    expect(complaints).toEqual([]);
  },
);
