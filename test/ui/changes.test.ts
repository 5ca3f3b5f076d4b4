/** In a real browser: the change before a finding, its tick on the charts, and a year of history. */
import { expect, it, onTestFinished } from 'vitest';
import { fillQueues, queueSettings, startGateway, today } from '../compatibility/programs.js';
import { ProcessNetwork } from '../integration/node-process.js';
import { storeYear } from '../support/stored-past.js';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.js';

it.skipIf(browserSkipReason !== '')(
  `a person sees what changed before a finding, and the year of its machine${browserSkipReason}`,
  async () => {
    const [network, browser] = await Promise.all([ProcessNetwork.open(), launchBrowser()]);
    onTestFinished(async () => {
      await Promise.all([closeBrowser(browser), network.close()]);
    });
    const program = await network.prepare('host-1', [], queueSettings(network, 'host-1'));
    storeYear(program.dataDir, Date.now());
    const node = network.run(program);
    await node.self();
    const { url } = await startGateway(network, today.gateway, [node]);
    const marked = await fetch(`${url}/v1/changes?text=${encodeURIComponent('<b>deploy 42</b>')}`, { method: 'POST' });
    expect(marked.status).toBe(200);
    fillQueues(node, { a: 2 });
    const { page } = await openPage(browser, url);

    const row = page.getByRole('button', { name: /Queue a is full/ });
    expect(await row.getByTestId('changes-before').innerText()).toMatch(/ before: "<b>deploy 42<\/b>" was marked$/);
    await row.click();
    expect(await page.getByTestId('changes').innerText()).toMatch(/^\d\d:\d\d +"<b>deploy 42<\/b>" was marked/);
    await page.waitForTimeout(3000);

    await page.getByRole('button', { name: '1 y', exact: true }).click();
    await page.getByRole('img', { name: /^Memory: used from \d.* to (?:79|80)\.\d %/ }).waitFor();
    await page.getByRole('img', { name: /^Check passed/ }).waitFor();
    expect(page.url()).toContain('range=1y');
  },
);
