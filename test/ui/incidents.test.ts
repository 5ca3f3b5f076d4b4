/** In a real browser, with a real node: the page of an incident, and the list of incidents. */
import { AxeBuilder } from '@axe-core/playwright';
import { expect, it, onTestFinished } from 'vitest';
import { fillQueues, queueSettings, startGateway, today } from '../compatibility/programs.js';
import { ProcessNetwork } from '../integration/node-process.js';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.js';

it.skipIf(browserSkipReason !== '')(
  `a finding links to its incident, which keeps its address and is in the list after its end${browserSkipReason}`,
  async () => {
    const [network, browser] = await Promise.all([ProcessNetwork.open(), launchBrowser()]);
    onTestFinished(async () => void (await Promise.all([closeBrowser(browser), network.close()])));
    const node = await network.start('host-1', [], queueSettings(network, 'host-1'));
    await node.self();
    fillQueues(node, { '<b>a</b>': 7 });
    const { url } = await startGateway(network, today.gateway, [node]);
    const { page, complaints } = await openPage(browser, url);
    const content = page.getByTestId('incidents');
    const expectReadable = async (name: string): Promise<void> => {
      for (const [colorScheme, width] of [
        ['light', 1_280],
        ['dark', 390],
      ] as const) {
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize({ width, height: 800 });
        const { violations } = await new AxeBuilder({ page }).analyze();
        expect(violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${name}, ${id}: ${html}`))).toEqual([]);
        await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
      }
    };

    await page.getByRole('link', { name: /^Advice for host-1: Queue/ }).click();
    await page.getByRole('heading', { name: 'host-1: Queue <b>a</b> is full' }).waitFor();
    await content.locator('canvas').first().waitFor();
    expect(await content.innerText()).toMatch(/since .*still open[^]*What to do\s+starling rules shows/);
    await expectReadable('page');
    const address = page.url();

    fillQueues(node, { '<b>a</b>': 0 });
    await page.getByRole('link', { name: 'Incidents' }).first().click();
    await page
      .getByTestId('incident-row')
      .filter({ hasText: 'Queue' })
      .getByText(/resolved/)
      .waitFor();
    await expectReadable('list');
    await page.getByLabel('Filter incidents').fill('host-2');
    await page.getByText('No incident matches the filter.').waitFor();

    await page.goto(address);
    await content.getByText(/from .* to .*resolved/).waitFor();
    await content.getByRole('link', { name: 'host-1' }).click();
    await page.getByTestId('node-panel').waitFor();
    expect(complaints).toEqual([]);

    await page.goto(`${url}/?incident=00000000-1`);
    await content.getByText(/This node does not know this incident/).waitFor();
  },
);
