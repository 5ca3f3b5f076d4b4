/** In a real browser: the scope below a green headline, and the ports of a machine with the click that retires one. */
import { expect, it, onTestFinished } from 'vitest';
import { Machine } from '../../services/node/src/telemetry/machine.fixture.js';
import { startGateway, today } from '../compatibility/programs.js';
import { ProcessNetwork } from '../integration/node-process.js';
import { noRules } from '../support/cluster-process.js';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.js';

const listener = (hexPort: string): string =>
  `   0: 00000000:${hexPort} 00000000:0000 0A 00000000:00000000 00:00000000 00000000    33        0 1${Number.parseInt(hexPort, 16)} 1\n`;

it.skipIf(browserSkipReason !== '')(
  `a person reads the scope, and retires a port with one click${browserSkipReason}`,
  async () => {
    const [network, browser] = await Promise.all([ProcessNetwork.open(), launchBrowser()]);
    const machine = new Machine();
    onTestFinished(async () => {
      await Promise.all([closeBrowser(browser), network.close()]);
      machine.remove();
    });
    machine.write('proc/net/tcp', listener('0050') + listener('01BB'));
    machine.write('etc/passwd', '<b>www</b>:x:33:33::/:/bin/sh\n');
    machine.write('rules.json', noRules);
    const settings = {
      STARLING_HOST_ROOT: machine.root,
      STARLING_EXPECTATIONS: 'true',
      STARLING_RULES: `${machine.root}/rules.json`,
    };
    const node = await network.start('web-1', [], settings);
    const { id } = (await node.self()).node;
    await expect.poll(() => node.get('/v1/scope'), { timeout: 90_000 }).toMatchObject({ ports: 2 });
    const { url } = await startGateway(network, today.gateway, [node]);

    const { page } = await openPage(browser, url);
    expect(await page.getByTestId('scope').innerText()).toMatch(
      /^Watched: .*2 ports\. .* No node sends notifications\.$/,
    );

    await page.goto(`${url}/?node=${id}`);
    await page.getByRole('button', { name: 'Retire port 443' }).click();
    await page.getByTestId('expectations').getByText('retired').waitFor();
    expect(await page.getByTestId('expectations').innerText()).toContain('port 80 user <b>www</b>');
    expect(await node.get('/v1/scope')).toMatchObject({ ports: 1 });
  },
);
